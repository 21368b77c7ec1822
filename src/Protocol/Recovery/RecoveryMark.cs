using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The summary of a recovery that nodes exchange in their hellos.</summary>
/// <param name="Epoch">Counts recoveries of a cluster, from 1.</param>
/// <param name="BaseTerm">Term of the last entry that was kept.</param>
/// <param name="BaseIndex">Index of that entry.</param>
/// <param name="Survivor">The node whose log was continued.</param>
/// <param name="Lost">The voters whose disks were declared lost.</param>
public sealed record RecoveryMark(
    long Epoch,
    Term BaseTerm,
    LogIndex BaseIndex,
    Voter Survivor,
    EquatableArray<Voter> Lost
)
{
    /// <summary>The mark of a recovery whose entry follows <paramref name="baseIndex"/>.</summary>
    public static RecoveryMark Of(LogIndex baseIndex, EntryPayload.Recovered recovered) =>
        new(recovered.Epoch, recovered.BaseTerm, baseIndex, recovered.Survivor, recovered.Lost);

    /// <summary>False: this entry from before the recovery was discarded, because its term or index is beyond the last entry
    /// kept.</summary>
    /// <remarks>True relies on leader completeness: the leader of <see cref="BaseTerm"/> had every entry committed in a lower term, and
    /// appended its own in order. The exception is an entry of a lower term that only a later term committed (Raft, figure 8). It may be
    /// gone although this returns true.</remarks>
    public bool Keeps(Term term, LogIndex index) => term.CompareTo(BaseTerm) <= 0 && index.CompareTo(BaseIndex) <= 0;
}
