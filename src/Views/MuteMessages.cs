using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>The mutes and maintenance windows that are active at one moment, as messages of the API.</summary>
public sealed class MuteMessages(NodeStatus status, long? nowUnixMs = null)
{
    private readonly List<(EntryPayload.Muted Entry, V1.Mute Message)> active =
    [
        .. from mute in status.Book.NoticeRules.Mutes
        where mute.Value.UntilUnixMs > (nowUnixMs ?? DateTimeOffset.UtcNow.ToUnixTimeMilliseconds())
        orderby mute.Value.Node is not null, mute.Value.Kinds.Count > 0, mute.Value.UntilUnixMs descending
        select (mute.Value, Of(mute.Key, mute.Value, ActNodes.Of(mute.Value, status.Of))),
    ];

    /// <summary>Those of the whole cluster come first. Long host lists are cut.</summary>
    public IEnumerable<V1.Mute> All => active.Select(static mute => mute.Message);

    public static V1.Mute Of(LogIndex index, EntryPayload.Muted muted, string hosts) =>
        new()
        {
            Id = (ulong)index.Value,
            NodeName = hosts,
            Kinds = { muted.Kinds.Select(static kind => (V1.EventKind)kind) },
            UntilUnixMs = (ulong)muted.UntilUnixMs,
            Maintenance = muted.IsMaintenance,
            By = muted.Warrant.By,
            Why = muted.Warrant.Why,
        };

    public static bool CoversEverything(V1.Mute mute) => mute is { NodeName: "", Kinds.Count: 0 };

    /// <summary><c>link, oom of any node</c>, or <c>n03 (maintenance)</c>.</summary>
    public static string Subject(V1.Mute mute)
    {
        var kinds = mute.Kinds.Count == 0 ? "" : $"{string.Join(", ", mute.Kinds.Select(EnumNames.Keyword))} of ";
        var nodes = mute.NodeName.Length == 0 ? "any node" : mute.NodeName;
        return $"{(CoversEverything(mute) ? "all notifications" : kinds + nodes)}{(mute.Maintenance ? " (maintenance)" : "")}";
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

    public IEnumerable<V1.Mute> Covering(NodeId node) =>
        active.Where(mute => mute.Entry.Includes(node)).Select(static mute => mute.Message);
}
