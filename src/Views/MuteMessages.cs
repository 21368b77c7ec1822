using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>The mutes and maintenance windows that are active at one moment, as messages of the API.</summary>
public sealed class MuteMessages(NodeStatus status, long? nowUnixMs = null)
{
    /// <summary>Most mutes in a status.</summary>
    public const int ListedMax = 64;

    private readonly long now = nowUnixMs ?? ClusterTime.UnixMs;

    // Many nodes share a mute, and its host list is costly.
    private readonly Dictionary<LogIndex, V1.Mute> made = [];

    /// <summary>The first <see cref="ListedMax"/>. Those of the whole cluster come first. Long host lists are cut.</summary>
    public IEnumerable<V1.Mute> Listed => InOrder(status.State.NotificationRules.Active(now));

    /// <summary>The number of all.</summary>
    public int Count => status.State.NotificationRules.Active(now).Count();

    public static V1.Mute Of(LogIndex index, EntryPayload.Muted muted, string hosts) =>
        new()
        {
            Id = (ulong)index.Value,
            NodeName = hosts,
            Kinds = { muted.Kinds.Select(static kind => (V1.EventKind)kind) },
            UntilUnixMs = (ulong)muted.UntilUnixMs,
            Maintenance = muted.IsMaintenance,
            Drain = muted.Drains,
            By = muted.Audit.By,
            Why = muted.Audit.Why,
        };

    public static bool CoversEverything(V1.Mute mute) => mute is { NodeName: "", Kinds.Count: 0 };

    /// <summary><c>link, oom of any node</c>, or <c>n03 (maintenance)</c>.</summary>
    public static string Subject(V1.Mute mute)
    {
        var kinds = mute.Kinds.Count == 0 ? "" : $"{string.Join(", ", mute.Kinds.Select(EnumNames.Keyword))} of ";
        var nodes = mute.NodeName.Length == 0 ? "any node" : mute.NodeName;
        return $"{(CoversEverything(mute) ? "all notifications" : kinds + nodes)}{(mute.Drain ? " (maintenance, drained)" : mute.Maintenance ? " (maintenance)" : "")}";
    }

    /// <summary>What one node's mutes amount to: <c>maintenance</c>, <c>all</c>, or the muted kinds; empty: it has none.</summary>
    public static string Summary(IEnumerable<V1.Mute> mutes) =>
        string.Join(
            ',',
            mutes
                .SelectMany(static mute =>
                    mute switch
                    {
                        { Maintenance: true } => ["maintenance"],
                        { Kinds.Count: 0 } => ["all"],
                        _ => mute.Kinds.Select(EnumNames.Keyword),
                    }
                )
                .Distinct()
        );

    public IEnumerable<V1.Mute> Covering(NodeId node) => InOrder(status.State.NotificationRules.Covering(node, now));

    private IEnumerable<V1.Mute> InOrder(IEnumerable<(LogIndex Index, EntryPayload.Muted Mute)> mutes) =>
        mutes
            .OrderBy(static one =>
                (one.Mute.Node is not null, one.Mute.Kinds.Count > 0, -one.Mute.UntilUnixMs, one.Index.Value)
            )
            .Take(ListedMax)
            .Select(one =>
                made[one.Index] = made.GetValueOrDefault(one.Index)
                    ?? Of(one.Index, one.Mute, AuditNodes.Of(one.Mute, status.Of))
            );
}
