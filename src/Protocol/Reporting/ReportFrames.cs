using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Counts the frames of each report by the link that they arrived on. For display only.</summary>
internal sealed class ReportFrames
{
    // Only recent reports keep their counts. The reports themselves are in the ledger.
    private const int ReportsMax = 1024;

    private readonly Queue<ReportId> oldestFirst = new();

    // A builder, because it changes with every frame and is rarely read.
    private readonly ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>>.Builder counts =
        ImmutableDictionary.CreateBuilder<ReportId, ImmutableSortedDictionary<LinkId, int>>();

    /// <summary>Frame counts, including copies and resends. Frames on a link to a node other than the witness were relayed.</summary>
    public ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>> ByReport => counts.ToImmutable();

    public void Note(ReportId report, LinkId link)
    {
        if (!counts.TryGetValue(report, out var known))
        {
            known = ImmutableSortedDictionary<LinkId, int>.Empty;
            oldestFirst.Enqueue(report);
            if (oldestFirst.Count > ReportsMax)
            {
                counts.Remove(oldestFirst.Dequeue());
            }
        }

        counts[report] = known.SetItem(link, known.GetValueOrDefault(link) + 1);
    }
}
