using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Whether a node's kernel module would report a panic, and if not, why.</summary>
public enum PanicReportingState
{
    /// <summary>No heartbeat of the node's current boot has carried a state.</summary>
    Unknown = 0,

    /// <summary>The kernel reports on every rail that supports netpoll, and waits for the ack.</summary>
    Armed = 1,

    /// <summary>The kernel reports and waits for the ack, but one of its rails is unusable or has failed the self-test.</summary>
    Degraded = 2,

    /// <summary>The kernel reports but cannot receive the ack, so it does not wait for handlers.</summary>
    SendOnly = 3,

    /// <summary>The node's configuration does not enable the kernel module as a source, or does not enable panic events.</summary>
    Disabled = 4,

    /// <summary>The kernel module is not loaded.</summary>
    ModuleMissing = 5,

    /// <summary>No interface that leads to a peer supports netpoll.</summary>
    NoNetpoll = 6,

    /// <summary>No peer can receive the report: none has a route, a next-hop MAC address and the same cluster key.</summary>
    NoPeers = 7,

    /// <summary>A crash kernel is loaded without <c>crash_kexec_post_notifiers</c>, so panic notifiers never run.</summary>
    CrashKernelFirst = 8,

    /// <summary>Arming failed for another reason, which the node logs.</summary>
    Failed = 9,

    /// <summary>The kernel is set up to report and wait, but no self-test has shown that the ack would arrive.</summary>
    Unverified = 10,

    /// <summary>The self-test has failed on every rail that could pass it, so no ack would arrive.</summary>
    SelfTestFailed = 11,
}

/// <summary>Panic reporting across the cluster, as one node sees it. For display; the core neither sets nor reads it.</summary>
/// <param name="Nodes">This node's state and the last one heard from each peer.</param>
/// <param name="LocalDetail">What limits this node's reporting, such as an interface and its error; empty: nothing.</param>
/// <param name="Datagrams">Kernel datagrams received by this process, by result.</param>
public sealed record PanicReportingStatus(
    ImmutableDictionary<NodeId, PanicReportingState> Nodes,
    string LocalDetail,
    ImmutableSortedDictionary<string, long> Datagrams
)
{
    /// <summary>Nothing is known.</summary>
    public static PanicReportingStatus None { get; } =
        new(ImmutableDictionary<NodeId, PanicReportingState>.Empty, "", ImmutableSortedDictionary<string, long>.Empty);

    /// <summary>The last state heard from each agent.</summary>
    public ImmutableDictionary<NodeId, PanicReportingState> Agents { get; init; } = [];

    /// <summary>What else the agents' last heartbeats said is wrong. An agent without faults is absent.</summary>
    public ImmutableDictionary<NodeId, AgentFaults> AgentFaults { get; init; } = [];

    /// <summary>When each member's self-test last passed, in ms since 1970 by its own clock; absent: never.</summary>
    public ImmutableDictionary<NodeId, long> SelfTestUnixMs { get; init; } = [];

    /// <summary>The members whose state is that of sysSentry's drivers, not of the kernel module.</summary>
    public ImmutableHashSet<NodeId> OnSentryDrivers { get; init; } = [];

    /// <summary>Each member's ways to report a panic besides the kernel module. A member that has none is absent.</summary>
    public ImmutableDictionary<NodeId, CapturePaths> Paths { get; init; } = [];

    /// <summary>The same for agents.</summary>
    public ImmutableDictionary<NodeId, CapturePaths> AgentPaths { get; init; } = [];

    /// <summary>How one node's panic would be captured.</summary>
    public NodeCapture CaptureOf(NodeId node) =>
        new(Of(node), (node.IsAgent ? AgentPaths : Paths).GetValueOrDefault(node));

    /// <summary>The state of one node.</summary>
    public PanicReportingState Of(NodeId node) => (node.IsAgent ? Agents : Nodes).GetValueOrDefault(node);
}
