using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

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

    /// <summary>It has reported a request to power off.</summary>
    PoweredOff = 9,

    /// <summary>It has announced a power-off or halt, and its host still answers.</summary>
    ShuttingDown = 20,

    /// <summary>It was powered off or halted in order, or switched off during maintenance.</summary>
    Off = 21,

    /// <summary>An agent of the inventory that has not joined yet.</summary>
    NeverJoined = 22,
}

/// <summary>Derives and names a <see cref="NodeState"/>.</summary>
public static class NodeStates
{
    /// <summary>The state of a server or agent. Allocates nothing for an agent that is up.</summary>
    public static NodeState StateOf(this NodeStatus status, NodeId node) =>
        status.State.OpenFatal(node) switch
        {
            null => WithoutIncident(status, node),
            { Kind: EventKind.Panic } => NodeState.Panicked,
            { Kind: EventKind.KernelReboot } shutdown => InShutdown(status, shutdown),
            var incident when IsSwitchedOffInMaintenance(status, incident) => AfterSwitchOff(status, node),
            { Kind: EventKind.PowerOff } => NodeState.PoweredOff,
            _ => NodeState.Silent,
        };

    /// <summary>Its heartbeats arrive, and it has no open failure.</summary>
    public static bool IsRunning(this NodeState state) => state is NodeState.Up or NodeState.Degraded;

    public static string Name(this NodeState state) => EnumNames.Word(state);

    public static string Of(this NodeStatus status, NodeId node) => status.Nodes.NameOf(node);

    /// <summary>A server of the topology whose heartbeats arrive, even if it has reported a failure.</summary>
    public static bool IsHeard(this NodeStatus status, NodeId node) =>
        status.TopologyStatus.Topology.FindNode(node) is not null
        && status.HealthOf(node) is NodeHealth.Up or NodeHealth.Degraded;

    public static Level Severity(this NodeState state) =>
        state switch
        {
            NodeState.Up => Level.Good,
            NodeState.Degraded or NodeState.ShuttingDown or NodeState.NeverJoined => Level.Weak,
            NodeState.Unknown or NodeState.Off => Level.Unknown,
            _ => Level.Bad,
        };

    /// <summary>Outside maintenance, nobody is known to have intended it, so it stays a failure.</summary>
    private static bool IsSwitchedOffInMaintenance(NodeStatus status, Incident incident) =>
        Shutdowns.IsSwitchedOff(incident)
        && status.State.NotificationRules.IsInMaintenance(incident.Victim, ClusterTime.UnixMs);

    private static NodeState AfterSwitchOff(NodeStatus status, NodeId node) =>
        ReachabilityOf(status, node) is NodeState.Unreachable or NodeState.Unknown
            ? NodeState.Off
            : NodeState.ShuttingDown;

    private static NodeState InShutdown(NodeStatus status, Incident shutdown)
    {
        if (!Shutdowns.StaysDown(shutdown))
        {
            return NodeState.Rebooting;
        }

        // logind only announces it, and a shutdown can hang. A node can also wake without its rasd.
        var isComplete = shutdown.FellSilent || Shutdowns.IsComplete(shutdown);
        var isPast = shutdown.FellSilent || status.At - shutdown.OccurredAt > PlannedAbsences.ShutdownMax;
        return ReachabilityOf(status, shutdown.Victim) switch
        {
            NodeState.AgentDown when HasLostAnAddress(status.State.Agents, shutdown.Victim) => NodeState.Off,
            NodeState.Up or NodeState.Degraded => NodeState.ShuttingDown,
            NodeState.Unreachable => NodeState.Off,
            NodeState.AgentDown when isComplete && isPast => NodeState.AgentDown,
            _ => isComplete ? NodeState.Off : NodeState.ShuttingDown,
        };
    }

    /// <summary>What answers there is another agent.</summary>
    private static bool HasLostAnAddress(AgentRegistry agents, NodeId node) =>
        agents.Active.TryGetValue(node, out var agent)
        && agent.Addresses.Any(address => !agents.Has(node, address.Host));

    private static NodeState WithoutIncident(NodeStatus status, NodeId node)
    {
        var state = ReachabilityOf(status, node);
        if (state is not (NodeState.Unreachable or NodeState.Unknown))
        {
            return state;
        }

        if (status.State.Agents.Expected.ContainsKey(node))
        {
            return NodeState.NeverJoined;
        }

        // Closing its incident does not switch a node on.
        var isOff =
            status.State.FatalIncidentsOf(node).LastOrDefault()
                is { Closed: CloseReason.Operator, IsOutlived: false } last
            && last.Boot == status.State.NodeBoots.GetValueOrDefault(node)?.Current
            && Shutdowns.StaysDown(last);
        return isOff ? NodeState.Off : state;
    }

    private static NodeState ReachabilityOf(NodeStatus status, NodeId node)
    {
        var health = node.IsAgent
            ? status.AgentsSeen?.HealthOf(node, status.State.NodeBoots.GetValueOrDefault(node))
            : status.HealthOf(node);
        return health switch
        {
            NodeHealth.Up => NodeState.Up,
            NodeHealth.Degraded => NodeState.Degraded,
            NodeHealth.AgentDown => NodeState.AgentDown,
            NodeHealth.Unheard => NodeState.Unreachable,
            _ => NodeState.Unknown,
        };
    }
}
