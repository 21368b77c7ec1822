using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Decides what a server copies from a peer. A copy never makes a gap where there was none.</summary>
public static class ArchiveGaps
{
    /// <summary>The gaps that a peer might fill, unlike those of a quorum recovery.</summary>
    public static IEnumerable<V1.ArchiveGap> Missed(V1.ArchiveExtent extent) =>
        extent.Gaps.Where(static gap => gap.AfterIndex < gap.LastIndex);

    /// <summary>The entry after which to copy the peer's rows; null: they would add nothing.</summary>
    public static long? CopyAfter(V1.HistorySummary ours, V1.HistorySummary theirs)
    {
        if (theirs.Cluster != ours.Cluster || theirs.Archive is null || theirs.Archive.LogIndex < ours.Archive.LogIndex)
        {
            return null;
        }

        foreach (var after in Missed(ours.Archive).Select(static gap => gap.AfterIndex).Order())
        {
            var (own, other) = (Beyond(ours, after), Beyond(theirs, after));
            if (other.TrueForAll(gap => own.Exists(one => Contains(one, gap))) && Length(other) < Length(own))
            {
                return after;
            }
        }

        return null;
    }

    /// <summary>The peer's archive is of our cluster, and has seen every entry that ours has seen.</summary>
    public static bool HasNoOtherGap(V1.HistorySummary theirs, V1.HistorySummary ours) =>
        theirs.Cluster == ours.Cluster
        && theirs.Archive?.LogIndex >= ours.Archive.LogIndex
        && Missed(theirs.Archive).All(gap => Missed(ours.Archive).Any(one => Contains(one, gap)));

    private static List<V1.ArchiveGap> Beyond(V1.HistorySummary summary, long after) =>
        [.. Missed(summary.Archive).Where(gap => gap.LastIndex > after)];

    private static bool Contains(V1.ArchiveGap outer, V1.ArchiveGap inner) =>
        outer.AfterIndex <= inner.AfterIndex && inner.LastIndex <= outer.LastIndex;

    private static long Length(List<V1.ArchiveGap> gaps) => gaps.Sum(static gap => gap.LastIndex - gap.AfterIndex);
}
