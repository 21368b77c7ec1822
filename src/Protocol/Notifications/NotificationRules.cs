using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the notification channels and the mutes.</summary>
/// <remarks>Expired mutes stay in the state, because applying an entry must not depend on a clock. The sender compares a mute's end with
/// its own clock (docs/internals/adr/0007).</remarks>
public sealed record NotificationRules
{
    /// <summary>The most mutes that are kept. A further one evicts the mute that ends first, so the master refuses it while that mute is
    /// active.</summary>
    public const int MutesMax = 25_000;

    /// <summary>The most nodes that all mutes together can name. It is enforced like <see cref="MutesMax"/>, and bounds a snapshot's
    /// size.</summary>
    public const int MutedNodesMax = 400_000;

    /// <summary>
    /// The most mutes in logs up to release 0.4.0. Such a log is replayed with this limit, so that the same mutes are evicted.
    /// </summary>
    public const int EarlyMutesMax = 64;

    public static readonly NotificationRules Empty = new();

    /// <summary>The mutes that no operator has ended, including expired ones, by the index of their entry.</summary>
    /// <remarks>Each names only the nodes for which it has not been ended.</remarks>
    public ImmutableSortedDictionary<LogIndex, EntryPayload.Muted> Mutes { get; private init; } =
        ImmutableSortedDictionary<LogIndex, EntryPayload.Muted>.Empty;

    /// <summary>The channels by name, each with the entry after which it is notified of incidents.</summary>
    /// <remarks>A channel's topics are the classes of messages that it takes, such as panics. A bookmark is a topic that selects no
    /// messages and only remembers a position, such as where the channel stopped sending the audit log.</remarks>
    public ImmutableSortedDictionary<string, LogIndex> Channels { get; init; } =
        ImmutableSortedDictionary.Create<string, LogIndex>(StringComparer.Ordinal);

    /// <summary>The entries that a snapshot must keep.</summary>
    public IEnumerable<LogIndex> Retained =>
        Mutes
            .Keys.Concat(Ends.Retained)
            .Concat(Channels.Values)
            .Concat(Topics.Values.Select(static one => one.Entry.Index));

    /// <summary>The names of the channels that have not been removed. A removal leaves a channel with no topics, or only
    /// bookmarks.</summary>
    public IEnumerable<string> ActiveChannels =>
        Channels.Keys.Where(name => TopicsOf(name)?.All(static topic => topic.IsBookmark) != true);

    private ImmutableDictionary<string, (Entry Entry, EquatableArray<ChannelTopic> All)> Topics { get; init; } = [];

    private MuteIndex Index { get; init; } = MuteIndex.Empty;

    private PartialEnds Ends { get; init; } = PartialEnds.Empty;

    /// <summary>The channel's last recorded topics; null if none were recorded.</summary>
    public EquatableArray<ChannelTopic>? TopicsOf(string channel) =>
        Topics.TryGetValue(channel, out var topics) ? topics.All : default(EquatableArray<ChannelTopic>?);

    /// <summary>The entry that recorded <see cref="TopicsOf"/>.</summary>
    public Entry? TopicsEntryOf(string channel) => Topics.TryGetValue(channel, out var topics) ? topics.Entry : null;

    /// <summary>This declaration would change nothing.</summary>
    public bool Holds(EntryPayload.ChannelDeclared declared) =>
        Channels.ContainsKey(declared.Name)
        && (declared.Topics is not { } topics || topics.Equals(TopicsOf(declared.Name)));

    /// <summary>The mutes that end after this time, latest end first.</summary>
    public IEnumerable<(LogIndex Index, EntryPayload.Muted Mute)> Active(long unixMs) =>
        Index.EndingAfter(unixMs).Select(index => (index, Mutes[index]));

    /// <summary>Those of <see cref="Active"/> that cover this node, in no order.</summary>
    public IEnumerable<(LogIndex Index, EntryPayload.Muted Mute)> Covering(NodeId node, long unixMs) =>
        Mutes.IsEmpty
            ? []
            : Index
                .Candidates(node, unixMs)
                .Select(index => (Index: index, Mute: Mutes[index]))
                .Where(one => one.Mute.Includes(node));

    /// <summary>A maintenance window that covers the node ends after this time.</summary>
    public bool IsInMaintenance(NodeId node, long unixMs) =>
        Covering(node, unixMs).Any(static one => one.Mute.IsMaintenance);

    /// <summary>The active mute that covers this incident, if any. Of several, it is the one that ends last, and then the oldest.</summary>
    /// <param name="nowUnixMs">The caller's wall clock.</param>
    public (LogIndex Index, EntryPayload.Muted Mute)? Find(Incident incident, long nowUnixMs)
    {
        var found = Covering(incident.Victim, nowUnixMs).Where(one => one.Mute.Covers(incident)).ToList();
        return found.Count == 0 ? null : found.MaxBy(static one => (one.Mute.UntilUnixMs, -one.Index.Value));
    }

    /// <summary>The entry of the mute that equals this proposal, if any.</summary>
    public LogIndex? IndexOf(EntryPayload.Muted proposal)
    {
        // The lookups return mutes that end strictly after a time, so ask for 1 ms before this one's end.
        var before = proposal.UntilUnixMs - 1;
        return (proposal.Node is { } first ? Covering(first, before) : Active(before))
            .Where(one => one.Mute == proposal)
            .Select(static one => (LogIndex?)one.Index)
            .FirstOrDefault();
    }

    public NotificationRules Apply(Entry entry, int level) =>
        entry.Payload switch
        {
            EntryPayload.Muted muted => With(entry.Index, muted, level),
            EntryPayload.Unmuted { Nodes.Count: 0 } unmuted => Without(unmuted.Mute),
            EntryPayload.Unmuted unmuted => WithoutNodes(entry.Index, unmuted),
            EntryPayload.ChannelDeclared declared when !Holds(declared) => With(entry, declared),
            _ => this,
        };

    /// <summary>The mutes that must be evicted to make room for one more, earliest end first.</summary>
    internal IEnumerable<LogIndex> DroppedFor(EntryPayload.Muted mute, int level)
    {
        var (countMax, nodesMax) =
            level < FeatureLevels.Archive ? (EarlyMutesMax, int.MaxValue) : (MutesMax, MutedNodesMax);

        // A snapshot holds each mute with all its original nodes, plus the entries that ended it for some of them, so those count too.
        var count = Mutes.Count + Ends.Total.Entries + 1;
        var nodes = Index.NodeCount + Ends.Total.Nodes + mute.AllNodes.Count;
        foreach (var index in Index.ByEnd())
        {
            if (count <= countMax && nodes <= nodesMax)
            {
                yield break;
            }

            yield return index;
            var ended = Ends.Of(index);
            count -= 1 + ended.Entries;
            nodes -= Mutes[index].AllNodes.Count + ended.Nodes;
        }
    }

    private NotificationRules With(Entry entry, EntryPayload.ChannelDeclared declared) =>
        this with
        {
            Channels = Channels.ContainsKey(declared.Name) ? Channels : Channels.Add(declared.Name, entry.Index),
            Topics = declared.Topics is { } topics ? Topics.SetItem(declared.Name, (entry, topics)) : Topics,
        };

    private NotificationRules With(LogIndex index, EntryPayload.Muted mute, int level)
    {
        var dropped = DroppedFor(mute, level).ToList();

        // If the new mute ends before the one that it would evict, drop the new one. Only the logs of earlier releases contain this case.
        if (dropped is [var first, ..] && mute.UntilUnixMs < Mutes[first].UntilUnixMs)
        {
            return this;
        }

        var rest = dropped.Aggregate(this, static (rules, one) => rules.Without(one));
        return rest with { Mutes = rest.Mutes.SetItem(index, mute), Index = rest.Index.With(index, mute) };
    }

    private NotificationRules WithoutNodes(LogIndex entry, EntryPayload.Unmuted end)
    {
        if (!Mutes.TryGetValue(end.Mute, out var mute) || mute.Node is null)
        {
            return this;
        }

        var before = mute.AllNodes;
        var left = before.Where(node => !end.Includes(node)).ToArray();
        if (left.Length == 0)
        {
            return Without(end.Mute);
        }

        var rest = mute with { Node = left[0], MoreNodes = [.. left.AsSpan(1)] };
        return this with
        {
            Mutes = Mutes.SetItem(end.Mute, rest),
            Index = Index.Without(end.Mute, mute).With(end.Mute, rest),
            Ends = Ends.With(end.Mute, entry, before.Count - left.Length),
        };
    }

    private NotificationRules Without(LogIndex index) =>
        Mutes.TryGetValue(index, out var mute)
            ? this with
            {
                Mutes = Mutes.Remove(index),
                Index = Index.Without(index, mute),
                Ends = Ends.Without(index),
            }
            : this;
}
