using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Reloading;

/// <summary>Each node's latest report of its configuration. Every server has its own, so a new master need not ask again. Thread-safe.</summary>
internal sealed class ConfigurationBoard(TimeProvider time)
{
    // Comparing a large site takes milliseconds, and health asks every second.
    private const int ComparedEachTimeMax = 200;
    private static readonly TimeSpan CompareEvery = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<NodeId, (V1.NodeConfiguration Report, long At)> reports = [];
    private (List<HealthProblem> Problems, long At)? compared;

    public static BootId BootOf(V1.NodeConfiguration report) => new(new UInt128(report.BootHigh, report.BootLow));

    /// <param name="report">Its digests are keyed.</param>
    public void Take(NodeId node, V1.NodeConfiguration report)
    {
        var kept = report.Clone();
        foreach (var check in kept.Checks)
        {
            check.Reason = "";
        }

        reports[node] = (kept, time.GetTimestamp());
    }

    public void Forget(NodeId node) => reports.TryRemove(node, out _);

    /// <summary>0: there is no report.</summary>
    public uint RevisionOf(NodeId node) => reports.GetValueOrDefault(node).Report?.Revision ?? 0;

    public bool Has(NodeId node, BootId boot) => reports.TryGetValue(node, out var one) && BootOf(one.Report) == boot;

    /// <summary>The report of this boot, with its age; null: there is none.</summary>
    /// <remarks>A node reports again when a check first runs, and when it stops holding a release.</remarks>
    public V1.NodeConfiguration? Find(NodeId node, BootId boot) =>
        reports.TryGetValue(node, out var one) && BootOf(one.Report) == boot
            ? new(one.Report) { AgeMs = (ulong)time.GetElapsedTime(one.At).TotalMilliseconds }
            : null;

    /// <summary>A <see cref="ProblemSource"/>. Only running nodes count.</summary>
    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        if (reports.Count > ComparedEachTimeMax && compared is { } last && time.GetElapsedTime(last.At) < CompareEvery)
        {
            return last.Problems;
        }

        List<ConfiguredNode> nodes = [];
        foreach (var (node, (report, _)) in reports)
        {
            if (
                node.IsAgent
                    ? !status.State.Agents.Active.ContainsKey(node)
                    : status.TopologyStatus.Topology.FindNode(node) is null
            )
            {
                Forget(node);
            }
            else if (IsCurrent(status, node, report))
            {
                nodes.Add(new(status.Nodes.NameOf(node), CanBeMaster(status, node), report));
            }
        }

        compared = ([.. ConfigurationViewBuilder.Problems(nodes)], time.GetTimestamp());
        return compared.Value.Problems;
    }

    /// <summary>Another running server that can be master has this channel, or has not reported its channels yet.</summary>
    public bool MayPeerHaveChannel(NodeStatus status, string channel) =>
        status
            .Reachable()
            .Where(peer => peer.Id != status.Node && CanBeMaster(status, peer.Id))
            .Any(peer => reports.GetValueOrDefault(peer.Id).Report?.Channels.ContainsKey(channel) ?? true);

    private static bool CanBeMaster(NodeStatus status, NodeId node) =>
        !node.IsAgent && (status.Store is not null || status.Voters.Any(one => one.Node == node));

    private static bool IsCurrent(NodeStatus status, NodeId node, V1.NodeConfiguration report) =>
        node == status.Node
        || (
            status.HealthOf(node) is NodeHealth.Up or NodeHealth.Degraded
            && status.State.NodeBoots.GetValueOrDefault(node)?.Current.Id == BootOf(report)
        );
}
