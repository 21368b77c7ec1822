using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>Decides, at one moment, whether a node that is down, is off or has never joined is as the operators intend.</summary>
public sealed class PlannedAbsences(NodeStatus status, long? nowUnixMs = null)
{
    /// <summary>A shutdown that takes longer hangs.</summary>
    public static readonly TimeSpan ShutdownMax = TimeSpan.FromMinutes(10);

    private readonly long now = nowUnixMs ?? ClusterTime.UnixMs;

    private bool NodesMaySleep => status.TopologyStatus.Topology.Tuning[ClusterOption.NodesMaySleep] == 1;

    public bool Covers(NodeId node, NodeState state) => IsIntended(node, state) || IsUnderRepair(node, state);

    /// <summary>Maintenance or power saving explains the state.</summary>
    public bool IsIntended(NodeId node, NodeState state) =>
        state switch
        {
            NodeState.Off => NodesMaySleep || IsInMaintenance(node),
            NodeState.ShuttingDown => (NodesMaySleep && !Hangs(node)) || IsInMaintenance(node),
            // Nothing shows that it would report a panic after it wakes.
            NodeState.NeverJoined => IsInMaintenance(node),
            _ => false,
        };

    // A server that is down stays a problem, because the quorum may depend on it.
    private bool IsUnderRepair(NodeId node, NodeState state) =>
        node.IsAgent
        && !state.IsRunning()
        && state is not (NodeState.AgentDown or NodeState.NeverJoined)
        && OutageSummary.Of(status).Owned.Contains(node);

    private bool IsInMaintenance(NodeId node) => status.State.NotificationRules.IsInMaintenance(node, now);

    private bool Hangs(NodeId node) => status.At - status.State.OpenFatal(node)?.OccurredAt > ShutdownMax;
}
