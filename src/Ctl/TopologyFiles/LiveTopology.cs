using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>The map with which a node runs, asked of it.</summary>
/// <param name="EarlierDigests">Of the versions just before this one, oldest first.</param>
internal sealed record LiveTopology(Topology Topology, ulong Version, string[] EarlierDigests)
{
    public Protocol.FormerNode[] Removed { get; private init; } = [];

    /// <summary>The node may be behind: no master has confirmed that this is the active version.</summary>
    public bool IsUnconfirmed { get; private init; }

    /// <summary>The newest version that had one of <see cref="EarlierDigests"/>.</summary>
    public ulong VersionOf(string digest) =>
        Version - (ulong)(EarlierDigests.Length - Array.LastIndexOf(EarlierDigests, digest));

    /// <summary>The map and its version.</summary>
    /// <exception cref="RefusedException">The node does not say it, or in a form that this version cannot read.</exception>
    public static async Task<LiveTopology> OfAsync(ReachedNode asked, CancellationToken stop)
    {
        var request = new GetTopologyRequest();
        var advice = "check the nodes and their versions: rasctl status";
        var reply = await asked.ReadAsync(asked.Cluster.GetTopologyAsync, request, advice, stop);
        var options = new TopologyReadOptions { NodeCountMax = Limits.NodeCountMax };
        return TopologyFile.Read(Encoding.UTF8.GetBytes(reply.Text), asked.Name, options) switch
        {
            TopologyReading.Accepted accepted => new(accepted.Topology, reply.MapVersion, [.. reply.EarlierDigests])
            {
                Removed =
                [
                    .. reply.RemovedMembers.Select(one => new Protocol.FormerNode(new((int)one.Node), one.Name)),
                ],
                IsUnconfirmed = reply.Unconfirmed,
            },
            TopologyReading.Refused refused => throw RefusedException.No(
                $"{asked.Title} has a topology that this rasctl cannot read: {refused.Problems[0]}\n  use a rasctl of the same version"
            ),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }
}
