using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>The failures for which the controller can mark a node.</summary>
public enum FailureKind
{
    Panic,
    Reboot,
    Unresponsive,
}

/// <summary>The contents of schedulers.json (docs/guides/schedulers.md).</summary>
public sealed record SchedulerSettings
{
    public ImmutableArray<FailureKind> Mark { get; init; } = [FailureKind.Panic, FailureKind.Reboot];

    public bool Drain { get; init; } = true;

    public int DrainMaxPercent { get; init; } = 10;

    public ImmutableArray<string> Check { get; init; } = [];

    public TimeSpan CheckTimeout { get; init; } = TimeSpan.FromSeconds(20);

    public bool Evict { get; init; }

    public TimeSpan MaxAge { get; init; } = TimeSpan.FromSeconds(60);

    public bool Cordon { get; init; }

    public bool TellJobs { get; init; } = true;

    public bool HoldSuspects { get; init; }

    public int RebootsPerHour { get; init; }

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(15);
}
