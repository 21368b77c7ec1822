using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>The parts of a diagnosis that justify an update. The names are a stored format.</summary>
[Flags]
internal enum Findings
{
    None = 0,
    Cause = 1,
    Trace = 2,
    Dump = 4,
}

/// <summary>What a message said, stored in the detail of its start entry so that every later master knows which updates are owed.</summary>
/// <remarks>Without that detail none is owed, so neither an upgrade nor a newly enabled option replays the history.</remarks>
/// <param name="Awaited">What it lacked, on a channel that sends updates.</param>
internal readonly record struct SentContent(EventKind Kind, Findings Awaited)
{
    public static string StartDetail(Incident incident, NotificationChannel channel, bool isLowered = false)
    {
        var kind = AlertLabels.StartDetail(incident.Kind);
        var awaited = channel.Policy.SendsUpdates ? Possible(incident.Kind) & ~FindingsOf(incident) : Findings.None;
        var detail = channel.IsAlertmanager || awaited == Findings.None ? kind : $"{kind}; awaits={awaited}";
        return isLowered ? detail + AlertIdentity.Lowered : detail;
    }

    /// <summary>Of the first attempt: a receiver may have dropped later ones, which have the same key. Null: not recorded.</summary>
    public static SentContent? Of(Incident incident, string channel, NotificationMoment moment) =>
        incident
            .Notifications.FirstOrDefault(notification =>
                notification.Channel == channel && notification.Moment == moment && !notification.IsFinal
            )
            ?.Detail.Split(["=", "; "], StringSplitOptions.None)
            is ["kind", var name, .. var rest]
        && Enum.TryParse<EventKind>(name, out var kind)
            ? new(
                kind,
                rest is ["awaits", var list, ..] && Enum.TryParse<Findings>(list, out var awaited)
                    ? awaited
                    : Findings.None
            )
            : null;

    /// <summary>The notes that the next message stands for. A retry has the key of its first attempt, and so stands for no more.</summary>
    public static int NoteCountOf(Incident incident, string channel, NotificationMoment moment) =>
        incident.FindNotification(channel, moment) is { IsFinal: false } started
            ? started.NoteCount
            : incident.Notes.Count;

    /// <summary>See <see cref="Notification.AfterLoss"/>. A page keeps its key, so a receiver that had it before the loss drops the repeat.</summary>
    public static LogIndex LossBefore(Incident incident, string channel, NotificationMoment moment, LostHistory lost)
    {
        if (lost.ResumedAt.Value <= incident.Id.Index.Value)
        {
            return default;
        }

        var change = moment switch
        {
            NotificationMoment.Closed => incident.Condition?.Index ?? incident.ClosedAt,
            NotificationMoment.Annotated or NotificationMoment.Reminder => incident
                .Notes.Take(NoteCountOf(incident, channel, moment))
                .LastOrDefault()
                ?.Index,
            NotificationMoment.Diagnosed => incident
                .Notifications.FirstOrDefault(notification =>
                    notification.Channel == channel && notification.Moment == moment
                )
                ?.Index
                ?? lost.ResumedAt,
            _ => null,
        };
        var resumed = lost.ResumedUpTo(change ?? default);
        return resumed.Value > incident.Id.Index.Value ? resumed : default;
    }

    /// <summary>What every delivered message lacked; none if nothing was delivered.</summary>
    public static Findings StillAwaited(Incident incident, string channel) =>
        incident
            .Notifications.Where(notification =>
                notification.Channel == channel && notification.Stage == NotificationStage.Sent
            )
            .Select(notification => Of(incident, channel, notification.Moment)?.Awaited ?? Findings.None)
            .DefaultIfEmpty()
            .Aggregate(static (all, one) => all & one);

    public static Findings FindingsOf(Incident incident)
    {
        if (incident.Attachments.Count == 0)
        {
            return Findings.None;
        }

        var diagnosis = Diagnosis.Of(incident);
        return (diagnosis.CauseSource is "" or "report" ? Findings.None : Findings.Cause)
            | (diagnosis.Signature.Length == 0 ? Findings.None : Findings.Trace)
            | (
                CrashDetails.DumpOf(incident)?.State is null or AttachmentStates.Incomplete
                    ? Findings.None
                    : Findings.Dump
            );
    }

    // A reset that a hypervisor or watchdog saw is no news about a reboot.
    private static Findings Possible(EventKind kind) =>
        kind == EventKind.KernelReboot ? Findings.Trace | Findings.Dump
        : kind.IsFatal() ? Findings.Cause | Findings.Trace | Findings.Dump
        : Findings.None;
}
