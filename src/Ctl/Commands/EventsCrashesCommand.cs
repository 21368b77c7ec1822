using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl events crashes</c>.</summary>
internal static class EventsCrashesCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var since = TimeOption.Create("--since", "Only incidents opened at or after this time", surroundings.Clock);
        var command = new Command("crashes", "Group incidents by crash signature, most frequent first.") { since };
        command.SetAction(
            async (parsed, stop) =>
            {
                TimeOption.RequireRange(parsed, since, null, surroundings.Clock);
                using var node = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var request = EventsListCommand.Between(parsed.GetValue(since), null);
                var reply = await EventsListCommand
                    .ListAsync(node, request, EventsListCommand.CountMax, stop, onlyCrashes: true)
                    .ConfigureAwait(false);
                var groups = reply
                    .Incidents.Where(incident => !incident.Drill)
                    .GroupBy(incident => incident.Signature)
                    .Select(OnePerCrash)
                    .Select(same => (Last: same[0], Group: GroupOf(same)))
                    .OrderByDescending(crash => crash.Group.Count)
                    .ToList();
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(Json(groups)).ConfigureAwait(false);
                }
                else
                {
                    Write(Page.On(surroundings), groups);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>A condition and the crash that ended its boot are one fault.</summary>
    private static List<Incident> OnePerCrash(IEnumerable<Incident> same)
    {
        var crashedBoots = same.Where(incident => incident is { Condition: null, Life.Boot.Length: > 0 })
            .Select(incident => (incident.Victim, incident.Life.Boot))
            .ToHashSet();
        return
        [
            .. same.Where(incident =>
                incident.Condition is null || !crashedBoots.Contains((incident.Victim, incident.Life?.Boot ?? ""))
            ),
        ];
    }

    private static CrashGroup GroupOf(List<Incident> same) =>
        new()
        {
            Count = (uint)same.Count,
            NodeNames =
            {
                same.OrderBy(incident => incident.Victim).Select(incident => incident.VictimNodeName).Distinct(),
            },
            Incidents = { same.Select(incident => incident.Id) },
        };

    private static string Json(List<(Incident Last, CrashGroup Group)> groups) =>
        JsonLine.Of(json =>
            json.List(
                "crashes",
                groups,
                static (to, crash) =>
                {
                    to.WriteString("signature", crash.Last.Signature);
                    to.Word("cause", crash.Last.Cause);
                    to.Word("known_issue", crash.Last.KnownIssue);
                    EvidenceJson.Write(to, crash.Group);
                }
            )
        );

    private static void Write(Page page, List<(Incident Last, CrashGroup Group)> groups)
    {
        if (groups.Count == 0)
        {
            page.Line("no incident has a crash signature");
            return;
        }

        var sheet = new Sheet("SIGNATURE", "COUNT", "NODES", "LAST ID", "LAST SEEN", "CAUSE");
        foreach (var (last, group) in groups)
        {
            sheet.Add(
                Printable.Of(last.Signature),
                $"{group.Count}",
                Printable.Of(NodeNames.Join(",", group.NodeNames)),
                $"{last.Id}",
                last.HasOpenedUnixMs ? Spans.Time(last.OpenedUnixMs) : "",
                Printable.Of(last.Cause)
            );
        }

        page.Table(sheet);
    }
}
