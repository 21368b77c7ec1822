using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>A maintenance that has not ended.</summary>
/// <param name="Id">That of its mute.</param>
/// <param name="Hosts">All nodes that it covers, as a host list that may be cut; empty: every node.</param>
public sealed record MaintenanceView(long Id, string Hosts, long UntilUnixMs, string By, string Why);

/// <summary>Finds the nodes that are in maintenance at one moment.</summary>
public sealed class MaintenanceWindows(NodeStatus status, long nowUnixMs)
{
    private readonly Views.MuteMessages mutes = new(status, nowUnixMs);

    /// <summary>What the node's other mutes suppress: "all", or some kinds; empty: it has none.</summary>
    public string MutedOf(NodeId node) =>
        Views.MuteMessages.Summary(mutes.Covering(node).Where(static mute => !mute.Maintenance));

    /// <summary>The one that ends last; null: none.</summary>
    public MaintenanceView? Of(NodeId node) =>
        status
            .Book.NoticeRules.Covering(node, nowUnixMs)
            .Where(static one => one.Mute.IsMaintenance)
            .OrderByDescending(static one => one.Mute.UntilUnixMs)
            .Select(one => new MaintenanceView(
                one.Index.Value,
                ActNodes.Of(one.Mute, status.Of),
                one.Mute.UntilUnixMs,
                one.Mute.Warrant.By,
                one.Mute.Warrant.Why
            ))
            .FirstOrDefault();
}
