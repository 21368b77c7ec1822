namespace ClusterRas.Evidence.Netconsole;

/// <summary>One sender's token bucket. A datagram costs a token, and so does each line in it.</summary>
internal sealed class MessageBudget
{
    private const int PerMs = 4;
    private const int Burst = 20_000;
    private const int CrashReserve = 2000;
    private const int CrashReserveEveryMs = 10_000;

    private long tokens = Burst;
    private long refilledMs;
    private long nextReserveMs;

    public bool Allows(ReadOnlySpan<byte> datagram, long nowMs)
    {
        (tokens, refilledMs) = (Math.Min(Burst, tokens + (nowMs - refilledMs) * PerMs), nowMs);

        // A flood often ends in a crash, whose stack trace has an ordinary log level.
        if (tokens < CrashReserve && nowMs >= nextReserveMs && StartsCrash(datagram))
        {
            (tokens, nextReserveMs) = (CrashReserve, nowMs + CrashReserveEveryMs);
        }

        if (tokens <= 0)
        {
            return false;
        }

        Spend();
        return true;
    }

    public void Spend() => tokens--;

    private static bool StartsCrash(ReadOnlySpan<byte> datagram) =>
        datagram.IndexOf("Kernel panic"u8) >= 0
        || datagram.IndexOf("BUG"u8) >= 0
        || datagram.IndexOf("Unable to handle"u8) >= 0
        || datagram.IndexOf(" [#"u8) >= 0;
}
