using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Logs;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl logs explain</c>.</summary>
internal static class LogsExplainCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "Event name, which follows the level in a log line. Default: list all",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("explain", "Explain a log event and what to do about it.") { name };
        command.SetAction(parsed =>
        {
            IReadOnlyList<LogEvent> found = parsed.GetValue(name) is { } one ? [Find(one)] : LogCatalog.All;
            if (asking.IsJson(parsed))
            {
                surroundings.Out.WriteLine(LogNamesJson.Of(found).ToJson());
            }
            else if (found.Count == 1)
            {
                LogText.Write(Page.On(surroundings), found[0]);
            }
            else
            {
                LogText.WriteAll(Page.On(surroundings));
            }

            return ExitCode.Done;
        });
        return command;
    }

    private static LogEvent Find(string name)
    {
        // Copied out of a line, it may still have its colon.
        if (LogCatalog.Find(name.TrimEnd(':')) is { } found)
        {
            return found;
        }

        var guess = Spelling.Closest(name, LogCatalog.All.Select(one => one.Name));
        throw RefusedException.Usage(
            $"unknown log event {Spelling.Shown(name)}; "
                + (guess is null ? "rasctl logs explain lists all" : $"did you mean \"{guess}\"?")
        );
    }
}
