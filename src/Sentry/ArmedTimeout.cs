using ClusterRas.Fabric;

namespace ClusterRas.Sentry;

/// <summary>A panic or reboot timeout as <c>rasd</c> sets it: whole seconds, with the boot counter in the milliseconds.</summary>
/// <remarks>
/// The stock kernel waits whole seconds but sends the number unchanged, so a witness can tell which boot has failed. For example, 35017
/// means 35 s and boot 17. Counter 0 means that another program set the timeout.
/// </remarks>
public readonly record struct ArmedTimeout
{
    public const int BootCounterMax = 999;

    /// <param name="seconds">1 to 3599, or 3600 with counter 0, because the kernel accepts at most one hour.</param>
    /// <param name="bootCounter">0 to <see cref="BootCounterMax"/>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The kernel would refuse the value, or never send a report.</exception>
    public ArmedTimeout(int seconds, int bootCounter)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bootCounter);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bootCounter, BootCounterMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(seconds, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(seconds, (Limits.WindowMsMax - bootCounter) / 1000);
        Seconds = seconds;
        BootCounter = bootCounter;
    }

    /// <summary>How long the kernel really waits.</summary>
    public int Seconds { get; }

    /// <summary>The boot that set the timeout; 0 if <c>rasd</c> did not set it.</summary>
    public int BootCounter { get; }

    /// <summary>The number to set, and the one that comes back in records.</summary>
    public int Ms => (Seconds * 1000) + BootCounter;

    /// <summary>Decodes a record's timeout.</summary>
    /// <returns>False if no kernel could have sent it, because it is missing, under 1 s or over one hour.</returns>
    public static bool TryRead(ulong? timeoutMs, out ArmedTimeout armed)
    {
        var isPossible = timeoutMs is >= 1000 and <= Limits.WindowMsMax;
        armed = isPossible ? new ArmedTimeout((int)(timeoutMs ?? 0) / 1000, (int)((timeoutMs ?? 0) % 1000)) : default;
        return isPossible;
    }
}
