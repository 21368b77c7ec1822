using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What is to be done about one notification now.</summary>
public abstract record NotificationStep
{
    private NotificationStep() { }

    /// <summary>There is nothing to do.</summary>
    public sealed record Over : NotificationStep;

    /// <summary>The notification is not due yet.</summary>
    /// <param name="For">When to check again; null waits for a change.</param>
    public sealed record Wait(TimeSpan? For) : NotificationStep;

    /// <summary>Send nothing, but record the reason in the ledger.</summary>
    public sealed record Record(NotificationStage Stage, string Detail) : NotificationStep;

    /// <summary>Send the notification with this attempt number.</summary>
    public sealed record Send(int Attempt) : NotificationStep
    {
        /// <summary>How long to wait, from when it first became due, for evidence that is on its way.</summary>
        public TimeSpan Hold { get; init; }

        /// <summary>A known issue lowers its severity.</summary>
        public bool IsLowered { get; init; }

        /// <summary>Its known issue was marked as fixed.</summary>
        public bool IsRegression { get; init; }
    }
}

/// <summary>Decides each notification's next step from the replicated state and two given times.</summary>
/// <param name="status">The status of the ready master.</param>
/// <param name="nowUnixMs">Wall-clock time, by which mutes expire.</param>
/// <param name="masterFor">How long this node has been the ready master.</param>
public sealed class NotificationPlan(NodeStatus status, long nowUnixMs, TimeSpan masterFor)
{
    /// <summary>
    /// A link change waits this long in case its node has failed, whose incident then inhibits it. This is longer than it takes to detect a
    /// failure without a report.
    /// </summary>
    public static readonly TimeSpan LinkWaits = TimeSpan.FromSeconds(3);

    /// <summary>The order in which the notifications of one incident are sent.</summary>
    public static readonly ImmutableArray<NotificationMoment> Moments =
    [
        NotificationMoment.Opened,
        NotificationMoment.Escalated,
        NotificationMoment.Overdue,
        NotificationMoment.Closed,
        NotificationMoment.Diagnosed,
        NotificationMoment.Annotated,
        NotificationMoment.Reminder,
    ];

    // The module sends its log right behind the report.
    private static readonly TimeSpan ModuleLogWait = TimeSpan.FromSeconds(1);

    // Long enough for netconsole and serial consoles, and shorter than the 30 s after which Prometheus pages.
    private static readonly TimeSpan SignatureWait = TimeSpan.FromSeconds(10);

    // A regression pages in any case, so its name is worth only a short delay.
    private static readonly TimeSpan RegressionWait = TimeSpan.FromSeconds(3);

    // There is only one update, and a collector attaches a dump and its log one after the other.
    private static readonly TimeSpan EvidenceWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DumpWait = TimeSpan.FromSeconds(30);

    private static readonly NotificationStep Over = new NotificationStep.Over();
    private static readonly NotificationStep UntilChanged = new NotificationStep.Wait(null);

    private readonly QuietOutages outages = new(status, nowUnixMs);

    /// <summary>A scheduler controller lists the jobs of a failed node, which is worth a short wait too.</summary>
    public bool AwaitsCasualties { get; init; }

    /// <summary>What each channel takes, by its name.</summary>
    public required IReadOnlyDictionary<string, ChannelCoverage> Coverage { get; init; }

    /// <summary>The next step of one notification.</summary>
    /// <remarks>An update is <see cref="NotificationStep.Over"/> while it is not due: ask again after a report or an attachment.</remarks>
    /// <param name="age">The time since this node first saw the incident.</param>
    public NotificationStep Of(Incident incident, NotificationChannel channel, NotificationMoment moment, TimeSpan age)
    {
        var step = Next(incident, channel, moment, age);
        return step is NotificationStep.Send send
            ? send with
            {
                IsLowered = outages.Lowers(incident, channel, moment),
                IsRegression = Issues.IsRegression(incident),
            }
            : step;
    }

    private KnownIssues Issues => status.State.KnownIssues;

    private NotificationStep Next(
        Incident incident,
        NotificationChannel channel,
        NotificationMoment moment,
        TimeSpan age
    )
    {
        var last = incident.FindNotification(channel.Name, moment);
        if (last is { IsFinal: false })
        {
            return AfterStart(last, channel);
        }

        if (last is not null && moment < NotificationMoment.Annotated)
        {
            return Over;
        }

        var step = moment switch
        {
            NotificationMoment.Opened when OutagePaging.IsByHand(incident) => Over,
            NotificationMoment.Reminder => outages.OfReminder(incident, channel),

            // An open incident may still escalate to a kind that the channel covers, such as from silent to panic.
            NotificationMoment.Opened when !Coverage[channel.Name].Covers(incident) => incident.IsOpen
                ? UntilChanged
                : Over,
            NotificationMoment.Opened => Muted(incident)
                ?? Withheld(incident, channel)
                ?? outages.Withheld(incident, channel)
                ?? OfBeginning(incident, channel, age),
            NotificationMoment.Annotated => OfNotes(incident, channel),
            NotificationMoment.Closed => OfEnd(incident, channel),
            NotificationMoment.Escalated when outages.OfAbandoned(incident, channel) is { } page => Muted(incident)
                ?? page,
            NotificationMoment.Escalated => OfEscalation(incident, channel),
            NotificationMoment.Overdue => OfOverdue(incident, channel),
            _ => OfDiagnosis(incident, channel),
        };

        // One at a time, so that they arrive in order.
        return
            step is NotificationStep.Send
            && Moments.Any(other => incident.FindNotification(channel.Name, other) is { IsFinal: false })
            ? UntilChanged
            : step;
    }

    private NotificationStep? Muted(Incident incident) =>
        outages.IsCrashInMaintenance(incident) ? null : MutedInAnyCase(incident);

    private NotificationStep? MutedInAnyCase(Incident incident) =>
        status.State.NotificationRules.Find(incident, nowUnixMs) is not { } mute ? null
        // An ongoing incident may outlast the mute, and must be notified then.
        : incident.IsOngoing ? new NotificationStep.Wait(TimeSpan.FromMilliseconds(mute.Mute.UntilUnixMs - nowUnixMs))
        : new NotificationStep.Record(NotificationStage.Muted, $"mute {mute.Index}, by {mute.Mute.Audit.By}");

    /// <summary>While the incident lasts, its issue may still be changed or removed.</summary>
    private NotificationStep? Withheld(Incident incident, NotificationChannel channel)
    {
        if (!QuietIssues.Withholds(Issues, incident, channel))
        {
            return null;
        }

        var signature = Issues.Of(incident)!.Details.Signature;
        return incident.IsOngoing
            ? UntilChanged
            : new NotificationStep.Record(NotificationStage.Muted, $"known issue {signature}");
    }

    /// <summary>Only to a channel that has had a message about the incident. A mute does not apply to what people write.</summary>
    private NotificationStep OfNotes(Incident incident, NotificationChannel channel)
    {
        if (!Coverage[channel.Name].CoversNotes(incident))
        {
            return Over;
        }

        var covered = incident
            .Notifications.Where(notification => notification.Channel == channel.Name)
            .Where(static notification =>
                notification.Stage == NotificationStage.Sent || notification.Moment == NotificationMoment.Annotated
            )
            .Max(static notification => (int?)notification.NoteCount);
        return covered < incident.Notes.Count ? new NotificationStep.Send(1) : Over;
    }

    private NotificationStep.Send WithModuleLog(Incident incident, NotificationChannel channel) =>
        new(1)
        {
            Hold =
                channel.Policy.SendsUpdates
                && incident is { Kind: EventKind.Panic, IsOpen: true }
                && incident.Reports.Exists(static report => report.Report.Id.Origin == ReportOrigin.KernelModule)
                && (
                    !incident.Attachments.Any(static record => record.Attachment.Type == AttachmentTypes.StackTrace)
                    || (
                        AwaitsCasualties
                        && !incident.Attachments.Any(static record =>
                            record.Attachment.Name == ActionNames.SchedulerMark
                        )
                    )
                )
                    ? ModuleLogWait
                    : TimeSpan.Zero,
        };

    private NotificationStep OfEscalation(Incident incident, NotificationChannel channel) =>
        incident.Kind == EventKind.Panic
        && Coverage[channel.Name].Covers(incident)
        && !channel.IsAlertmanager
        && SentContent.Of(incident, channel.Name, NotificationMoment.Opened) is { Kind: < EventKind.Panic }
            ? Muted(incident) ?? WithModuleLog(incident, channel)
            : Over;

    private NotificationStep OfOverdue(Incident incident, NotificationChannel channel)
    {
        if (incident is not { IsOpen: true, IsDrill: false })
        {
            return Over;
        }

        var isReboot =
            incident.Kind == EventKind.KernelReboot
            && channel.Kinds.Contains(EventKind.Silent)
            && !Shutdowns.StaysDown(incident);
        var isQuietCrash =
            incident.Kind is EventKind.Panic or EventKind.Silent
            && Coverage[channel.Name].Covers(incident)
            && QuietIssues.OwesPage(Issues, incident, channel);
        if (!isReboot && !isQuietCrash)
        {
            return Over;
        }

        var left = channel.Policy.RebootTimeout - (status.At - incident.OccurredAt);
        return left > TimeSpan.Zero ? new NotificationStep.Wait(left)
            : HealthOf(incident.Victim) is null or NodeHealth.Up or NodeHealth.Degraded ? UntilChanged
            : outages.IsUpdate(incident) ? UntilChanged
            : MutedInAnyCase(incident) ?? new NotificationStep.Send(1);
    }

    private NotificationStep OfDiagnosis(Incident incident, NotificationChannel channel)
    {
        if (
            !channel.Policy.SendsUpdates
            || incident.Attachments.Count == 0
            || (SentContent.StillAwaited(incident, channel.Name) & SentContent.FindingsOf(incident)) == Findings.None
        )
        {
            return Over;
        }

        var isDumping = CrashDetails.DumpOf(incident)?.State == AttachmentStates.Incomplete;
        return Muted(incident) ?? new NotificationStep.Send(1) { Hold = isDumping ? DumpWait : EvidenceWait };
    }

    private NotificationStep OfBeginning(Incident incident, NotificationChannel channel, TimeSpan age)
    {
        // Only the kernel's text tells a kdump test from a real panic.
        if (outages.IsCrashInMaintenance(incident) && Diagnosis.Of(incident).Cause.Length == 0)
        {
            return new NotificationStep.Send(1) { Hold = SignatureWait };
        }

        if (
            (Issues.HasQuiet || Issues.HasFixed)
            && incident is { Kind: EventKind.Panic or EventKind.Silent, IsDrill: false }
            && Diagnosis.Of(incident).Signature.Length == 0
        )
        {
            return new NotificationStep.Send(1) { Hold = Issues.HasQuiet ? SignatureWait : RegressionWait };
        }

        if (incident.Kind != EventKind.LinkChange)
        {
            return WithModuleLog(incident, channel);
        }

        return status.State.OpenFatal(incident.Victim) is { } graver
                ? new NotificationStep.Record(NotificationStage.Inhibited, $"incident {graver.Id} of the same node")
            : age < LinkWaits ? new NotificationStep.Wait(LinkWaits - age)
            : new NotificationStep.Send(1);
    }

    private NotificationStep OfEnd(Incident incident, NotificationChannel channel)
    {
        // An event that was closed at once has no end to notify. The exception is a power-off that a handler vetoed.
        var hasEnd =
            incident.Kind == EventKind.Condition
                ? channel.Kinds.Contains(EventKind.Condition)
                : incident.Closed != CloseReason.Noted || incident.Kind == EventKind.PowerOff;
        if (!channel.TellsEnd || !hasEnd)
        {
            return Over;
        }

        if (incident.IsOngoing)
        {
            return UntilChanged;
        }

        // Resolving an old alert pages nobody, and leaving it would let it fire for days.
        if (!channel.IsAlertmanager && !Coverage[channel.Name].CoversEnd(incident))
        {
            return Over;
        }

        // Notify the end only if the channel got an earlier message. For Alertmanager a failed one counts, because a resend may have
        // delivered it.
        return incident.Notifications.Any(notification =>
            notification.Channel == channel.Name
            && notification.Moment != NotificationMoment.Reminder
            && (
                notification.Stage == NotificationStage.Sent
                || (notification.Stage == NotificationStage.Failed && channel.IsAlertmanager)
            )
        )
            ? new NotificationStep.Send(1)
            : Over;
    }

    /// <summary>
    /// Handles an attempt that an earlier master or process started. Waits while that attempt may still be running, and then retries.
    /// </summary>
    private NotificationStep AfterStart(NotificationRecord started, NotificationChannel channel)
    {
        var patience = channel.Delivery.Patience + TimeSpan.FromSeconds(1);
        return masterFor < patience && !IsGone(started.By)
            ? new NotificationStep.Wait(patience - masterFor)
            : new NotificationStep.Send(started.Attempt + 1);
    }

    private bool IsGone(NodeId node) =>
        node == status.Node
        || status.State.OpenFatal(node) is not null
        || HealthOf(node) is null or NodeHealth.Unheard or NodeHealth.AgentDown or NodeHealth.Unknown;

    /// <summary>Null: it is not monitored.</summary>
    private NodeHealth? HealthOf(NodeId node) => status.Nodes.FindNode(node) is null ? null : status.HealthOf(node);
}
