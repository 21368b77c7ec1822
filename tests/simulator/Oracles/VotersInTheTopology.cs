using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G4: nobody is seated behind a map that has it not, be that map in force by then or only appended.</summary>
/// <remarks>The seat has to be taken again, and counts against every majority until it is.</remarks>
internal sealed class VotersInTheTopology : IOracle
{
    // As of the entry that is looked at: one commit may bring both.
    private EntryPayload.TopologyChanged? topologyChange;

    public string Name => "G";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is not Sighting.Decided { Effect: Effect.Committed })
        {
            return null;
        }

        foreach (var entry in chronicle.Log.Fresh)
        {
            if (entry.Payload is EntryPayload.TopologyChanged change && change.Version > (topologyChange?.Version ?? 0))
            {
                topologyChange = change;
            }
            else if (
                entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Seated, Changed.Node: var node }
                && topologyChange?.Former.Any(former => former.Node == node) == true
            )
            {
                return $"G4: {node} is seated by entry {entry.Index}, and map {topologyChange.Version} before it has no such node";
            }
        }

        return null;
    }
}
