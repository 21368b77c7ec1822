namespace ClusterRas.Node;

/// <summary>How long <see cref="ClusterClient"/> waits, and whether it may repeat a request.</summary>
internal sealed record CommitPolicy
{
    private CommitPolicy() { }

    /// <summary>For operator actions. A core restart throws <see cref="CoreRestartedException"/>, because the outcome is unknown.</summary>
    public static CommitPolicy Once { get; } = new();

    /// <summary>A repeat does no harm: the request is repeated after "try again" and after a core restart.</summary>
    public static CommitPolicy Repeatable { get; } = new() { IsRepeatSafe = true };

    public bool IsRepeatSafe { get; private init; }

    /// <summary>For all attempts together. By default only the caller's token ends the wait.</summary>
    public TimeSpan Deadline { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>An attempt is withdrawn after this time. A repeatable request is then prepared again.</summary>
    public TimeSpan AttemptTimeout { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>How long a handover is repeated while its successor is behind.</summary>
    public TimeSpan CatchUpWithin { get; init; }

    /// <summary>The master refuses the request in any other term. Default: any term.</summary>
    public Protocol.Term OnlyIn { get; init; }

    public CommitPolicy Within(TimeSpan deadline) => this with { Deadline = deadline };
}
