using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Until when an agent has run in each life.</summary>
internal sealed class RunEnds
{
    private readonly NodeTable<Life> runs = new();
    private readonly Dictionary<(NodeId Node, Life Life), TimeSpan> ranUntil = [];

    /// <summary>Null: one runs now, or none ever did.</summary>
    public TimeSpan? Of(NodeId node, Life life) => ranUntil.TryGetValue((node, life), out var at) ? at : null;

    public void See(Sighting sighting)
    {
        if (sighting is Sighting.Started started)
        {
            runs[started.Node] = started.Identity.Life;
            ranUntil.Remove((started.Node, started.Identity.Life));
        }
        else if (sighting is Sighting.Stopped && runs.Remove(sighting.Node, out var life))
        {
            ranUntil[(sighting.Node, life)] = sighting.At;
        }
    }
}
