using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2: who is in the map again is a node like any other. It registers once, and turns nobody away as one that is out.</summary>
internal sealed class ReturnedNodes : IOracle
{
    // Since the last map.
    private readonly Dictionary<NodeId, BootIdentity> joined = [];

    public string Name => "L2";

    public Topic Sees => Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Decided { Effect: Effect.Committed } => JoinedTwice(chronicle),
            Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.PeerRefused refused } }
                when refused.Reason.Contains("was removed from cluster", StringComparison.Ordinal)
                    && chronicle.Topologies.IsUpToDate(sighting.Node) =>
                $"{sighting.Node} refuses {refused.Link.Peer} as if it were out of the map that it runs with",
            _ => null,
        };

    private string? JoinedTwice(Chronicle chronicle)
    {
        foreach (var entry in chronicle.Log.Fresh)
        {
            if (entry.Payload is EntryPayload.TopologyChanged)
            {
                joined.Clear();
            }
            else if (entry.Payload is EntryPayload.Joined now)
            {
                if (joined.GetValueOrDefault(now.Node) == now.Boot)
                {
                    return $"{now.Node} registers again by entry {entry.Index}, in the same life and under the same map";
                }

                joined[now.Node] = now.Boot;
            }
        }

        return null;
    }
}
