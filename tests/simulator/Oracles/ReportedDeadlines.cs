using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7 for people: an incident has the time of its word that has least, counted from when a node has read that word in the log.</summary>
/// <remarks>The first kernel that lets go ends it for all. Who has the incident out of a snapshot, or from its disk, is not asked.</remarks>
internal sealed class ReportedDeadlines : IOracle
{
    private readonly ProcessTable<Dictionary<LogIndex, Instant>> readAt = new(static _ => []);

    public string Name => "S7";

    public Topic Sees => Topic.Commit | Topic.CommitNoted;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (readAt.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.EntryCommitted { Entry: var entry } }
            } decided when entry.Payload is EntryPayload.Opened or EntryPayload.Reported:
                here[entry.Index] = decided.Now;
                return null;
            case Sighting.Decided { Effect: Effect.Restored }:
                here.Clear();
                return null;
            case Sighting.StatusRead reported:
                return WhatIsWrong(reported.Status, here);
            default:
                return null;
        }
    }

    private static string? WhatIsWrong(NodeStatus status, Dictionary<LogIndex, Instant> readAt)
    {
        foreach (var incident in status.State.Incidents.Values.Where(one => readAt.ContainsKey(one.Id.Index)))
        {
            // What comes after the end changes it no more.
            var first = incident
                .Reports.Where(received =>
                    received.Index == incident.Id.Index
                    || incident.ClosedAt is not { } end
                    || received.Index.CompareTo(end) < 0
                )
                .Where(received => received.LeftMs is not null)
                .Select(received =>
                    (Instant?)(readAt[received.Index] + TimeSpan.FromMilliseconds(received.LeftMs!.Value))
                )
                .Min();
            if (incident.WindowEnds != first)
            {
                return $"{status.Node} says that the window of incident {incident.Id} ends at {incident.WindowEnds}, and the first of its words' ends at {first}";
            }

            Instant? reported = incident.Reports is [var report, ..]
                ? readAt[report.Index] - TimeSpan.FromMilliseconds(report.AgeMs)
                : null;
            var began =
                incident.Reports.FirstOrDefault()?.Index == incident.Id.Index ? reported : readAt[incident.Id.Index];
            if (incident.OccurredAt != began || incident.FirstReportedAt != reported)
            {
                return $"{status.Node} dates incident {incident.Id} and its first word at {incident.OccurredAt} and {incident.FirstReportedAt}, and the log at {began} and {reported}";
            }
        }

        return null;
    }
}
