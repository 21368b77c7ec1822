using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>Decides, at one moment, whether a node that is off or has never joined is as the operators intend.</summary>
public sealed class PlannedAbsences(NodeStatus status, long? nowUnixMs = null)
{
    /// <summary>A shutdown that takes longer hangs.</summary>
    public static readonly TimeSpan ShutdownMax = TimeSpan.FromMinutes(10);

    private readonly long now = nowUnixMs ?? ClusterTime.UnixMs;

    private bool NodesMaySleep => status.TopologyStatus.Topology.Tuning[ClusterOption.NodesMaySleep] == 1;

    public bool Covers(NodeId node, NodeState state) =>
        state switch
        {
            NodeState.Off => NodesMaySleep || IsInMaintenance(node),
            NodeState.ShuttingDown => (NodesMaySleep && !Hangs(node)) || IsInMaintenance(node),
            // Nothing shows that it would report a panic after it wakes.
            NodeState.NeverJoined => IsInMaintenance(node),
            _ => false,
        };

    private bool IsInMaintenance(NodeId node) => status.State.NotificationRules.IsInMaintenance(node, now);

    private bool Hangs(NodeId node) => status.At - status.State.OpenFatal(node)?.OccurredAt > ShutdownMax;
}
