using ClusterRas.Fabric;

namespace ClusterRas.Node.Backups;

/// <summary>When the next backup is due, and what health says about it. Thread-safe.</summary>
/// <remarks>The wall clock is read only at the start, so a later jump neither skips nor repeats a backup.</remarks>
internal sealed class BackupSchedule
{
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromHours(2);
    private static readonly TimeSpan CatchUpWithin = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SlowestRetry = TimeSpan.FromHours(1);

    private readonly TimeProvider time;
    private readonly long started;
    private volatile State state;

    /// <param name="lastUnixSeconds">The last success before this start; null: none.</param>
    public BackupSchedule(TimeProvider time, long? lastUnixSeconds)
    {
        (this.time, started) = (time, time.GetTimestamp());

        // A backup from the future has an unknown age.
        var age = time.GetUtcNow().ToUnixTimeSeconds() - lastUnixSeconds;
        var due = age is >= 0 and { } seconds ? Interval - TimeSpan.FromSeconds(seconds) : TimeSpan.Zero;
        state = new(lastUnixSeconds ?? 0, due, due > TimeSpan.Zero ? due : TimeSpan.Zero);
    }

    /// <summary>Zero: never.</summary>
    public long LastSuccessUnixSeconds => state.LastUnixSeconds;

    public bool IsDue => Uptime >= state.NextAttempt;

    /// <summary>A server that is behind has had its time to catch up. An incomplete backup is then better than none.</summary>
    public bool HasWaitedEnough => Uptime >= state.NextAttempt + CatchUpWithin;

    private TimeSpan Uptime => time.GetElapsedTime(started);

    public void NoteSuccess() =>
        state = new(time.GetUtcNow().ToUnixTimeSeconds(), Uptime + Interval, Uptime + Interval);

    public void NoteFailure(string reason)
    {
        var delay = TimeSpan.FromTicks(Math.Clamp(2 * state.RetryDelay.Ticks, FirstRetry.Ticks, SlowestRetry.Ticks));
        state = state with { NextAttempt = Uptime + delay, RetryDelay = delay, Failure = reason };
    }

    public IEnumerable<HealthProblem> Problems(string node)
    {
        var now = state;
        if (now.Failure is { } reason)
        {
            yield return HealthProblem.Warning(
                "backup_failed",
                node,
                $"the daily backup on {node} failed: {reason}",
                $"correct that; {node} tries again within an hour, and when rasd restarts"
            );
        }

        if (Uptime > now.Due + OverdueAfter)
        {
            var last =
                now.LastUnixSeconds == 0 ? "yet" : $"since {DateTimeOffset.FromUnixTimeSeconds(now.LastUnixSeconds):u}";
            yield return HealthProblem.Warning(
                "backup_overdue",
                node,
                $"{node} has made no complete backup {last}",
                $"if this lasts, look for backup.failed in the log of rasd on {node}"
            );
        }
    }

    /// <param name="Due">This and <paramref name="NextAttempt"/> count from the start.</param>
    private sealed record State(
        long LastUnixSeconds,
        TimeSpan Due,
        TimeSpan NextAttempt,
        TimeSpan RetryDelay = default,
        string? Failure = null
    );
}
