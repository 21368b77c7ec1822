using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6 for people: that a machine is off is told once. An operator who closes it is not told again before it has lived.</summary>
/// <remarks>Else nobody can ever close what is open about a machine that does not come back.</remarks>
internal sealed class DismissedSilence : IOracle
{
    private readonly HashSet<NodeId> off = [];
    private readonly Dictionary<IncidentId, NodeId> silent = [];
    private readonly Dictionary<NodeId, IncidentId> dismissed = [];

    public string Name => "S6";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Booted:
                off.Remove(sighting.Node);
                dismissed.Remove(sighting.Node);
                return null;
            case Sighting.Off:
                off.Add(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (Take(entry, chronicle.Log) is { } again)
                    {
                        return again;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private string? Take(Entry entry, CommittedLog log)
    {
        switch (entry.Payload)
        {
            case EntryPayload.FellSilent fell when log.Find(fell.Incident) is { } incident:
                silent[incident.Id] = incident.Opened.Victim;
                return null;
            case EntryPayload.Closed { Reason: CloseReason.Operator } closed
                when silent.TryGetValue(closed.Incident, out var victim) && off.Contains(victim):
                dismissed[victim] = closed.Incident;
                return null;
            case EntryPayload.Joined joined:
                // It has lived since the closing was wished, which was committed only when it was off again.
                dismissed.Remove(joined.Node);
                return null;
            case EntryPayload.Opened { Kind: EventKind.Silent } opened:
                silent[new IncidentId(entry.Index)] = opened.Victim;
                return dismissed.TryGetValue(opened.Victim, out var known)
                    ? $"incident {entry.Index} says again that {opened.Victim} is silent, and an operator has closed that with incident {known}"
                    : null;
            default:
                return null;
        }
    }
}
