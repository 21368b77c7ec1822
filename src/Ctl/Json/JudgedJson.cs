using ClusterRas.Fabric;
using ClusterRas.Sentry.Stock;

namespace ClusterRas.Ctl.Json;

/// <summary>Two verdicts on each sentryctl command: sysSentry's and ours.</summary>
internal sealed record JudgedListJson(IEnumerable<JudgedJson> Commands) : ICtlReply;

internal sealed record JudgedJson(
    string File,
    int Line,
    string? Node,
    IEnumerable<string> Words,
    StockVerdictJson Theirs,
    bool Taken,
    IEnumerable<FileProblemJson> Problems,
    string Difference,
    string Why
)
{
    public static JudgedJson Of(JudgedCommand command)
    {
        var theirs = command.Theirs;
        return new(
            File: command.At.Text.Path,
            Line: command.At.Line,
            Node: command.Node.OrNull(),
            Words: command.Words,
            Theirs: new(
                theirs.IsTaken,
                WordOf(theirs.RefusedBy),
                theirs.ExitCode,
                theirs.Says,
                theirs.Reasons.Select(reason => reason.Text),
                theirs.Writes.Where(write => write.Errno == 0).Select(write => write.File)
            ),
            Taken: command.IsTakenHere,
            Problems: command.Ours.Select(FileProblemJson.Of),
            Difference: WordOf(command.Difference),
            Why: command.Why
        );
    }

    private static string WordOf(StockRefusal refusal) =>
        refusal switch
        {
            StockRefusal.Parser => "parser",
            StockRefusal.Service => "service",
            StockRefusal.Driver => "driver",
            _ => "nobody",
        };

    private static string WordOf(SettingDifference difference) =>
        difference switch
        {
            SettingDifference.OnlyWeRefuse => "only_we_refuse",
            SettingDifference.OnlyWeWarn => "only_we_warn",
            SettingDifference.OnlyTheyRefuse => "only_they_refuse",
            _ => "none",
        };
}

internal sealed record StockVerdictJson(
    bool Taken,
    string RefusedBy,
    int ExitCode,
    string Says,
    IEnumerable<string> Reasons,
    IEnumerable<string> Written
);
