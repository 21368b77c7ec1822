using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7 for people: an incident has the time of its word that has least, counted from when a node has read that word in the log.</summary>
/// <remarks>The first kernel that lets go ends it for all. Who has the incident out of a snapshot, or from its disk, is not asked.</remarks>
internal sealed class ToldDeadlines : IOracle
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
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.EntryCommitted { Entry: var entry } } } decided
                when entry.Payload is EntryPayload.Opened or EntryPayload.Reported:
                here[entry.Index] = decided.Now;
                return null;
            case Sighting.Decided { Effect: Effect.Restored }:
                here.Clear();
                return null;
            case Sighting.Told told:
                return WhatIsWrong(told.Status, here);
            default:
                return null;
        }
    }

    private static string? WhatIsWrong(NodeStatus status, Dictionary<LogIndex, Instant> readAt)
    {
        foreach (var incident in status.Book.Incidents.Values.Where(one => readAt.ContainsKey(one.Id.Index)))
        {
            // What comes after the end changes it no more.
            var first = incident
                .Reports.Where(said =>
                    said.Index == incident.Id.Index || incident.ClosedAt is not { } end || said.Index.CompareTo(end) < 0
                )
                .Where(said => said.LeftMs is not null)
                .Select(said => (Instant?)(readAt[said.Index] + TimeSpan.FromMilliseconds(said.LeftMs!.Value)))
                .Min();
            if (incident.WindowEnds != first)
            {
                return $"{status.Node} says that the window of incident {incident.Id} ends at {incident.WindowEnds}, and the first of its words' ends at {first}";
            }

            Instant? told = incident.Reports is [var word, ..]
                ? readAt[word.Index] - TimeSpan.FromMilliseconds(word.AgeMs)
                : null;
            var began =
                incident.Reports.FirstOrDefault()?.Index == incident.Id.Index ? told : readAt[incident.Id.Index];
            if (incident.ClaimedAt != began || incident.ToldAt != told)
            {
                return $"{status.Node} dates incident {incident.Id} and its first word at {incident.ClaimedAt} and {incident.ToldAt}, and the log at {began} and {told}";
            }
        }

        return null;
    }
}
