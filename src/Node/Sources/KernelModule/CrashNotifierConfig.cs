using System.Collections.Immutable;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static System.FormattableString;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>The settings of the crash-kernel notifier. The other side is native/crash-notify/settings.c.</summary>
internal static class CrashNotifierConfig
{
    /// <summary>The text does not depend on health or mastership, because a change can cost an initramfs rebuild.</summary>
    public static string Format(NodeStatus status, ImmutableArray<byte> clusterKey, Func<string, IPAddress[]> resolve)
    {
        var topology = status.Map.Topology;
        var self = topology.FindNode(status.Node);
        var window = self is null ? null : topology.TimeoutsOf(self).PanicMs;

        // Voters first: no ack is possible unless most of them are up.
        var peers =
            from peer in topology.Nodes
            where self is not null && peer.Id != status.Node
            orderby status.Voters.Any(voter => voter.Node == peer.Id) descending
            from die in peer.Dies
            from address in resolve(die.Grpc.Host)
                .Where(address => !address.IsIPv6LinkLocal)
                .OrderBy(address => address.ToString(), StringComparer.Ordinal)
                .DistinctBy(address => address.AddressFamily)
            select Invariant($"peer {peer.Id.Value} {address} {die.Grpc.Port} {peer.Name}\n");
        return Invariant(
            $"""
            # Written by rasd. The key is valid only for this node and boot.
            node {status.Node.Value}
            boot {status.Life.Boot.Value:x32}
            counter {status.Life.Tag}
            key {Convert.ToHexStringLower(BootKey.Derive(clusterKey, topology.Cluster, status.Node, status.Life))}
            window_ms {window ?? BlockingTimeouts.MsDefault}
            {string.Concat(peers.Take(ModuleConfig.TargetsMax).Order(StringComparer.Ordinal))}
            """
        );
    }
}
