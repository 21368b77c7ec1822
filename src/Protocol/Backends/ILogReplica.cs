using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>How <see cref="NodeMachine"/> drives and inspects its copy of the log, with either back end.</summary>
internal interface ILogReplica : IReplicatedLog
{
    ClusterId Cluster { get; }

    RaftRole Role { get; }

    NodeId? Leader { get; }

    Instant? LeaderHeardAt { get; }

    /// <summary>How many committed entries are still in memory, and so could be replaced by a snapshot.</summary>
    int CommittedInMemory { get; }

    Instant NextWake { get; }

    /// <summary>A copy, which another thread may read.</summary>
    IEnumerable<Entry> EntriesUpTo(LogIndex last);

    /// <summary>A peer that is catching up from this log does not have all entries up to here yet.</summary>
    bool IsAwaited(LogIndex last);

    /// <summary>Replaces a committed start of the log by this node's snapshot of it.</summary>
    void Compact(Snapshot snapshot);

    /// <summary>Sets the peers that this node has links to.</summary>
    void Follow(EquatableArray<NodeId> others);

    /// <summary>Runs the timers that are due.</summary>
    /// <param name="isHeartbeat">This node's link heartbeats leave in this step, so a leader sends its own with them.</param>
    void Wake(bool isHeartbeat);

    /// <summary>Sends what the last steps have appended.</summary>
    void Replicate();

    void OnMessage(NodeId from, Message message);

    /// <summary>
    /// This process did not run for this long. Timeouts are extended, and a leader may need to confirm that it still leads.
    /// </summary>
    void OnPaused(TimeSpan pause);

    /// <summary>All disk writes up to the one with this ticket have completed.</summary>
    void OnPersisted(Ticket ticket);
}
