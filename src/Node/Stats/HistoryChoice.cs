using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>When a server takes a peer's history instead of its own. No row that counts in its statistics may be lost.</summary>
internal static class HistoryChoice
{
    /// <summary>Whether a copy is worth fetching. Both summaries count the rows up to the same entry.</summary>
    /// <param name="isFromSnapshot">Ours has just been derived from a snapshot, so even its rows may lack details.</param>
    public static bool MayBeBetter(V1.HistorySummary theirs, V1.HistorySummary ours, bool isFromSnapshot)
    {
        var isLonger = theirs.CompleteFromUnixMs < ours.CompleteFromUnixMs;
        var isSurer = theirs.GapUntilUnixMs == 0 && (isFromSnapshot || isLonger || ours.GapUntilUnixMs > 0);
        return theirs.Cluster == ours.Cluster
            && (theirs.RowCount > ours.RowCount || (theirs.RowCount == ours.RowCount && isSurer));
    }

    /// <summary>Theirs begins no later, is no older, and has each boot and outage of our period.</summary>
    public static bool Covers(SiteHistory theirs, SiteHistory ours)
    {
        var from = ours.Start ?? long.MaxValue;
        return theirs.Extent.Cluster == ours.Extent.Cluster
            && theirs.Extent.Index >= ours.Extent.Index
            && theirs.Start <= from
            && ours.Nodes.All(node => Covers(theirs.Nodes.GetValueOrDefault(node.Key) ?? new(), node.Value, from));
    }

    // Boots are compared by boot id: a snapshot may name one in a later entry than the log did.
    private static bool Covers(NodeHistory theirs, NodeHistory ours, long from)
    {
        var boots = theirs.Boots.Select(static row => row.Boot).ToHashSet();
        var outages = theirs.Outages.Select(static row => row.Id).ToHashSet();
        return ours.Boots.TrueForAll(row => row.Id < 0 || row.StartUnixMs < from || boots.Contains(row.Boot))
            && ours.Outages.TrueForAll(row => row.StartUnixMs < from || outages.Contains(row.Id));
    }
}
