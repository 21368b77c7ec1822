using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Mutes by their end and by node, so that a lookup costs the same however many have expired or cover other nodes. Immutable.</summary>
internal sealed record MuteIndex
{
    // A mute with more nodes, or for the whole cluster, goes into Wide, which every lookup searches. Indexing each of its nodes would
    // stall the core.
    private const int IndexedNodesMax = 256;

    public static readonly MuteIndex Empty = new();

    /// <summary>The number of nodes that the mutes name, with repeats.</summary>
    public int NodeCount { get; private init; }

    private ImmutableSortedSet<Key> All { get; init; } = [];

    private ImmutableSortedSet<Key> Wide { get; init; } = [];

    private ImmutableDictionary<NodeId, ImmutableSortedSet<Key>> ByNode { get; init; } =
        ImmutableDictionary<NodeId, ImmutableSortedSet<Key>>.Empty;

    /// <summary>All mutes, earliest end first.</summary>
    public IEnumerable<LogIndex> ByEnd() => All.Reverse().Select(static key => key.Index);

    /// <summary>The mutes that end after this time, latest end first.</summary>
    public IEnumerable<LogIndex> EndingAfter(long unixMs) => EndingAfter(All, unixMs);

    /// <summary>The mutes that end after this time and may cover the node, in no order. The caller must check each one.</summary>
    public IEnumerable<LogIndex> Candidates(NodeId node, long unixMs) =>
        EndingAfter(Wide, unixMs).Concat(ByNode.TryGetValue(node, out var own) ? EndingAfter(own, unixMs) : []);

    public MuteIndex With(LogIndex index, EntryPayload.Muted mute) => Changed(index, mute, isPresent: true);

    public MuteIndex Without(LogIndex index, EntryPayload.Muted mute) => Changed(index, mute, isPresent: false);

    private static IEnumerable<LogIndex> EndingAfter(ImmutableSortedSet<Key> keys, long unixMs) =>
        keys.IsEmpty ? [] : keys.TakeWhile(key => key.UntilUnixMs > unixMs).Select(static key => key.Index);

    private MuteIndex Changed(LogIndex index, EntryPayload.Muted mute, bool isPresent)
    {
        var (key, nodes) = (new Key(mute.UntilUnixMs, index), mute.AllNodes);
        var next = this with { All = Set(All), NodeCount = NodeCount + (isPresent ? nodes.Count : -nodes.Count) };
        if (nodes.Count is 0 or > IndexedNodesMax)
        {
            return next with { Wide = Set(Wide) };
        }

        var byNode = ByNode;
        foreach (var node in nodes)
        {
            var own = Set(byNode.GetValueOrDefault(node) ?? []);
            byNode = own.IsEmpty ? byNode.Remove(node) : byNode.SetItem(node, own);
        }

        return next with
        {
            ByNode = byNode,
        };

        ImmutableSortedSet<Key> Set(ImmutableSortedSet<Key> keys) => isPresent ? keys.Add(key) : keys.Remove(key);
    }

    /// <summary>Sorts the latest end first, and of equal ends the newest entry.</summary>
    private readonly record struct Key(long UntilUnixMs, LogIndex Index) : IComparable<Key>
    {
        public int CompareTo(Key other) => (other.UntilUnixMs, other.Index.Value).CompareTo((UntilUnixMs, Index.Value));
    }
}
