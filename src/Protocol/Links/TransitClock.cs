namespace ClusterRas.Protocol;

/// <summary>Estimates how long the frames on one link were delayed, for example by retransmissions or in the socket of a stopped
/// process.</summary>
/// <remarks>Two nodes' clocks are unrelated, but their offset is nearly constant. The fastest frame has the smallest difference between
/// arrival time and send time, and any excess over that is delay. If the smallest difference is 500 s and a frame shows 503 s, it was
/// delayed by 3 s. Clocks drift, so the minimum is forgotten after at most two periods.</remarks>
internal sealed class TransitClock
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    // The smallest difference between arrival and send time, in this period and in the one before.
    private TimeSpan? least;
    private TimeSpan? leastBefore;
    private Instant periodEnds;
    private BootId peerBoot;
    private TimeSpan last;
    private Instant? firstSentAt;

    /// <summary>The last frame was sent no later than the first hello that we accepted from this boot of the peer, so it may have been
    /// meant for our previous process.</summary>
    public bool IsLastFromBefore { get; private set; }

    /// <summary>The delay of the last frame, or zero if none has arrived.</summary>
    public TimeSpan LastHeld { get; private set; }

    /// <summary>The shortest round trip measured with this boot of the peer, or null.</summary>
    public TimeSpan? LeastRoundTrip { get; private set; }

    /// <summary>How much <c>LastHeld</c> may underestimate the delay, since the fastest frame may itself have taken a whole round
    /// trip.</summary>
    public TimeSpan Doubt => LeastRoundTrip ?? TimeSpan.Zero;

    /// <summary>Resets the measurements if the peer has rebooted.</summary>
    /// <remarks>A machine that loses power closes no connection, so its next boot can appear on what looks like the same one. Its clock has
    /// restarted, and all its frames would otherwise look delayed.</remarks>
    public void Meet(BootId boot)
    {
        if (peerBoot != boot)
        {
            (peerBoot, firstSentAt) = (boot, null);
            (least, leastBefore, periodEnds) = (null, null, default);
            (LastHeld, LeastRoundTrip) = (default, null);
        }
    }

    /// <param name="sentAt">When the frame was sent, by the sender's clock.</param>
    /// <returns>How much longer this frame took than the fastest one.</returns>
    public TimeSpan Note(Instant now, Instant sentAt)
    {
        IsLastFromBefore = sentAt <= firstSentAt;
        firstSentAt ??= sentAt;
        var difference = now - sentAt;
        if (now >= periodEnds)
        {
            // Keep the last period's minimum only if it is recent. The peer may have been away for hours.
            (leastBefore, least) = (now < periodEnds + Period ? least : null, null);
            LeastRoundTrip = leastBefore is null ? null : LeastRoundTrip;
            periodEnds = now + Period;
        }

        last = difference;
        least = Min(least, difference);
        LastHeld = difference - Min(leastBefore, least.Value);
        return LastHeld;
    }

    /// <summary>Limits the delay of the last frame, which answers one that we sent <c>roundTrip</c> ago and so cannot be older than
    /// that.</summary>
    /// <remarks>If it looks older, the peer's clock has stood still, as in a suspended or migrated VM, and the offset is
    /// corrected.</remarks>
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
