using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl audit</c>.</summary>
internal static class AuditCommand
{
    private const int CountDefault = 100;
    private const int PageCountMax = 1000;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var count = WholeNumber.Option("--count", "N", 1, EventsListCommand.CountMax);
        count.Description = $"Maximum number of entries. Default: {CountDefault}";
        var command = new Command("audit", "List operator actions, newest first.") { count };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var reply = await ListAsync(asked, parsed.GetValue(count) ?? CountDefault, stop);
                surroundings.Warn(reply.Warnings);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(AuditJson.Of(asked.Name, reply)).ConfigureAwait(false);
                }
                else
                {
                    Page.On(surroundings).Table(Table(reply));
                    if (reply.More)
                    {
                        surroundings.Note($"showing the newest {reply.Acts.Count}; use --count N for more.");
                    }
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static async Task<ListActsReply> ListAsync(ReachedNode asked, int wanted, CancellationToken stop)
    {
        var (acts, request) = (new List<Act>(), new ListActsRequest());
        while (true)
        {
            request.Count = (uint)Math.Min(wanted - acts.Count, PageCountMax);
            var page = await asked.ReadAsync(asked.Cluster.ListActsAsync, request, ReachedNode.CheckCluster, stop);
            acts.AddRange(page.Acts);
            if (!page.More || acts.Count >= wanted || page.Acts.Count == 0)
            {
                page.Acts.Clear();
                page.Acts.Add(acts);
                return page;
            }

            request.Before = acts[^1].LogIndex;
        }
    }

    private static string NameOf(Act act) =>
        act.Action.Length > 0 ? Printable.Of(act.Action) : EnumNames.Word(act.Kind);

    private static string About(Act act) =>
        act.HasIncident ? $"incident {act.Incident}"
        : act.MapVersion > 0 ? $"version {act.MapVersion}"
        : act.Mute > 0 ? $"mute {act.Mute}{(act.NodeName.Length > 0 ? $" for {Printable.Of(act.NodeName)}" : "")}"
        : act.UntilUnixMs > 0
            ? $"{(act.NodeName.Length > 0 ? Printable.Of(act.NodeName) : "any node")} until {Spans.Time(act.UntilUnixMs)}"
        : act.LostNodeNames.Count > 0
            ? Printable.Of($"{act.NodeName} without {string.Join(", ", act.LostNodeNames)}".TrimStart())
        : Printable.Of($"{act.NodeName} {act.Detail}".Trim());

    private static Sheet Table(ListActsReply reply)
    {
        var sheet = new Sheet("ENTRY", "TERM", "ACT", "ABOUT", "BY", "SAID AT", "WHY");
        foreach (var act in reply.Acts)
        {
            sheet.Add(
                $"{act.LogIndex}",
                $"{act.Term}",
                act.Action.Length > 0 ? NameOf(act).Replace('_', ' ') : EnumNames.Text(act.Kind),
                About(act),
                Printable.Of(act.By),
                act.HasSaidUnixMs ? Spans.Time(act.SaidUnixMs) : "",
                Printable.Of(act.Why)
            );
        }

        return sheet;
    }
}
