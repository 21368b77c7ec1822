using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>A server's or agent's open failure, or else its reachability. The numbers are those of cluster.proto.</summary>
public enum NodeState
{
    /// <summary>Heard on every rail.</summary>
    Up = 1,

    /// <summary>Heard on some rails.</summary>
    Degraded = 2,

    /// <summary>Neither heard nor missed yet.</summary>
    Unknown = 3,

    /// <summary>The host answers, but rasd is not running.</summary>
    AgentDown = 4,

    /// <summary>This server misses it, but it has no incident.</summary>
    Unreachable = 5,

    /// <summary>The cluster has declared it unresponsive.</summary>
    Silent = 6,

    /// <summary>It has reported a panic.</summary>
    Panicked = 7,

    /// <summary>It has reported a reboot.</summary>
    Rebooting = 8,

    /// <summary>It has reported a power-off.</summary>
    PoweredOff = 9,
}

/// <summary>Derives and names a <see cref="NodeState"/>.</summary>
public static class NodeStates
{
    /// <summary>The state of a server or agent. Allocates nothing for an agent.</summary>
    public static NodeState StateOf(this NodeStatus status, NodeId node) =>
        status.Book.OpenFatal(node)?.Kind switch
        {
            EventKind.Panic => NodeState.Panicked,
            EventKind.KernelReboot => NodeState.Rebooting,
            EventKind.PowerOff => NodeState.PoweredOff,
            not null => NodeState.Silent,
            null => (
                node.IsAgent
                    ? status.AgentsSeen?.HealthOf(node, status.Book.Lives.GetValueOrDefault(node))
                    : status.HealthOf(node)
            ) switch
            {
                NodeHealth.Up => NodeState.Up,
                NodeHealth.Degraded => NodeState.Degraded,
                NodeHealth.AgentDown => NodeState.AgentDown,
                NodeHealth.Unheard => NodeState.Unreachable,
                _ => NodeState.Unknown,
            },
        };

    /// <summary>Its heartbeats arrive, and it has no open failure.</summary>
    public static bool IsRunning(this NodeState state) => state is NodeState.Up or NodeState.Degraded;

    internal static string Name(this NodeState state) => EnumNames.Word(state);

    internal static string Of(this NodeStatus status, NodeId node) => status.Nodes.NameOf(node);

    /// <summary>A server of the topology whose heartbeats arrive, even if it has reported a failure.</summary>
    internal static bool IsHeard(this NodeStatus status, NodeId node) =>
        status.Map.Topology.FindNode(node) is not null && status.HealthOf(node) is NodeHealth.Up or NodeHealth.Degraded;

    internal static Level Severity(this NodeState state) =>
        state switch
        {
            NodeState.Up => Level.Good,
            NodeState.Degraded => Level.Weak,
            NodeState.Unknown => Level.Unknown,
            _ => Level.Bad,
        };
}
