using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What a recovery left behind, as nodes tell each other in their hellos.</summary>
/// <param name="Epoch">Counts recoveries of a cluster, from 1.</param>
/// <param name="BaseTerm">Term of the last entry that was kept.</param>
/// <param name="BaseIndex">Index of that entry.</param>
/// <param name="Survivor">Who went on.</param>
/// <param name="Lost">Seats whose disks were declared lost.</param>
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

    /// <summary>False: an entry of before is not kept, as it is later than the last one that is.</summary>
    /// <remarks>Leader completeness: the leader of the base's term had every entry that was committed in a lower term, and in
    /// its own term it appended in order. One of a lower term that only a later term committed may be gone all the same (Raft, figure 8).</remarks>
    public bool Keeps(Term term, LogIndex index) => term.CompareTo(BaseTerm) <= 0 && index.CompareTo(BaseIndex) <= 0;
}
