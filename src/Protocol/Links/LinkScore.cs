namespace ClusterRas.Protocol;

/// <summary>Moving averages of a link's heartbeat loss, round trip and jitter.</summary>
internal sealed class LinkScore
{
    /// <summary>Each heartbeat, received or lost, has a weight of 1/16 in the loss rate.</summary>
    private const int Inertia = 16;

    /// <summary>Caps the losses counted for one gap. A longer gap is an outage and says little about the loss rate.</summary>
    private const int MissedMax = 16;

    private Instant? beatAt;
    private TimeSpan beatEvery;

    public int LossPermille { get; private set; }

    /// <summary>Smoothed round trip; null: not measured.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>Smoothed deviation of the round trip, or null if none was measured.</summary>
    public TimeSpan? Jitter { get; private set; }

    public void NoteRoundTrip(TimeSpan sample)
    {
        if (RoundTrip is not { } smoothed)
        {
            (RoundTrip, Jitter) = (sample, TimeSpan.Zero);
            return;
        }

        Jitter = (((Jitter ?? TimeSpan.Zero) * 7) + (sample - smoothed).Duration()) / 8;
        RoundTrip = ((smoothed * 7) + sample) / 8;
    }

    /// <summary>Updates the loss rate when a heartbeat arrives. The gap since the previous one shows how many were lost.</summary>
    /// <param name="every">The current interval on this link. If it has just changed, the longer one is used, to avoid counting false
    /// losses.</param>
    public void NoteBeat(Instant now, TimeSpan every)
    {
        if (beatAt is { } last)
        {
            var slower = Math.Max(every.Ticks, beatEvery.Ticks);
            var missed = ((now - last).Ticks + (slower / 2)) / slower - 1;
            for (var at = 0L; at < Math.Min(missed, MissedMax); at++)
            {
                LossPermille += (1000 - LossPermille) / Inertia;
            }
        }

        (beatAt, beatEvery) = (now, every);
        LossPermille -= (LossPermille + Inertia - 1) / Inertia;
    }

    /// <summary>Keeps the gap between two connections from counting as loss.</summary>
    public void Reset() => beatAt = null;

    /// <summary>Keeps a pause of this process from counting as loss.</summary>
    public void Forgive(Instant now, TimeSpan pause)
    {
        if (beatAt is { } last)
        {
            beatAt = Instant.Min(last + pause, now);
        }
    }
}
