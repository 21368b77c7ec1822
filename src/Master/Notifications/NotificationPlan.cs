using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What is to be done about one notification now.</summary>
public abstract record NotificationStep
{
    private NotificationStep() { }

    /// <summary>Nothing, and nothing later.</summary>
    public sealed record Over : NotificationStep;

    /// <summary>Nothing yet.</summary>
    /// <param name="For">Then look again; null: when something has changed.</param>
    public sealed record Wait(TimeSpan? For) : NotificationStep;

    /// <summary>Tell nobody, and say so in the ledger.</summary>
    public sealed record Record(NoticeStage Stage, string Detail) : NotificationStep;

    /// <summary>Tell, as this attempt.</summary>
    public sealed record Send(int Attempt) : NotificationStep
    {
        /// <summary>How long to wait, from when it first became due, for evidence that is on its way.</summary>
        public TimeSpan Hold { get; init; }
    }
}

/// <summary>Decides by the ledger alone, and by two clocks that are given to it.</summary>
/// <param name="status">Of the ready master.</param>
/// <param name="nowUnixMs">By the wall clock: mutes end by it.</param>
/// <param name="masterFor">Since this node is the ready master.</param>
public sealed class NotificationPlan(NodeStatus status, long nowUnixMs, TimeSpan masterFor)
{
    /// <summary>A port's alarm waits so long for the word, or the silence, of its node: longer than a silent death stays unknown.</summary>
    public static readonly TimeSpan LinkWaits = TimeSpan.FromSeconds(3);

    /// <summary>The order in which the notifications of one incident are sent.</summary>
    public static readonly ImmutableArray<NoticeMoment> Moments =
    [
        NoticeMoment.Opened,
        NoticeMoment.Escalated,
        NoticeMoment.Overdue,
        NoticeMoment.Closed,
        NoticeMoment.Diagnosed,
    ];

    // The module sends its log right behind the report.
    private static readonly TimeSpan ModuleLogWait = TimeSpan.FromSeconds(1);

    // There is only one update, and a collector attaches a dump and its log one after the other.
    private static readonly TimeSpan EvidenceWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DumpWait = TimeSpan.FromSeconds(30);

    private static readonly NotificationStep Over = new NotificationStep.Over();
    private static readonly NotificationStep UntilChanged = new NotificationStep.Wait(null);

    /// <summary>A scheduler controller lists the jobs of a failed node, which is worth a short wait too.</summary>
    public bool AwaitsCasualties { get; init; }

    /// <summary>The next step of one notification.</summary>
    /// <remarks>An update is <see cref="NotificationStep.Over"/> while it is not due: ask again after a report or an attachment.</remarks>
    /// <param name="age">Since the incident was seen here.</param>
    public NotificationStep Of(Incident incident, NotificationChannel channel, NoticeMoment moment, TimeSpan age)
    {
        if (incident.FindNotice(channel.Name, moment) is { } last)
        {
            return last.IsFinal ? Over : AfterStart(last, channel);
        }

        var step = moment switch
        {
            // What began as a silence may turn out to be a panic.
            NoticeMoment.Opened when !channel.Wants(incident) => incident.IsOpen ? UntilChanged : Over,
            NoticeMoment.Opened => Muted(incident) ?? OfBeginning(incident, channel, age),
            NoticeMoment.Closed => OfEnd(incident, channel),
            NoticeMoment.Escalated => OfEscalation(incident, channel),
            NoticeMoment.Overdue => OfOverdue(incident, channel),
            _ => OfDiagnosis(incident, channel),
        };

        // One at a time, so that they arrive in order.
        return
            step is NotificationStep.Send
            && Moments.Any(other => incident.FindNotice(channel.Name, other) is { IsFinal: false })
            ? UntilChanged
            : step;
    }

    private NotificationStep? Muted(Incident incident) =>
        status.Book.NoticeRules.Find(incident, nowUnixMs) is not { } mute ? null
        // While it is open its end may be later than the mute's: then there is something to tell.
        : incident.IsOngoing ? new NotificationStep.Wait(TimeSpan.FromMilliseconds(mute.Mute.UntilUnixMs - nowUnixMs))
        : new NotificationStep.Record(NoticeStage.Muted, $"mute {mute.Index}, by {mute.Mute.Warrant.By}");

    private NotificationStep.Send WithModuleLog(Incident incident, NotificationChannel channel) =>
        new(1)
        {
            Hold =
                channel.Policy.SendsUpdates
                && incident is { Kind: EventKind.Panic, IsOpen: true }
                && incident.Reports.Exists(static report => report.Words.Id.Door == ReportDoor.KernelModule)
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
        && channel.Kinds.Contains(EventKind.Panic)
        && !channel.IsAlertmanager
        && SentContent.Of(incident, channel.Name, NoticeMoment.Opened) is { Kind: < EventKind.Panic }
            ? Muted(incident) ?? WithModuleLog(incident, channel)
            : Over;

    private NotificationStep OfOverdue(Incident incident, NotificationChannel channel)
    {
        if (
            incident is not { Kind: EventKind.KernelReboot, IsOpen: true, IsDrill: false }
            || !channel.Kinds.Contains(EventKind.Silent)
            || Shutdowns.StaysDown(incident)
        )
        {
            return Over;
        }

        var left = channel.Policy.RebootTimeout - (status.At - incident.ClaimedAt);
        return left > TimeSpan.Zero ? new NotificationStep.Wait(left)
            : HealthOf(incident.Victim) is null or NodeHealth.Up or NodeHealth.Degraded ? UntilChanged
            : Muted(incident) ?? new NotificationStep.Send(1);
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
        if (incident.Kind != EventKind.LinkChange)
        {
            return WithModuleLog(incident, channel);
        }

        return status.Book.OpenFatal(incident.Victim) is { } graver
                ? new NotificationStep.Record(NoticeStage.Inhibited, $"incident {graver.Id} of the same node")
            : age < LinkWaits ? new NotificationStep.Wait(LinkWaits - age)
            : new NotificationStep.Send(1);
    }

    private static NotificationStep OfEnd(Incident incident, NotificationChannel channel)
    {
        // What was over at once has no end to tell; a power-off that a handler has refused does.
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

        // Who was not told that it began is not told that it is over. A resend may have delivered an alert after all.
        return incident.Notices.Any(notice =>
            notice.Channel == channel.Name
            && (notice.Stage == NoticeStage.Sent || (notice.Stage == NoticeStage.Failed && channel.IsAlertmanager))
        )
            ? new NotificationStep.Send(1)
            : Over;
    }

    /// <summary>Somebody has started it: an earlier master, or this node's process before this one.</summary>
    private NotificationStep AfterStart(NoticeRecord started, NotificationChannel channel)
    {
        var patience = channel.Delivery.Patience + TimeSpan.FromSeconds(1);
        return masterFor < patience && !IsGone(started.By) ? new NotificationStep.Wait(patience - masterFor)
            : channel.Delivery.IsAtMostOnce
                ? new NotificationStep.Record(
                    NoticeStage.Unknown,
                    "the master stopped while the program ran; programs are not retried"
                )
            : new NotificationStep.Send(started.Attempt + 1);
    }

    private bool IsGone(NodeId node) =>
        node == status.Node
        || status.Book.OpenFatal(node) is not null
        || HealthOf(node) is null or NodeHealth.Unheard or NodeHealth.AgentDown or NodeHealth.Unknown;

    /// <summary>Null: it is not monitored.</summary>
    private NodeHealth? HealthOf(NodeId node) => status.Nodes.FindNode(node) is null ? null : status.HealthOf(node);
}
