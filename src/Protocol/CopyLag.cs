namespace ClusterRas.Protocol;

/// <summary>Measures how far this node's copy of the log is behind the commit index in the master's beats, which are Raft's AppendEntries
/// messages. Only the status reads it.</summary>
internal sealed class CopyLag
{
    private (LogIndex Commit, Instant At) latest;

    // An earlier beat that we are still catching up with. On a busy cluster we may never reach the latest one, so it alone would give no
    // measurement.
    private (LogIndex Commit, Instant At) goal;

    // When the newest beat that we are known to have caught up with arrived.
    private Instant? reachedAt;

    public void NoteMasterCommit(LogIndex commit, LogIndex own, Instant now)
    {
        reachedAt = own.Value >= commit.Value ? now : ReachedAt(own);
        latest = (commit, now);

        // Take a new goal once the old one is reached, or if it is beyond the master's commit index, as it is after NoteSnapshot.
        if (own.Value >= commit.Value || own.Value >= goal.Commit.Value || goal.Commit.Value > commit.Value)
        {
            goal = latest;
        }
    }

    /// <summary>A snapshot does not say how much follows it, so the copy counts as behind until the next beat.</summary>
    public void NoteSnapshot(Instant now) => goal = latest = (new(long.MaxValue), now);

    /// <summary>The time between the last beat that this copy has caught up with and the latest one; null if it has caught up with
    /// none.</summary>
    public TimeSpan? Of(LogIndex own) => own.Value >= latest.Commit.Value ? TimeSpan.Zero : latest.At - ReachedAt(own);

    private Instant? ReachedAt(LogIndex own) => goal != default && own.Value >= goal.Commit.Value ? goal.At : reachedAt;
}
