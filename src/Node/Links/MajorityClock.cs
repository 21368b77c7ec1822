namespace ClusterRas.Node;

/// <summary>This machine's wall clock, or the majority's while that outvotes it. Thread-safe.</summary>
internal sealed class MajorityClock(PeerClocks peers, TimeProvider own) : TimeProvider
{
    // The core's loop asks at every turn, so a vote is reused unless a clock has been set.
    private const long VoteLastsMs = 1000;

    private volatile Correction? last;

    public override DateTimeOffset GetUtcNow()
    {
        var (now, uptimeMs, steps) = (own.GetUtcNow(), peers.UptimeMs, peers.Steps);
        var offsetMs = now.ToUnixTimeMilliseconds() - uptimeMs;
        var known = last;
        if (
            known is null
            || known.Steps != steps
            || uptimeMs - known.AtMs >= VoteLastsMs
            || Math.Abs(offsetMs - known.OwnOffsetMs) >= PeerClocks.StepMs
        )
        {
            var vote = ClockVote.Of(peers.Offsets(offsetMs));
            last = known = new(uptimeMs, steps, offsetMs, vote.Outvotes(offsetMs) ? vote.MedianMs : null);
        }

        return known.MajorityOffsetMs is { } majority ? now.AddMilliseconds(majority - offsetMs) : now;
    }

    private sealed record Correction(long AtMs, int Steps, long OwnOffsetMs, long? MajorityOffsetMs);
}
