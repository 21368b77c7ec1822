using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What outages and maintenance do to messages, at one moment: one outage makes one page. Not thread-safe.</summary>
internal sealed class QuietOutages(NodeStatus status, long nowUnixMs)
{
    private static readonly NotificationStep UntilOwnerLeaves = new NotificationStep.Wait(TimeSpan.FromMinutes(1));

    private readonly OutagePaging paging = new(status);

    public Outage? OutageOf(Incident incident) => paging.OutageOf(incident);

    /// <inheritdoc cref="OutagePaging.IsUpdate"/>
    public bool IsUpdate(Incident incident) => paging.IsUpdate(incident) && !IsCrashInMaintenance(incident);

    /// <summary>Maintenance excuses reboots, resets and kdump tests, but not a real panic. A mute still covers that.</summary>
    public bool IsCrashInMaintenance(Incident incident) =>
        status
            .State.NotificationRules.Covering(incident.Victim, nowUnixMs)
            .Where(one => one.Mute.Covers(incident))
            .ToList()
            is [_, ..] mutes
        && mutes.TrueForAll(static one => one.Mute.IsMaintenance)
        && incident.IsFailure(inMaintenance: true);

    /// <summary>The message is at most a warning. The severity identifies an alert, so Alertmanager keeps the first.</summary>
    public bool Lowers(Incident incident, NotificationChannel channel, NotificationMoment moment) =>
        QuietIssues.Lowers(status.State.KnownIssues, incident, channel, moment)
        || (moment == NotificationMoment.Annotated && OutageOf(incident) is { Owner.Length: > 0 })
        || (
            moment != NotificationMoment.Overdue
            && !(
                channel.IsAlertmanager && incident.FindNotification(channel.Name, NotificationMoment.Opened) is not null
            )
            && (paging.IsUpdate(incident) || IsCrashInMaintenance(incident))
        );

    /// <summary>Null: the incident's first message is sent.</summary>
    public NotificationStep? Withheld(Incident incident, NotificationChannel channel)
    {
        var takesWarnings = channel.Policy.MinSeverity < ConditionSeverity.Critical;
        var reason = IsCrashInMaintenance(incident)
            ? takesWarnings
                ? null
                : "maintenance"
            : IsUpdate(incident) && !(takesWarnings && channel.Policy.SendsUpdates && !channel.IsAlertmanager)
                ? $"outage {OutageOf(incident)!.Id} has an owner"
                : null;

        // While the incident lasts, its owner may give it up.
        return reason is null ? null
            : incident.IsOngoing ? UntilOwnerLeaves
            : new NotificationStep.Record(NotificationStage.Inhibited, reason);
    }

    /// <summary>A critical condition that was sent as an update pages once its outage has no owner. Null: it was not sent so.</summary>
    public NotificationStep? OfAbandoned(Incident incident, NotificationChannel channel)
    {
        var issues = status.State.KnownIssues;
        var isOwed =
            incident.Condition is { IsActive: true, Condition.Severity: ConditionSeverity.Critical }
            && !channel.IsAlertmanager
            && issues.PagingOf(incident) == IssuePaging.Normal
            && QuietIssues.OwesPage(issues, incident, channel)
            && OutageOf(incident)?.Id != incident.Id;
        return !isOwed ? null
            : paging.IsUpdate(incident) ? UntilOwnerLeaves
            : new NotificationStep.Send(1);
    }

    /// <summary>One reminder for each due date that passes while the outage lasts.</summary>
    public NotificationStep OfReminder(Incident incident, NotificationChannel channel)
    {
        if (
            !incident.Notes.Any(static note => note.Kind == NoteKind.Due)
            || !channel.Kinds.Overlaps([EventKind.Panic, EventKind.Silent, EventKind.Condition])
            || OutageOf(incident) is not { End: null, DueNote: { } set, DueUnixMs: { } due }
            || !incident
                .Notes.Skip(incident.FindNotification(channel.Name, NotificationMoment.Reminder)?.NoteCount ?? 0)
                .Contains(set)
        )
        {
            return new NotificationStep.Over();
        }

        return due > nowUnixMs
            ? new NotificationStep.Wait(TimeSpan.FromMilliseconds(due - nowUnixMs))
            : new NotificationStep.Send(1);
    }
}
