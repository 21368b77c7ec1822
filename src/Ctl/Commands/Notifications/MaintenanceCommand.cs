using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands.Nodes;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Notifications;

/// <summary><c>rasctl maintenance</c>.</summary>
internal sealed class MaintenanceCommand(AskingOptions asking, Surroundings surroundings)
{
    private const int OverlapsShownMax = 5;

    private readonly Argument<string?> node = new("NODE")
    {
        Description = "The node under maintenance, or a host list such as cn[001-100]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> all = new("--all") { Description = "Every node, instead of NODE" };
    private readonly Option<TimeSpan> span = MuteCommands.SpanOption();
    private readonly Option<bool> end = new("--end", "--off")
    {
        Description = "End your own maintenance now, instead of --for",
    };
    private readonly Option<bool> drain = new("--drain")
    {
        Description = "Also take the nodes out of Slurm or Kubernetes for the window",
    };

    private readonly Signing signing = new();

    public Command Create()
    {
        var command = new Command("maintenance", "Start or end planned work on nodes, which mutes their notifications.")
        {
            node,
            all,
            span,
            drain,
            end,
        };
        signing.AddTo(command);
        command.SetAction(RunAsync);
        return command;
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

        if (parsed.GetValue(drain) && parsed.GetValue(end))
        {
            throw RefusedException.Usage("--drain goes with --for; the end of a window also ends its drain.");
        }

        using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
        if (parsed.GetValue(drain))
        {
            OutageCommands.RequireFeature(asked, "--drain");
        }

        if (parsed.GetValue(end))
        {
            return await EndAsync(asked, hosts, parsed, stop);
        }

        var mute = new Mute
        {
            NodeName = hosts ?? "",
            Maintenance = true,
            Drain = parsed.GetValue(drain),
            By = signing.By(parsed),
            Why = signing.Why(parsed),
        };
        var listed = await asked.ListMutesAsync(stop);
        var overlapping = await FindAsync(asked, listed, hosts, stop);
        var exitCode = await MuteCommands.StartAsync(
            asked,
            mute,
            parsed.GetValue(span),
            asking.IsJson(parsed),
            surroundings,
            stop
        );
        var caller = CallerOf(listed, parsed);
        foreach (var (other, _, _) in overlapping.Take(OverlapsShownMax))
        {
            var isSame =
                (other.By, other.Why, other.NodeName, other.Drain) == (caller, mute.Why, hosts ?? "", mute.Drain);
            surroundings.Note(
                isSame
                    ? $"you had this maintenance already, until {Spans.Second(other.UntilUnixMs)}; it is still one window"
                    : $"this overlaps {MuteText.Describe(other)}"
            );
        }

        if (overlapping.Count > OverlapsShownMax)
        {
            surroundings.Note($"and {overlapping.Count - OverlapsShownMax} more; see rasctl mute list");
        }

        return exitCode;
    }

    private async Task<int> EndAsync(ReachedNode asked, string? hosts, ParseResult parsed, CancellationToken stop)
    {
        var listed = await asked.ListMutesAsync(stop);
        if (listed.Unconfirmed)
        {
            throw RefusedException.Unconfirmed(asked.Title, "it knows every maintenance window");
        }

        var windows = await FindAsync(asked, listed, hosts, stop);
        var ending = Choose(windows, CallerOf(listed, parsed), hosts);
        var (page, isJson, kept) = (Page.On(surroundings), asking.IsJson(parsed), new List<Mute>());
        foreach (var (window, named, others) in ending)
        {
            var request = new UnmuteRequest
            {
                Id = window.Id,
                Hosts = others.Count > 0 ? named : "",
                By = signing.By(parsed),
                Why = signing.Why(parsed),
            };
            var reply = await asked.UnmuteAsync(request, stop);
            if (reply.Rest is not null)
            {
                kept.Add(reply.Rest);
            }

            if (!isJson)
            {
                var ended = reply.Hosts.Length > 0 ? reply.Hosts : named;
                page.Line($"ended the maintenance of {Printable.Of(ended)}, {MuteText.Origin(window)}");
            }
        }

        var covering = windows.Except(ending).Select(static one => one.Mute).ToList();
        if (isJson)
        {
            surroundings.Out.WriteLine(
                EndedMaintenanceJson.Of(ending.Select(static one => one.Mute), kept, covering).ToJson()
            );
        }
        else
        {
            kept.ForEach(rest => page.Line($"still muted: {MuteText.Describe(rest)}", Tone.Uneasy));
            covering.ForEach(other => page.Line($"not ended: {MuteText.Describe(other)}", Tone.Uneasy));
        }

        return ExitCode.Done;
    }

    private string CallerOf(ListMutesReply listed, ParseResult parsed) =>
        listed.Caller.Length > 0 ? listed.Caller : signing.By(parsed);

    /// <summary>The caller's own windows.</summary>
    private static List<Window> Choose(List<Window> windows, string caller, string? hosts)
    {
        if (windows.Count == 0)
        {
            var problem = hosts is null ? "no node is in maintenance" : $"no maintenance covers {hosts}";
            throw RefusedException.No($"{problem}.\n  check the active mutes: rasctl mute list");
        }

        var own = windows.FindAll(window => window.Mute.By == caller);
        if (own.Count == 0)
        {
            var shown = windows.Take(OverlapsShownMax).Select(static one => $"  {MuteText.Describe(one.Mute)}\n");
            var more =
                windows.Count > OverlapsShownMax
                    ? $"  and {windows.Count - OverlapsShownMax} more; see rasctl mute list\n"
                    : "";
            var id = windows is [var only] ? $"{only.Mute.Id}" : "ID";
            throw RefusedException.No(
                $"{Printable.Of(caller)} has no maintenance there, so nothing was ended.\n{string.Concat(shown)}{more}  to end a colleague's window: rasctl mute end {id}"
            );
        }

        var ending = own.FindAll(window => hosts is null || window.Mute.NodeName.Length > 0);
        return ending.Count > 0
            ? ending
            : throw RefusedException.No(
                $"mute {own[0].Mute.Id} is a maintenance of the whole cluster, which cannot end for single nodes.\n  end it with: rasctl mute end {own[0].Mute.Id}"
            );
    }

    /// <summary>The windows that cover any of the hosts. Null stands for all hosts.</summary>
    private static async Task<List<Window>> FindAsync(
        ReachedNode asked,
        ListMutesReply listed,
        string? hosts,
        CancellationToken stop
    )
    {
        var windows = listed.Mutes.Where(static mute => mute.Maintenance).ToList();
        if (hosts is null || windows.Count == 0)
        {
            return windows.ConvertAll(static one => new Window(
                one,
                one.NodeName.Length > 0 ? one.NodeName : "all nodes",
                []
            ));
        }

        var selected = await asked.ListNodesAsync(new() { Hosts = hosts, Strict = true }, int.MaxValue, stop);
        var named = selected.Nodes.Select(static one => one.Name).ToHashSet();
        var covering = selected.Nodes.SelectMany(static one => one.Mutes).Select(static mute => mute.Id).ToHashSet();
        var found = new List<Window>();
        foreach (var window in windows)
        {
            if (window.NodeName.Length == 0 || named.Contains(window.NodeName))
            {
                found.Add(new(window, window.NodeName.Length == 0 ? hosts : window.NodeName, []));
            }
            else if (covering.Contains(window.Id))
            {
                var reply = await asked.ListNodesAsync(new() { Hosts = window.NodeName }, int.MaxValue, stop);
                var covered = reply.Nodes.Select(static one => one.Name).ToList();

                // An empty host list would end the whole window.
                if (covered.Exists(named.Contains))
                {
                    found.Add(
                        new(window, HostList.Compress(covered.Where(named.Contains)), [.. covered.Except(named)])
                    );
                }
            }
        }

        return found;
    }

    /// <param name="Named">The selected nodes that it covers, for people.</param>
    /// <param name="Others">Its other nodes.</param>
    private sealed record Window(Mute Mute, string Named, List<string> Others);
}
