namespace ClusterRas.Protocol;

/// <summary>Measures how far this node's copy of the log is behind the master's heartbeats. Only the status reads it.</summary>
internal sealed class CopyLag
{
    private (LogIndex Commit, Instant At) latest;

    // An earlier heartbeat that we are still catching up with. On a busy cluster we may never reach the latest one, so it alone would give
    // no measurement.
    private (LogIndex Commit, Instant At) goal;
    private Instant? reachedAt;

    public void NoteMasterCommit(LogIndex commit, LogIndex own, Instant now)
    {
        reachedAt = own.Value >= commit.Value ? now : ReachedAt(own);
        latest = (commit, now);
        if (own.Value >= commit.Value || own.Value >= goal.Commit.Value || goal.Commit.Value > commit.Value)
        {
            goal = latest;
        }
    }

    /// <summary>A snapshot does not say how much follows it, so the copy is behind until the next heartbeat tells.</summary>
    public void NoteSnapshot(Instant now) => goal = latest = (new(long.MaxValue), now);

    /// <summary>The time between the last heartbeat that this copy has caught up with and the latest one, or null if it has caught up with
    /// none.</summary>
    public TimeSpan? Of(LogIndex own) => own.Value >= latest.Commit.Value ? TimeSpan.Zero : latest.At - ReachedAt(own);

    private Instant? ReachedAt(LogIndex own) => goal != default && own.Value >= goal.Commit.Value ? goal.At : reachedAt;
}
