using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands.Events;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl audit</c>.</summary>
internal static class AuditCommand
{
    private const int CountDefault = 100;
    private const int PageCountMax = 1000;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var count = WholeNumber.Option("--count", "N", 1, EventsListCommand.CountMax);
        count.Description = $"Maximum number of entries. Default: {CountDefault}";
        var search = new Option<string?>("--search")
        {
            Description = "Only entries that match all these words: parts of names, labels, actions or reasons",
            HelpName = "WORDS",
        };
        var since = TimeOption.Create("--since", "Only actions at or after this time", surroundings.Clock);
        var command = new Command("audit", "List operator actions, newest first.") { search, since, count };
        command.SetAction(
            async (parsed, stop) =>
            {
                TimeOption.RequireRange(parsed, since, null, surroundings.Clock);
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var request = new ListActsRequest
                {
                    Search = parsed.GetValue(search) ?? "",
                    SinceUnixMs = (ulong)Math.Max(0, parsed.GetValue(since)?.ToUnixTimeMilliseconds() ?? 0),
                };
                var reply = await ListAsync(asked, request, parsed.GetValue(count) ?? CountDefault, stop);
                surroundings.Warn(reply.Warnings);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(
                        AuditJson.Of(asked.Name, reply).ToJson(),
                        CancellationToken.None
                    );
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

    private static async Task<ListActsReply> ListAsync(
        ReachedNode asked,
        ListActsRequest request,
        int wanted,
        CancellationToken stop
    )
    {
        var entries = new List<Act>();
        while (true)
        {
            request.Count = (uint)Math.Min(wanted - entries.Count, PageCountMax);
            var page = await asked.ReadAsync(asked.Cluster.ListActsAsync, request, ReachedNode.CheckCluster, stop);
            entries.AddRange(page.Acts);
            if (page.NextBefore == 0 || entries.Count >= wanted)
            {
                page.Acts.Clear();
                page.Acts.Add(entries);
                return page;
            }

            request.Before = page.NextBefore;
        }
    }

    private static Sheet Table(ListActsReply reply)
    {
        var sheet = new Sheet("ENTRY", "TIME", "BY", "ACTION", "WHY");
        foreach (var entry in reply.Acts)
        {
            sheet.Add(
                $"{entry.LogIndex}",
                entry.HasSaidUnixMs ? Spans.Time(entry.SaidUnixMs) : "",
                Printable.Of(entry.By),
                Printable.Of(AuditText.Sentence(entry)),
                Printable.Of(entry.Why)
            );
        }

        return sheet;
    }
}
