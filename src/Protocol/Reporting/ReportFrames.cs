using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>By which rails the frames of each word came to this node. Nothing is decided by it.</summary>
internal sealed class ReportFrames
{
    // As many words as somebody may still look at; the ledger keeps the words themselves.
    private const int ReportsMax = 1024;

    private readonly Queue<ReportId> oldestFirst = new();

    // Changed with each frame, and read far more seldom.
    private readonly ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>>.Builder counts =
        ImmutableDictionary.CreateBuilder<ReportId, ImmutableSortedDictionary<LinkId, int>>();

    /// <summary>Frames by word and link, copies and resends counted; a link to another node than the witness carried relayed ones.</summary>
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
