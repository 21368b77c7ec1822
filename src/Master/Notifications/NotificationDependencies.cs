using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What the notification dispatcher needs from its host.</summary>
public sealed record NotificationDependencies
{
    public required Func<Task<NodeStatus>> ReadAsync { get; init; }

    /// <summary>Commits an entry. Returns the reason for a refusal, or an empty string on success.</summary>
    public required Func<EntryPayload, CancellationToken, Task<string>> RecordAsync { get; init; }

    /// <summary>Called after each failed attempt.</summary>
    public Action<FailedTry> Failed { get; init; } = static _ => { };

    /// <summary>Gets, once in a term, each channel of the cluster that this master lacks.</summary>
    public Action<string> NoChannel { get; init; } = static _ => { };

    /// <summary>Whether another server may have this channel, so that it has not been removed from the cluster.</summary>
    public Func<NodeStatus, string, bool> MayPeerHaveChannel { get; init; } = static (_, _) => false;

    /// <summary>Gets a channel, how many notifications wait for its slots, and how long the oldest has.</summary>
    public Action<string, int, TimeSpan> Backlog { get; init; } = static (_, _, _) => { };

    /// <summary>
    /// Called when an incident is evicted from the cluster state while it still waits for a delivery slot of the channel.
    /// </summary>
    public Action<IncidentId, string> Forgotten { get; init; } = static (_, _) => { };

    /// <summary>The top functions of the stack trace with this digest; null: its text is unavailable.</summary>
    public Func<string, CancellationToken, Task<IReadOnlyList<string>?>> ReadFramesAsync { get; init; } =
        static (_, _) => Task.FromResult<IReadOnlyList<string>?>(null);

    /// <summary>The next few audit entries after this index, oldest first. None while an entry that is owed cannot be read yet.</summary>
    public Func<LogIndex, CancellationToken, Task<IReadOnlyList<AuditEvent>>> ReadAuditAsync { get; init; } =
        static (_, _) => Task.FromResult<IReadOnlyList<AuditEvent>>([]);

    /// <summary>Whether kernels' reports are waiting for room in the log.</summary>
    public Func<bool> HasReportBacklog { get; init; } = static () => false;

    /// <summary>Gets each delivery and declaration, to report its exception. The other channels keep working.</summary>
    public Action<Task> Observe { get; init; } = static _ => { };
}
