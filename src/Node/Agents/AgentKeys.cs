using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>Derives what an agent gets from the cluster key, which itself stays on the servers.</summary>
internal static class AgentKeys
{
    /// <summary>Signs the heartbeats of one boot of one agent, and the replies.</summary>
    public static byte[] Heartbeat(ImmutableArray<byte> clusterKey, string cluster, NodeId node, BootId boot) =>
        HMACSHA256.HashData(
            clusterKey.AsSpan(),
            Encoding.ASCII.GetBytes(
                FormattableString.Invariant($"clusterras agent heartbeat key 1 {cluster} {node.Value} {boot.Value:x32}")
            )
        );

    /// <summary>Changes when an agent must join again to learn of other servers, other keys or lost history.</summary>
    /// <remarks>All servers must agree on it, and those of release 0.5.0 leave out the history.</remarks>
    public static uint Revision(Topology servers, ClusterState state, ImmutableArray<byte> clusterKey) =>
        BinaryPrimitives.ReadUInt32BigEndian(Convert.FromHexString(servers.Digest.ToString()))
        ^ BootKey.IdOf(clusterKey)
        ^ (state.FeatureLevel < FeatureLevels.HistoryLoss ? 0 : (uint)state.LostHistory.ResumedAt.Value);
}
