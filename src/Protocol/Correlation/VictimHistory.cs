using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What correlation knows about a report's victim: its registered boots, its incidents, and when it was last heard.</summary>
internal readonly struct VictimHistory(ClusterState state, NodeId node, Func<NodeId, BootIdentity, Instant?> livedAt)
{
    public NodeId Node => node;

    /// <summary>Null if the node has never joined.</summary>
    public NodeBoots? Boots { get; } = state.NodeBoots.GetValueOrDefault(node);

    /// <summary>When the boot was last known to be running; null if this process has never heard it.</summary>
    public Instant? LivedAt(BootIdentity boot) => livedAt(node, boot);

    /// <summary>The boot's newest fatal incident, open or closed, that matches the filter.</summary>
    public Incident? LastFatalIncident(BootIdentity boot, Func<Incident, bool> filter)
    {
        Incident? last = null;
        foreach (var incident in state.FatalIncidentsOf(node))
        {
            if (incident.Kind.IsFatal() && IsSameBoot(incident.Boot, boot) && filter(incident))
            {
                last = incident;
            }
        }

        return last;
    }

    // A boot that never registered may be known only by its counter.
    private static bool IsSameBoot(BootIdentity left, BootIdentity right) =>
        left.Id == default || right.Id == default ? left.Counter == right.Counter : left == right;
}
