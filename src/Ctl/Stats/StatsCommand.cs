using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Stats;

/// <summary><c>rasctl stats</c>.</summary>
internal sealed class StatsCommand(AskingOptions asking, Surroundings surroundings)
{
    private readonly Argument<string?> hosts = new("HOSTS")
    {
        Description = "Only these nodes, such as cn[001-040]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<DateTimeOffset?> since = TimeOption.Create(
        "--since",
        "Start of the period (default: 30 days before its end)",
        surroundings.Clock
    );
    private readonly Option<DateTimeOffset?> until = TimeOption.Create(
        "--until",
        "End of the period (default: now)",
        surroundings.Clock
    );
    private readonly Option<int?> top = WholeNumber.Count(1, StatsTables.TopMax, "--top");
    private readonly Option<string> csv = new("--csv")
    {
        Description = $"Print one table as CSV: {string.Join(", ", StatsTables.Names)}",
        HelpName = "TABLE",
    };

    private readonly Option<string?> by = new("--by")
    {
        Description = "Show only the outages, grouped by cause, node or the key of a label",
        HelpName = "WHAT",
    };

    public static ((string Line, string Says)[] Examples, string Notes) Help { get; } =
        (
            [
                ("rasctl stats", "the last 30 days"),
                ("rasctl stats 'cn[001-040]' --since 7d", "one rack, one week"),
                ("rasctl stats --by rack --csv outages", "lost node-hours by rack, for a spreadsheet"),
            ],
            "A failure is a panic, or a node that stayed unresponsive until it rebooted. See docs/guides/trends.md."
        );

    public Command Create()
    {
        top.Description = "Rows of each ranking (default: 10; all with --by, --json or --csv)";
        csv.AcceptOnlyFromAmong([.. StatsTables.Names]);
        var command = new Command(
            "stats",
            "Show the time in service, outages, and failure rates by node, kernel and model."
        )
        {
            hosts,
            since,
            until,
            by,
            top,
            csv,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var request = Request(parsed);
        using var node = await asking.ConnectToReadAsync(parsed, surroundings, stop);
        var advice = "check the arguments, or ask another server with --node";
        var longer = TimeSpan.FromSeconds(30);
        var report = await node.ReadAsync(node.Statistics.GetStatsAsync, request, advice, stop, longer);
        foreach (var warning in report.Warnings)
        {
            surroundings.Note(Printable.Of(warning));
        }

        if (parsed.GetValue(csv) is { } table)
        {
            await surroundings.Out.WriteAsync(StatsTables.Csv(StatsJson.Of(report), table), CancellationToken.None);
        }
        else if (asking.IsJson(parsed))
        {
            var line = StatsJson.Of(report).ToJson();
            await surroundings.Out.WriteLineAsync(line, CancellationToken.None);
        }
        else
        {
            StatsText.Write(Page.On(surroundings), report, isOnlyOutages: request.By.Length > 0);
        }

        return ExitCode.Done;
    }

    private GetStatsRequest Request(ParseResult parsed)
    {
        var (isCsv, isJson) = (parsed.GetValue(csv) is not null, asking.IsJson(parsed));
        if (isCsv && isJson)
        {
            throw RefusedException.Usage("use either --csv or --json.");
        }

        TimeOption.RequireRange(parsed, since, until, surroundings.Clock);
        var request = new GetStatsRequest
        {
            Hosts = parsed.GetValue(hosts) is { } list ? HostArgument.Checked(list) : "",
            By = parsed.GetValue(by) is ""
                ? throw RefusedException.Usage("--by is empty; give cause, node or the key of a label.")
                : parsed.GetValue(by) ?? "",
            Top = parsed.GetValue(top) ?? (isCsv || isJson || parsed.GetValue(by) is not null ? StatsTables.TopMax : 0),
        };
        if (parsed.GetValue(until) is { } end)
        {
            request.UntilUnixMs = end.ToUnixTimeMilliseconds();
        }

        if (parsed.GetValue(since) is { } start)
        {
            request.SinceUnixMs =
                start < (parsed.GetValue(until) ?? surroundings.Clock.GetUtcNow())
                    ? start.ToUnixTimeMilliseconds()
                    : throw RefusedException.Usage("--since must be in the past, and before --until.");
        }

        return request;
    }
}
