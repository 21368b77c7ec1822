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
    private readonly List<KeyValuePair<LogIndex, EntryPayload.Muted>> running =
    [
        .. status
            .Book.NoticeRules.Mutes.Where(mute => mute.Value.IsMaintenance && mute.Value.UntilUnixMs > nowUnixMs)
            .OrderByDescending(static mute => mute.Value.UntilUnixMs),
    ];

    private readonly Views.MuteMessages mutes = new(status, nowUnixMs);

    /// <summary>What the node's other mutes suppress: "all", or some kinds; empty: it has none.</summary>
    public string MutedOf(NodeId node) =>
        Views.MuteMessages.Summary(mutes.Covering(node).Where(static mute => !mute.Maintenance));

    /// <summary>The one that ends last; null: none.</summary>
    public MaintenanceView? Of(NodeId node) =>
        running.Find(one => one.Value.Includes(node)) is (var index, { } mute)
            ? new(index.Value, ActNodes.Of(mute, status.Of), mute.UntilUnixMs, mute.Warrant.By, mute.Warrant.Why)
            : null;
}
