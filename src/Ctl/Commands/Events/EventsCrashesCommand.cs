using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events crashes</c>.</summary>
internal static class EventsCrashesCommand
{
    private static readonly TimeSpan Longer = TimeSpan.FromSeconds(15);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var since = TimeOption.Create("--since", "Only incidents opened at or after this time", surroundings.Clock);
        var command = new Command(
            "crashes",
            "Group incidents by crash signature, most frequent first. Drills do not count."
        )
        {
            since,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                TimeOption.RequireRange(parsed, since, null, surroundings.Clock);
                using var node = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var request = new ListCrashesRequest
                {
                    SinceUnixMs = EventsListCommand.Between(parsed.GetValue(since), null).SinceUnixMs,
                };
                var (crashes, reply) = (new List<Crash>(), new ListCrashesReply { More = true });
                while (reply.More)
                {
                    request.AfterSignature = crashes.LastOrDefault()?.Signature ?? "";
                    reply = await node.ReadAsync(
                        node.Cluster.ListCrashesAsync,
                        request,
                        ReachedNode.CheckCluster,
                        stop,
                        Longer
                    );
                    crashes.AddRange(reply.Crashes);
                }

                surroundings.Warn(reply.Warnings);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(
                        CrashListJson.Of(crashes, reply.Warnings).ToJson(),
                        CancellationToken.None
                    );
                }
                else
                {
                    Write(Page.On(surroundings), [.. CrashListJson.Ranked(crashes)]);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(Page page, List<Crash> groups)
    {
        if (groups.Count == 0)
        {
            page.Line("no incident has a crash signature");
            return;
        }

        var sheet = new Sheet("SIGNATURE", "COUNT", "NODES", "LAST ID", "LAST SEEN", "CAUSE");
        foreach (var crash in groups)
        {
            sheet.Add(
                Printable.Of(crash.Signature),
                $"{crash.Group.Count}",
                Printable.Of(NodeNames.Join(",", crash.Group.NodeNames)),
                $"{crash.Group.Incidents[0]}",
                crash.HasLastUnixMs ? Spans.Time(crash.LastUnixMs) : "",
                IssueText.WithCause(crash.Cause, TriageView.StateOf(crash.Issue, crash.KnownIssue), crash.KnownIssue)
            );
        }

        page.Table(sheet);
    }
}
