namespace ClusterRas.Protocol;

/// <summary>Schedules this node's heartbeats so that they all leave together, in step with the master's.</summary>
/// <remarks>An idle node then wakes once per interval instead of once per peer. To get in step, a heartbeat may be sent early, but it is
/// delayed by at most 1/30 of the interval. A node that hears no master keeps its own schedule.</remarks>
/// <param name="gather">How long the I/O layer holds a received heartbeat, to deliver it together with others. The master's heartbeat is
/// taken to have been sent this long before we process it.</param>
internal sealed class BeatClock(TimeSpan every, TimeSpan gather, Instant first)
{
    // Our heartbeat counts as in step if it is this close to the master's.
    private readonly TimeSpan near = every / 6;

    // The most by which a heartbeat is postponed to get in step.
    private readonly TimeSpan patience = every / 30;
    private Instant beatAt = first - every;

    // The master's heartbeat has triggered the one that is due, so the next is scheduled from the master's.
    private bool isLed;

    public Instant Next { get; private set; } = first;

    /// <summary>How many heartbeats have been due so far.</summary>
    public long Number { get; private set; }

    /// <summary>Advances <c>Number</c> if a heartbeat is due, and schedules the next one.</summary>
    public void Wake(Instant now)
    {
        if (now < Next)
        {
            return;
        }

        Number++;
        beatAt = now;
        Next = isLed ? now + every - gather : Next + (every * (((now - Next).Ticks / every.Ticks) + 1));
        isLed = false;
    }

    /// <summary>Moves the schedule towards the master's heartbeat, which has just arrived.</summary>
    /// <returns>The number of our heartbeat that coincides with the master's, or null if we are not in step yet.</returns>
    public long? FollowMaster(Instant now)
    {
        var since = now - beatAt;
        if (since <= near)
        {
            // We have just sent ours, so only align the next one.
            Next = Instant.Min(now - gather, beatAt + patience) + every;
            return Number;
        }

        if (since >= every - near)
        {
            // Ours is nearly due, so send it now.
            isLed = true;
            Next = now;
            return Number + 1;
        }

        // We are out of step. Send the next one a little earlier, and converge over several intervals.
        Next = Instant.Max(now, Next - near);
        return null;
    }
}
