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

        using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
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
        var listed = await asked.ListMutesAsync(stop).ConfigureAwait(false);
        var overlapping = await FindAsync(asked, listed, hosts, stop).ConfigureAwait(false);
        var exitCode = await MuteCommands
            .StartAsync(asked, mute, parsed.GetValue(span), asking.IsJson(parsed), surroundings, stop)
            .ConfigureAwait(false);
        overlapping.ForEach(other => surroundings.Note($"this overlaps {MuteText.Describe(other.Mute)}"));
        return exitCode;
    }

    private async Task<int> EndAsync(ReachedNode asked, string? hosts, ParseResult parsed, CancellationToken stop)
    {
        var listed = await asked.ListMutesAsync(stop).ConfigureAwait(false);
        var windows = await FindAsync(asked, listed, hosts, stop).ConfigureAwait(false);
        var ending = Choose(windows, listed.Caller.Length > 0 ? listed.Caller : signing.By(parsed), hosts);
        var (page, isJson, kept) = (Page.On(surroundings), asking.IsJson(parsed), new List<Mute>());
        foreach (var (window, named, others) in ending)
        {
            // The other nodes get their new window first, so an interruption leaves none of them without one.
            if (others.Count > 0)
            {
                var rest = new Mute(window) { NodeName = HostList.Compress(others) };
                kept.Add(await asked.MuteAsync(rest, stop).ConfigureAwait(false));
            }

            var request = new UnmuteRequest
            {
                Id = window.Id,
                By = signing.By(parsed),
                Why = signing.Why(parsed),
            };
            await asked.UnmuteAsync(request, stop).ConfigureAwait(false);
            if (!isJson)
            {
                page.Line($"ended the maintenance of {Printable.Of(named)}, {MuteText.Origin(window)}");
            }
        }

        var covering = windows.Except(ending).Select(static one => one.Mute).ToList();
        if (isJson)
        {
            surroundings.Out.WriteLine(
                JsonLine.Of(json =>
                {
                    json.List("ended", ending.Select(static one => one.Mute), MuteJson.Write);
                    json.List("mutes", kept, MuteJson.Write);
                    json.List("covering", covering, MuteJson.Write);
                })
            );
        }
        else
        {
            kept.ForEach(rest => page.Line($"still muted: {MuteText.Describe(rest)}", Tone.Uneasy));
            covering.ForEach(other => page.Line($"not ended: {MuteText.Describe(other)}", Tone.Uneasy));
        }

        return ExitCode.Done;
    }

    /// <summary>The caller's own windows. One who has none is taking over from a colleague, and ends the others.</summary>
    private static List<Window> Choose(List<Window> windows, string caller, string? hosts)
    {
        if (windows.Count == 0)
        {
            var problem = hosts is null ? "no node is in maintenance" : $"no maintenance covers {hosts}";
            throw RefusedException.No($"{problem}.\n  check the active mutes: rasctl mute list");
        }

        var own = windows.FindAll(window => window.Mute.By == caller);
        var chosen = own.Count > 0 ? own : windows;
        var ending = chosen.FindAll(window => hosts is null || window.Mute.NodeName.Length > 0);
        return ending.Count > 0
            ? ending
            : throw RefusedException.No(
                $"mute {chosen[0].Mute.Id} is a maintenance of the whole cluster, which cannot end for single nodes.\n  end it with: rasctl mute end {chosen[0].Mute.Id}"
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

        var named = (await NamesAsync(asked, hosts, isStrict: true, stop).ConfigureAwait(false)).ToHashSet();
        var found = new List<Window>();
        foreach (var window in windows)
        {
            if (window.NodeName.Length == 0)
            {
                found.Add(new(window, hosts, []));
                continue;
            }

            var covered = await NamesAsync(asked, window.NodeName, isStrict: false, stop).ConfigureAwait(false);
            if (covered.Exists(named.Contains))
            {
                found.Add(new(window, HostList.Compress(covered.Where(named.Contains)), [.. covered.Except(named)]));
            }
        }

        return found;
    }

    /// <param name="Named">The selected nodes that it covers, for people.</param>
    /// <param name="Others">Its other nodes.</param>
    private sealed record Window(Mute Mute, string Named, List<string> Others);
}
