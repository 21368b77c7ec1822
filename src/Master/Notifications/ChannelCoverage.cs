using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What a channel takes, and since when. The master records it, so that a widened channel does not get the past.</summary>
public sealed class ChannelCoverage
{
    private readonly Dictionary<string, LogIndex> since;

    /// <param name="now">Topics that the channel did not have before begin after this entry.</param>
    /// <param name="replaced">The channel's coverage before a reload.</param>
    /// <param name="all">This master's channels; null: it has only this one.</param>
    public ChannelCoverage(
        NotificationChannel channel,
        ClusterState state,
        LogIndex now,
        ChannelCoverage? replaced = null,
        IEnumerable<NotificationChannel>? all = null
    )
    {
        var before = replaced?.Topics ?? state.NotificationRules.TopicsOf(channel.Name) ?? Infer(channel.Name, state);
        var starts = before.ToLookup(static topic => topic.Name, static topic => topic.Since);
        var senders = (all ?? [channel]).Where(static one => one.Policy.SendsAudit).Select(static one => one.Name);
        since = ChannelTopics
            .Of(channel)
            .Distinct()
            .Select(name => new ChannelTopic(name, starts[name].FirstOrDefault(now)))
            .Concat(
                channel.Policy.SendsAudit
                    ? AuditPositions.Sending(channel.Name, before, state, senders, now)
                    : AuditPositions.NotSending(before)
            )
            .ToDictionary(static topic => topic.Name, static topic => topic.Since);
    }

    /// <summary>For the ledger.</summary>
    public EquatableArray<ChannelTopic> Topics =>
        [
            .. since
                .OrderBy(static one => one.Key, StringComparer.Ordinal)
                .Select(static one => new ChannelTopic(one.Key, one.Value)),
        ];

    /// <summary>The audit entries up to this one are not owed; null: the channel takes none.</summary>
    internal LogIndex? AuditSent => since.TryGetValue(ChannelTopics.Audit, out var sent) ? sent : null;

    internal void NoteAuditSent(LogIndex index)
    {
        if (AuditSent?.Value < index.Value)
        {
            since[ChannelTopics.Audit] = index;
        }
    }

    /// <summary>A node that is still down is not the past, so a master with a narrower file cannot lose its page.</summary>
    internal bool Covers(Incident incident) =>
        since.TryGetValue(ChannelTopics.Of(incident), out var start)
        && (
            incident is { IsOpen: true, Kind: EventKind.Panic or EventKind.Silent }
            || KindKnownAt(incident).Value > start.Value
        );

    internal bool CoversEnd(Incident incident) =>
        since.TryGetValue(ChannelTopics.End, out var start)
        && (incident.Condition?.Index ?? incident.ClosedAt)?.Value > start.Value;

    internal bool CoversNotes(Incident incident) =>
        incident.Notes is [.., var last]
        && since.TryGetValue(ChannelTopics.Notes, out var start)
        && last.Index.Value > start.Value;

    /// <summary>An escalation is news, however old its incident is.</summary>
    private static LogIndex KindKnownAt(Incident incident) =>
        incident.Reports.Find(report => report.Report.Kind == incident.Kind)?.Index ?? incident.Id.Index;

    /// <summary>Before feature level 9 nothing is recorded. The channel had a topic at least since its first message of it.</summary>
    private static EquatableArray<ChannelTopic> Infer(string channel, ClusterState state)
    {
        var seen =
            from incident in state.Incidents.Values
            from notification in incident.Notifications
            where
                notification.Channel == channel
                && notification.Moment is NotificationMoment.Opened or NotificationMoment.Closed
            select notification.Moment == NotificationMoment.Closed
                ? new ChannelTopic(ChannelTopics.End, notification.Index)
                : new ChannelTopic(ChannelTopics.Of(incident), incident.Id.Index);
        return [.. seen.GroupBy(static one => one.Name, static (_, same) => same.MinBy(static one => one.Since.Value))];
    }
}
