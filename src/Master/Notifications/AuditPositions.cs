using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>Decides where a channel continues in the audit log, so that no change of the channels skips an entry.</summary>
/// <remarks>A channel that is removed, or that loses <c>audit</c>, leaves its position in the ledger as a bookmark. It continues there
/// when it comes back. A rename looks like a removal and a new channel, so a new audit channel takes such a position over.</remarks>
public static class AuditPositions
{
    private const string Paused = ChannelTopic.BookmarkPrefix + "audit";

    // Followed by the index of the other channel's declaration, which identifies it in fewer characters than its name.
    private const string TakenOver = ChannelTopic.BookmarkPrefix + "audit-of-";

    // A channel can record 32 topics.
    private const int TakenOverMax = 8;

    /// <summary>The last entry that a channel has been sent or is not owed; null: it takes no audit entries now.</summary>
    public static LogIndex? OfSending(NotificationRules rules, string channel) =>
        Find(rules.TopicsOf(channel) ?? [], ChannelTopics.Audit);

    /// <summary>The position of a channel that stopped while entries were waiting for it; null: none were, or another channel gets them.</summary>
    public static LogIndex? Abandoned(ClusterState state, string channel)
    {
        var rules = state.NotificationRules;
        return
            Find(rules.TopicsOf(channel) ?? [], Paused) is { } position
            && !IsTakenOver(rules, channel)
            && rules.TopicsEntryOf(channel) is { } stopped
            && state.Audit.Entries.Exists(entry =>
                entry.Index.Value > position.Value && entry.Index.Value < stopped.Index.Value
            )
            ? position
            : null;
    }

    /// <summary>The audit topic and the bookmarks of a channel that takes audit entries.</summary>
    /// <param name="before">Its topics so far.</param>
    /// <param name="senders">The channels to which this master sends audit entries.</param>
    /// <param name="now">Where a channel begins if it continues nothing.</param>
    internal static IEnumerable<ChannelTopic> Sending(
        string channel,
        EquatableArray<ChannelTopic> before,
        ClusterState state,
        IEnumerable<string> senders,
        LogIndex now
    )
    {
        var (rules, own) = (state.NotificationRules, PositionIn(before));
        var isRunning = Find(before, ChannelTopics.Audit) is not null;
        var taken = (
            from other in isRunning ? [] : rules.Channels.Keys.Except(senders)
            let position = Of(rules, other)
            where position?.Value >= (own?.Value ?? 0) && !IsTakenOver(rules, other)
            select new ChannelTopic(BookmarkFor(rules, other), position.Value)
        ).ToList();
        var start = own
            ?? new(taken.Select(static one => one.Since.Value).Append(StartOfNew(channel, state, now)).Min());
        return taken
            .UnionBy(TakenOverIn(before), static one => one.Name)
            .Take(TakenOverMax)
            .Append(new(ChannelTopics.Audit, start));
    }

    /// <summary>The bookmarks of a channel that does not take audit entries now, or has been removed.</summary>
    internal static IEnumerable<ChannelTopic> NotSending(EquatableArray<ChannelTopic> before) =>
        PositionIn(before) is { } position ? TakenOverIn(before).Prepend(new(Paused, position)) : [];

    private static long StartOfNew(string channel, ClusterState state, LogIndex now)
    {
        // Another server may have declared it long before a master had it.
        var rules = state.NotificationRules;
        var declared = rules.TopicsOf(channel) is null ? rules.Channels.GetValueOrDefault(channel, now) : now;

        // Its position may be in the lost history, and then it must hear of that loss.
        var loss = state.Audit.Entries.FindLast(static entry => AuditEvent.LossIn(entry) is not null);
        return Math.Min(Math.Min(now.Value, declared.Value), loss?.Previous.Value ?? long.MaxValue);
    }

    private static bool IsTakenOver(NotificationRules rules, string channel) =>
        rules.Channels.Keys.Any(other =>
            Find(rules.TopicsOf(other) ?? [], BookmarkFor(rules, channel)) is { } taken && taken == Of(rules, channel)
        );

    private static string BookmarkFor(NotificationRules rules, string channel) =>
        FormattableString.Invariant($"{TakenOver}{rules.Channels[channel].Value}");

    private static IEnumerable<ChannelTopic> TakenOverIn(EquatableArray<ChannelTopic> topics) =>
        topics.Where(static topic => topic.Name.StartsWith(TakenOver, StringComparison.Ordinal));

    private static LogIndex? Of(NotificationRules rules, string channel) => PositionIn(rules.TopicsOf(channel) ?? []);

    private static LogIndex? PositionIn(EquatableArray<ChannelTopic> topics) =>
        Find(topics, ChannelTopics.Audit) ?? Find(topics, Paused);

    private static LogIndex? Find(EquatableArray<ChannelTopic> topics, string name) =>
        topics.Where(topic => topic.Name == name).Select(static topic => (LogIndex?)topic.Since).FirstOrDefault();
}
