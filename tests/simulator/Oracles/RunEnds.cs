using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Until when an agent has run in each life.</summary>
internal sealed class RunEnds
{
    private readonly NodeTable<BootIdentity> runs = new();
    private readonly Dictionary<(NodeId Node, BootIdentity Boot), TimeSpan> ranUntil = [];

    /// <summary>Null: one runs now, or none ever did.</summary>
    public TimeSpan? Of(NodeId node, BootIdentity boot) => ranUntil.TryGetValue((node, boot), out var at) ? at : null;

    public void See(Sighting sighting)
    {
        if (sighting is Sighting.Started started)
        {
            runs[started.Node] = started.Identity.Boot;
            ranUntil.Remove((started.Node, started.Identity.Boot));
        }
        else if (sighting is Sighting.Stopped && runs.Remove(sighting.Node, out var boot))
        {
            ranUntil[(sighting.Node, boot)] = sighting.At;
        }
    }
}
