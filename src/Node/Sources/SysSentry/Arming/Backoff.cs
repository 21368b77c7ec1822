namespace ClusterRas.Node.Sources;

/// <summary>A failed attempt. Each one prints to the kernel log, so the pauses double, up to five minutes.</summary>
internal sealed record Backoff(string Error, long FailedAt, TimeSpan Pause)
{
    private const double PauseSecondsMax = 300;

    public static Backoff After(Backoff? previous, string error, TimeProvider time) =>
        new(
            error,
            time.GetTimestamp(),
            TimeSpan.FromSeconds(Math.Min((previous?.Pause.TotalSeconds ?? 1) * 2, PauseSecondsMax))
        );

    public bool IsOver(TimeProvider time) => time.GetElapsedTime(FailedAt) >= Pause;
}
