using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>Finds the incident that a piece of evidence belongs to. Evidence never opens an incident.</summary>
public static class IncidentMatch
{
    /// <summary>A node's panic, reboot and silent incidents, newest first and without drills.</summary>
    public static IEnumerable<Incident> Failures(ClusterState state, NodeId node) =>
        state
            .FatalIncidentsOf(node)
            .Where(static incident => incident.Kind.IsFatal() && !incident.IsDrill)
            .OrderByDescending(static incident => incident.Id.Index);

    /// <summary>The failure that the node has not come back from; null: none.</summary>
    public static Incident? Open(ClusterState state, NodeId node) =>
        Failures(state, node).FirstOrDefault(static incident => incident.IsOpen);

    /// <summary>The failure that ended a boot, open or closed; null: none.</summary>
    public static Incident? OfBoot(ClusterState state, NodeId node, BootId boot) =>
        Failures(state, node)
            .FirstOrDefault(incident =>
                incident.Boot.Id == boot && incident.Closed is null or CloseReason.Rebooted or CloseReason.Operator
            );
}
