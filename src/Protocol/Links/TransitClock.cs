namespace ClusterRas.Protocol;

/// <summary>
/// How long frames of one road were held on their way: by a network that keeps what it cannot deliver, or in the
/// sockets of a process that was stopped.
/// </summary>
/// <remarks>
/// The clocks of two nodes have nothing to do with each other, but their difference is as steady as their drift. The
/// quickest frame shows the smallest difference; by what another exceeds it, that one was held longer. Drift makes old
/// measures worthless, so they are dropped after at most two periods.
/// </remarks>
internal sealed class TransitClock
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    private TimeSpan? least;
    private TimeSpan? leastBefore;
    private Instant periodEnds;
    private BootId peerBoot;
    private TimeSpan last;
    private Instant? firstSentAt;

    /// <summary>The last frame had left by the time of the first, the hello with which the peer answered this process: it was meant for the one before.</summary>
    public bool IsLastFromBefore { get; private set; }

    /// <summary>How long the last frame was held; zero: none has come.</summary>
    public TimeSpan LastHeld { get; private set; }

    /// <summary>The shortest that was measured with this boot of the peer; null: none was.</summary>
    public TimeSpan? LeastRoundTrip { get; private set; }

    /// <summary>By so much longer it may have been: the quickest frame may itself have taken a whole round trip. Zero: none is known.</summary>
    public TimeSpan Doubt => LeastRoundTrip ?? TimeSpan.Zero;

    /// <summary>
    /// The peer has said in which boot it is. A machine that loses its power closes nothing: its next boot may come on what
    /// still looks like the same connection, and against the clock of the one before all its frames would look held.
    /// </summary>
    public void Meet(BootId boot)
    {
        if (peerBoot != boot)
        {
            (peerBoot, firstSentAt) = (boot, null);
            (least, leastBefore, periodEnds) = (null, null, default);
            (LastHeld, LeastRoundTrip) = (default, null);
        }
    }

    /// <summary>Takes one frame.</summary>
    /// <param name="sentAt">By the clock of the sender.</param>
    /// <returns>How much longer than the quickest one it has been on its way.</returns>
    public TimeSpan Note(Instant now, Instant sentAt)
    {
        IsLastFromBefore = sentAt <= firstSentAt;
        firstSentAt ??= sentAt;
        var difference = now - sentAt;
        if (now >= periodEnds)
        {
            // A peer may have been away for hours.
            (leastBefore, least) = (now < periodEnds + Period ? least : null, null);
            LeastRoundTrip = leastBefore is null ? null : LeastRoundTrip;
            periodEnds = now + Period;
        }

        last = difference;
        least = Min(least, difference);
        LastHeld = difference - Min(leastBefore, least.Value);
        return LastHeld;
    }

    /// <summary>
    /// The last frame answers one that had left so long ago, so it cannot have been held for longer. Where it looks so, the peer's clock has stood
    /// still: a virtual machine that was stopped or moved goes on where it was.
    /// </summary>
    public void Bound(TimeSpan roundTrip)
    {
        LeastRoundTrip = Min(LeastRoundTrip, roundTrip);
        if (LastHeld > roundTrip)
        {
            (least, leastBefore, LastHeld) = (last - roundTrip, null, roundTrip);
        }
    }

    private static TimeSpan Min(TimeSpan? one, TimeSpan other) => one < other ? one.Value : other;
}
