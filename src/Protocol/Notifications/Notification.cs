using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The point in an incident's course that a notification reports.</summary>
public enum NotificationMoment
{
    /// <summary>The incident is committed.</summary>
    Opened = 1,

    /// <summary>The incident has ended.</summary>
    Closed = 2,

    /// <summary>The incident became a panic after it was notified.</summary>
    Escalated = 3,

    /// <summary>The node has not returned from its reboot.</summary>
    Overdue = 4,

    /// <summary>Its cause or dump became known after it was notified.</summary>
    Diagnosed = 5,

    /// <summary>The incident has new <see cref="Incident.Notes"/>. This moment can repeat.</summary>
    Annotated = 19,

    /// <summary>Its outage has missed its due date. This repeats for a new date. From feature level 10.</summary>
    Reminder = 20,
}

/// <summary>The progress of one notification. Every stage except <see cref="Started"/> is final.</summary>
public enum NotificationStage
{
    /// <summary>A node is about to send it.</summary>
    Started = 1,

    /// <summary>The receiver accepted it.</summary>
    Sent = 2,

    /// <summary>Every attempt that the channel allows has failed.</summary>
    Failed = 3,

    /// <summary>The process that started it is gone, and the channel does not allow a second start. It may or may not have arrived.</summary>
    Unknown = 4,

    /// <summary>An operator muted it.</summary>
    Muted = 5,

    /// <summary>A more severe incident of the same node suppresses it.</summary>
    Inhibited = 6,
}

/// <summary>One committed step of a notification: see <see cref="EntryPayload.Notified"/>.</summary>
/// <param name="Attempt">The number of attempts so far. From the second on, the receiver may get a duplicate.</param>
/// <param name="Process">Identifies the sending process, so that a restarted rasd does not take an earlier attempt for its own.</param>
public sealed record NotificationRecord(
    LogIndex Index,
    string Channel,
    NotificationMoment Moment,
    NotificationStage Stage,
    int Attempt,
    NodeId By,
    ulong Process,
    string Detail
)
{
    /// <summary>How many notes the incident had when the message was made.</summary>
    public int NoteCount { get; init; }

    public bool IsFinal => Stage != NotificationStage.Started;

    public static NotificationRecord Of(LogIndex index, EntryPayload.Notified notified) =>
        new(
            index,
            notified.Channel,
            notified.Moment,
            notified.Stage,
            notified.Attempt,
            notified.By,
            notified.Process,
            notified.Detail
        )
        {
            NoteCount = notified.NoteCount,
        };

    /// <summary>This record was made from an entry equal to the proposal.</summary>
    public bool IsOf(EntryPayload.Notified proposal) => this == Of(Index, proposal);
}

public sealed partial record Incident
{
    /// <summary>The steps of all notifications about this incident, in log order.</summary>
    public EquatableArray<NotificationRecord> Notifications { get; init; } = [];

    /// <summary>The latest step of one notification; null if it has not started.</summary>
    public NotificationRecord? FindNotification(string channel, NotificationMoment moment)
    {
        for (var at = Notifications.Count - 1; at >= 0; at--)
        {
            if (Notifications[at].Channel == channel && Notifications[at].Moment == moment)
            {
                return Notifications[at];
            }
        }

        return null;
    }

    /// <summary>Why this step is not allowed next; empty if it is.</summary>
    /// <remarks>Attempts are numbered consecutively, so when two nodes propose the same attempt only the first may send it. A notification
    /// ends only once, except that new notes start another <see cref="NotificationMoment.Annotated"/> one after the last has
    /// ended.</remarks>
    public string WhyNot(EntryPayload.Notified next)
    {
        var last = FindNotification(next.Channel, next.Moment);
        if (next.Moment >= NotificationMoment.Annotated && last is not null && next.NoteCount != last.NoteCount)
        {
            var isNextUpdate = last.IsFinal && next.NoteCount > last.NoteCount;
            if (!isNextUpdate)
            {
                return $"the notification to {next.Channel} is about other notes";
            }

            last = null;
        }

        if (last is { IsFinal: true })
        {
            return $"the notification to {next.Channel} has already ended: {last.Stage}";
        }

        return next.Stage != NotificationStage.Started || next.Attempt == (last?.Attempt ?? 0) + 1
            ? ""
            : $"attempt {last?.Attempt ?? 0} of the notification to {next.Channel} belongs to another node";
    }
}
