namespace ClusterRas.Master.Notifications;

/// <summary>Holds notifications back while kernels wait for acks, since both compete for the log. The first message still goes out.</summary>
internal sealed class AcksFirst(Func<bool> hasReportBacklog, TimeProvider time)
{
    public static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(250);

    // A backlog that never ends must not silence the channels.
    private static readonly TimeSpan HoldMax = TimeSpan.FromSeconds(35);

    private long? sentAt;

    public bool IsHolding
    {
        get
        {
            sentAt = hasReportBacklog() ? sentAt : null;
            return sentAt is { } at && time.GetElapsedTime(at) < HoldMax;
        }
    }

    public void NoteMessage() => sentAt = hasReportBacklog() ? time.GetTimestamp() : null;
}
