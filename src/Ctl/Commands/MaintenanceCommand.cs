using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl maintenance</c>.</summary>
internal sealed class MaintenanceCommand(AskingOptions asking, Surroundings surroundings)
{
    private readonly Argument<string?> node = new("NODE")
    {
        Description = "The node under maintenance, or a host list such as cn[001-100]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> all = new("--all") { Description = "Every node, instead of NODE" };
    private readonly Option<TimeSpan> span = MuteCommands.SpanOption();
    private readonly Option<bool> end = new("--end", "--off")
    {
        Description = "End the maintenance now, instead of --for",
    };
    private readonly Signing signing = new();

    public Command Create()
    {
        var command = new Command("maintenance", "Start or end planned work on nodes, which mutes their notifications.")
        {
            node,
            all,
            span,
            end,
        };
        signing.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<List<string>> NamesAsync(
        ReachedNode asked,
        string hosts,
        bool isStrict,
        CancellationToken stop
    )
    {
        // A cluster without agents may run a release that has no node list.
        if (asked.Status.Agents is null && asked.Status.Members.Any(member => member.NodeName == hosts))
        {
            return [hosts];
        }

        var reply = await asked
            .ListNodesAsync(new() { Hosts = hosts, Strict = isStrict }, int.MaxValue, stop)
            .ConfigureAwait(false);
        return [.. reply.Nodes.Select(static one => one.Name)];
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var hosts = parsed.GetValue(node) is { } text ? HostArgument.Checked(text) : null;
        if (parsed.GetValue(all) == hosts is not null)
        {
            throw RefusedException.Usage("give either NODE, or --all for the whole cluster.");
        }

        if (parsed.GetValue(end) == parsed.GetValue(span) > TimeSpan.Zero)
        {
            throw RefusedException.Usage("give either --for with a duration, such as 2h, or --end.");
        }

        using var asked = await Reach
            .AnyAsync(asking.Plan(parsed, surroundings), surroundings, stop)
            .ConfigureAwait(false);
        if (parsed.GetValue(end))
        {
            return await EndAsync(asked, hosts, parsed, stop).ConfigureAwait(false);
        }

        var mute = new Mute
        {
            NodeName = hosts ?? "",
            Maintenance = true,
            By = signing.By(parsed),
            Why = signing.Why(parsed),
        };
        return await MuteCommands
            .StartAsync(asked, mute, parsed.GetValue(span), asking.IsJson(parsed), surroundings, stop)
            .ConfigureAwait(false);
    }

    private async Task<int> EndAsync(ReachedNode asked, string? hosts, ParseResult parsed, CancellationToken stop)
    {
        var windows = await FindAsync(asked, hosts, stop).ConfigureAwait(false);
        if (windows.Count == 0)
        {
            var problem = hosts is null ? "no node is in maintenance" : $"no maintenance covers {hosts}";
            throw RefusedException.No($"{problem}.\n  check the active mutes: rasctl mute list");
        }

        var kept = new List<Mute>();
        foreach (var (window, others) in windows)
        {
            // The other nodes get their new window first, so an interruption leaves none of them without one.
            if (others.Count > 0)
            {
                var rest = new Mute(window)
                {
                    Id = 0,
                    NodeName = HostList.Compress(others),
                    By = signing.By(parsed),
                };
                kept.Add(await asked.MuteAsync(rest, stop).ConfigureAwait(false));
            }

            await asked
                .UnmuteAsync(
                    new()
                    {
                        Id = window.Id,
                        By = signing.By(parsed),
                        Why = signing.Why(parsed),
                    },
                    stop
                )
                .ConfigureAwait(false);
        }

        if (asking.IsJson(parsed))
        {
            surroundings.Out.WriteLine(
                JsonLine.Of(json =>
                {
                    json.List("ended", windows.Select(static one => one.Window), MuteJson.Write);
                    json.List("mutes", kept, MuteJson.Write);
                })
            );
        }
        else
        {
            var page = Page.On(surroundings);
            page.Line($"ended the maintenance of {hosts ?? "all nodes"}");
            MuteText.WriteActive(page, kept, "still muted: ");
        }

        return ExitCode.Done;
    }

    /// <summary>The windows that cover any of the hosts, each with its other nodes. Null stands for all hosts.</summary>
    private static async Task<List<(Mute Window, List<string> Others)>> FindAsync(
        ReachedNode asked,
        string? hosts,
        CancellationToken stop
    )
    {
        var windows = (await asked.ListMutesAsync(stop).ConfigureAwait(false)).Mutes.Where(static mute =>
            mute.Maintenance
        );
        if (hosts is null)
        {
            return [.. windows.Select(static window => (window, new List<string>()))];
        }

        var named = (await NamesAsync(asked, hosts, isStrict: true, stop).ConfigureAwait(false)).ToHashSet();
        var found = new List<(Mute, List<string>)>();
        foreach (var window in windows)
        {
            if (window.NodeName.Length == 0)
            {
                throw RefusedException.No(
                    $"mute {window.Id} is a maintenance of the whole cluster, which cannot end for single nodes.\n  end it with: rasctl mute end {window.Id}"
                );
            }

            var covered = await NamesAsync(asked, window.NodeName, isStrict: false, stop).ConfigureAwait(false);
            if (covered.RemoveAll(named.Contains) > 0)
            {
                found.Add((window, covered));
            }
        }

        return found;
    }
}
