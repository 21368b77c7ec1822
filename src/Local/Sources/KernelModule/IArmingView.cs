using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>What the kernel module and the crash-kernel notifier are armed with, at one instant.</summary>
public interface IArmingView
{
    Instant At { get; }

    NodeId Node { get; }

    BootIdentity Boot { get; }

    /// <summary>Valid only for this node and boot.</summary>
    byte[] Key { get; }

    BlockingTimeouts Windows { get; }

    /// <summary>This node's address on each rail.</summary>
    ImmutableArray<HostPort> Listening { get; }

    /// <summary>The nodes to report to, with the addresses at which they take kernel datagrams.</summary>
    IEnumerable<TopologyNode> Peers { get; }

    NodeId? Master { get; }

    /// <summary>Each peer is to get a target, on alternating rails, before any gets two.</summary>
    bool SpreadsTargets { get; }

    bool IsVoter(NodeId peer);

    /// <summary>Why a peer would not ack a datagram on this rail now; null: it would.</summary>
    string? WhyNoWitness(TopologyNode peer, Die rail);

    /// <param name="isStopping">rasd is stopping.</param>
    bool CanAckReboot(bool isStopping);
}
