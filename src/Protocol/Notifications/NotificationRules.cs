using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>To which channels notices go, and what operators want none of, as the log has it.</summary>
/// <remarks>No clock decides here when a mute is over: whoever is about to send reads it (docs/internals/adr/0007).</remarks>
public sealed record NotificationRules
{
    /// <summary>Mutes that are kept. One more drops the one that ends first, so the master refuses it while that one is active.</summary>
    public const int MutesMax = 25_000;

    /// <summary>Likewise for the nodes that they name, which bounds a snapshot.</summary>
    public const int MutedNodesMax = 400_000;

    /// <summary>The limit in logs up to release 0.4.0, which are replayed with it.</summary>
    public const int EarlyMutesMax = 64;

    /// <summary>Of an empty log.</summary>
    public static readonly NotificationRules Empty = new();

    /// <summary>The mutes that nobody has taken back, by their entries; also those whose end has passed.</summary>
    /// <remarks>Each names only the nodes for which it has not been ended.</remarks>
    public ImmutableSortedDictionary<LogIndex, EntryPayload.Muted> Mutes { get; private init; } =
        ImmutableSortedDictionary<LogIndex, EntryPayload.Muted>.Empty;

    /// <summary>The channels, by name, each with the entry from which on it is told of incidents.</summary>
    public ImmutableSortedDictionary<string, LogIndex> Channels { get; init; } =
        ImmutableSortedDictionary.Create<string, LogIndex>(StringComparer.Ordinal);

    /// <summary>The entries that a snapshot must keep.</summary>
    public IEnumerable<LogIndex> Retained =>
        Mutes
            .Keys.Concat(Ends.Retained)
            .Concat(Channels.Values)
            .Concat(Topics.Values.Select(static one => one.Entry.Index));

    /// <summary>The names of the channels that have not been removed.</summary>
    public IEnumerable<string> ActiveChannels =>
        Channels.Keys.Where(name => TopicsOf(name)?.All(static topic => topic.IsBookmark) != true);

    private ImmutableDictionary<string, (Entry Entry, EquatableArray<ChannelTopic> All)> Topics { get; init; } = [];

    private MuteIndex Index { get; init; } = MuteIndex.Empty;

    private PartialEnds Ends { get; init; } = PartialEnds.Empty;

    /// <summary>What a master has last recorded for this channel; null: nothing.</summary>
    public EquatableArray<ChannelTopic>? TopicsOf(string channel) =>
        Topics.TryGetValue(channel, out var topics) ? topics.All : default(EquatableArray<ChannelTopic>?);

    /// <summary>The entry that recorded <see cref="TopicsOf"/>.</summary>
    public Entry? TopicsEntryOf(string channel) => Topics.TryGetValue(channel, out var topics) ? topics.Entry : null;

    /// <summary>This declaration would change nothing.</summary>
    public bool Holds(EntryPayload.ChannelDeclared declared) =>
        Channels.ContainsKey(declared.Name)
        && (declared.Topics is not { } topics || topics.Equals(TopicsOf(declared.Name)));

    /// <summary>The mutes that end after this time, the one that ends last at the front.</summary>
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

    /// <summary>The mute that this incident falls under, of those that end last; null: none.</summary>
    /// <param name="nowUnixMs">By the wall clock of who asks.</param>
    public (LogIndex Index, EntryPayload.Muted Mute)? Find(Incident incident, long nowUnixMs)
    {
        var found = Covering(incident.Victim, nowUnixMs).Where(one => one.Mute.Covers(incident)).ToList();
        return found.Count == 0 ? null : found.MaxBy(static one => (one.Mute.UntilUnixMs, -one.Index.Value));
    }

    /// <summary>The entry of this very mute; null: not there.</summary>
    public LogIndex? IndexOf(EntryPayload.Muted proposal)
    {
        var before = proposal.UntilUnixMs - 1;
        return (proposal.Node is { } first ? Covering(first, before) : Active(before))
            .Where(one => one.Mute == proposal)
            .Select(static one => (LogIndex?)one.Index)
            .FirstOrDefault();
    }

    /// <summary>The record after one more entry.</summary>
    public NotificationRules Apply(Entry entry, int level) =>
        entry.Payload switch
        {
            EntryPayload.Muted muted => With(entry.Index, muted, level),
            EntryPayload.Unmuted { Nodes.Count: 0 } unmuted => Without(unmuted.Mute),
            EntryPayload.Unmuted unmuted => WithoutNodes(entry.Index, unmuted),
            EntryPayload.ChannelDeclared declared when !Holds(declared) => With(entry, declared),
            _ => this,
        };

    /// <summary>The mutes that must go to make room for one more, the one that ends first at the front.</summary>
    internal IEnumerable<LogIndex> DroppedFor(EntryPayload.Muted mute, int level)
    {
        var (countMax, nodesMax) =
            level < FeatureLevels.Archive ? (EarlyMutesMax, int.MaxValue) : (MutesMax, MutedNodesMax);

        // The limits bound a snapshot, which has each mute as it began, and its partial ends.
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

        // Only in the logs of earlier releases does the new mute end before one that must go.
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
