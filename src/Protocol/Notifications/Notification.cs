using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which turn of an incident people are told of.</summary>
public enum NotificationMoment
{
    /// <summary>It is committed.</summary>
    Opened = 1,

    /// <summary>It is over.</summary>
    Closed = 2,

    /// <summary>It became a panic after it was notified.</summary>
    Escalated = 3,

    /// <summary>The node has not returned from its reboot.</summary>
    Overdue = 4,

    /// <summary>Its cause or dump became known after it was notified.</summary>
    Diagnosed = 5,

    /// <summary>It has new <see cref="Incident.Notes"/>. Only this one can repeat.</summary>
    Annotated = 19,
}

/// <summary>How far one notice has come. All but the first are final.</summary>
public enum NotificationStage
{
    /// <summary>A node is about to send it.</summary>
    Started = 1,

    /// <summary>The receiver has taken it.</summary>
    Sent = 2,

    /// <summary>It was tried as often as its channel wants, in vain.</summary>
    Failed = 3,

    /// <summary>Who started it is gone, and it may not be started twice.</summary>
    Unknown = 4,

    /// <summary>An operator wanted none of this.</summary>
    Muted = 5,

    /// <summary>A graver incident of the same node hides it.</summary>
    Inhibited = 6,
}

/// <summary>What is known of one notice of one incident to one channel, as committed.</summary>
/// <param name="Index">Its entry.</param>
/// <param name="Channel">To whom.</param>
/// <param name="Attempt">Starts so far: 2 and more may be repeats of what the receiver has.</param>
/// <param name="By">The node that sends it, or found out.</param>
/// <param name="Process">Which process of that node.</param>
/// <param name="Detail">For people; empty: nothing to say.</param>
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

    /// <summary>Nothing comes after it.</summary>
    public bool IsFinal => Stage != NotificationStage.Started;

    /// <summary>The record that this entry makes.</summary>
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

    /// <summary>It says what this wish says.</summary>
    public bool IsOf(EntryPayload.Notified proposal) => this == Of(Index, proposal);
}

public sealed partial record Incident
{
    /// <summary>Whom people were told by of this incident, in order of the log.</summary>
    public EquatableArray<NotificationRecord> Notifications { get; init; } = [];

    /// <summary>The newest record of one notice; null: nobody has begun it.</summary>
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

    /// <summary>Why this may not be the next record of its notice; empty: it may. A notice is started by one at a time, and ends once.</summary>
    public string WhyNot(EntryPayload.Notified next)
    {
        var last = FindNotification(next.Channel, next.Moment);
        if (next.Moment == NotificationMoment.Annotated && last is not null && next.NoteCount != last.NoteCount)
        {
            var isNextUpdate = last.IsFinal && next.NoteCount > last.NoteCount;
            if (!isNextUpdate)
            {
                return $"the notification to {next.Channel} is about other notes";
            }

            last = null;
        }

        return last is { IsFinal: true } ? $"the notification to {next.Channel} has already ended: {last.Stage}"
            : next.Stage != NotificationStage.Started || next.Attempt == (last?.Attempt ?? 0) + 1 ? ""
            : $"attempt {last?.Attempt ?? 0} of the notification to {next.Channel} belongs to another node";
    }
}
