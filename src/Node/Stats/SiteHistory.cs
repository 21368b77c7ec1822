using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Storage.History;

namespace ClusterRas.Node.Stats;

/// <summary>The boots and outages of all nodes, and which of them are not saved yet. Not thread-safe.</summary>
internal sealed class SiteHistory
{
    // Ten years of daily reboots. A node with more is in a loop, and must not shorten the others' history.
    private const int NodeRowsOrdinary = 8000;

    private readonly Dictionary<NodeId, NodeHistory> nodes = [];
    private readonly Dictionary<long, BootRow> changedBoots = [];
    private readonly Dictionary<long, OutageRow> changedOutages = [];

    public SiteHistory(HistoryRows? stored = null)
    {
        (Extent, NeedsRewrite) = (stored?.Extent ?? default, stored is null);
        foreach (var boot in stored?.Boots ?? [])
        {
            Of(boot.Node).Put(boot);
        }

        foreach (var outage in stored?.Outages ?? [])
        {
            Of(outage.Node).Add(outage);
        }
    }

    public HistoryExtent Extent { get; set; }

    /// <summary>The file is missing, or differs by more than the changed rows.</summary>
    public bool NeedsRewrite { get; set; }

    public IReadOnlyDictionary<NodeId, NodeHistory> Nodes => nodes;

    /// <summary>Where the statistics can begin; null: there are no rows.</summary>
    public long? Start =>
        nodes.Values.Min(static node => node.Boots is [var first, ..] ? first.StartUnixMs : (long?)null) is { } oldest
            ? Math.Max(oldest, Extent.CompleteFrom)
            : null;

    private int Rows => nodes.Values.Sum(static node => node.Rows);

    public NodeHistory Of(NodeId node) => CollectionsMarshal.GetValueRefOrAddDefault(nodes, node, out _) ??= new();

    /// <summary>The boots and outages of the entries up to this one.</summary>
    public int CountUpTo(long index) =>
        nodes.Values.Sum(node =>
            node.Boots.Count(row => row.Id > 0 && row.Id <= index) + node.Outages.Count(row => row.Id <= index)
        );

    /// <summary>A copy of all rows.</summary>
    public HistoryRows ToRows() =>
        new(
            Extent,
            [.. nodes.Values.SelectMany(static node => node.Boots)],
            [.. nodes.Values.SelectMany(static node => node.Outages)]
        );

    /// <summary>Takes over the rows of another history, which must not be used afterwards.</summary>
    public void ReplaceWith(SiteHistory other)
    {
        nodes.Clear();
        foreach (var (id, node) in other.nodes)
        {
            nodes[id] = node;
        }

        (Extent, NeedsRewrite) = (other.Extent, true);
    }

    public void Put(BootRow row)
    {
        Of(row.Node).Put(row);
        if (!NeedsRewrite)
        {
            changedBoots[row.Id] = row;
        }
    }

    /// <param name="replaced">Its place in the node's outages; -1: it is new.</param>
    public void Put(OutageRow row, int replaced)
    {
        if (replaced >= 0)
        {
            Of(row.Node).Outages.RemoveAt(replaced);
        }

        Of(row.Node).Add(row);
        if (!NeedsRewrite)
        {
            changedOutages[row.Id] = row;
        }
    }

    /// <summary>Drops the rows of this entry and of later ones.</summary>
    public void Rewind(long index)
    {
        foreach (var node in nodes.Values)
        {
            node.Boots.RemoveAll(row => Math.Abs(row.Id) >= index);
            node.Outages.RemoveAll(row => row.Id >= index);
        }

        (Extent, NeedsRewrite) = (Extent with { Index = index - 1 }, true);
    }

    /// <summary>Above the limit, drops the oldest rows of the nodes that have very many. If that is not enough, it drops everything
    /// before one time, so that the rates of the remaining period stay right.</summary>
    public void Trim(int rowsMax)
    {
        if (Rows <= rowsMax)
        {
            return;
        }

        var wanted = rowsMax / 10 * 9;
        TrimLargestNodes(wanted);
        if (Rows <= wanted)
        {
            return;
        }

        var cutoff = nodes
            .Values.SelectMany(static node =>
                node.Spans().Select(static span => span.End).Concat(node.Outages.Select(static row => row.StartUnixMs))
            )
            .OrderDescending()
            .ElementAt(wanted);
        cutoff = Math.Min(cutoff, Extent.Newest);
        foreach (var (id, node) in nodes)
        {
            var kept = node.Spans().TakeWhile(span => span.End >= cutoff).ToList();
            var endings = kept.Select(static span => span.Ending?.Id).ToHashSet();
            node.Boots.RemoveRange(0, node.Boots.Count - kept.Count);
            node.Outages.RemoveAll(row => row.StartUnixMs < cutoff && !endings.Contains(row.Id));
            if (kept.Count == 0)
            {
                nodes.Remove(id);
            }
        }

        (Extent, NeedsRewrite) = (Extent with { CompleteFrom = Math.Max(Extent.CompleteFrom, cutoff) }, true);
    }

    /// <summary>What to save, if anything. A caller that fails to save it sets <see cref="NeedsRewrite"/>.</summary>
    public (HistoryRows Rows, bool IsAll)? TakeUnsaved()
    {
        var isAll = NeedsRewrite;
        if (isAll ? nodes.Count == 0 : changedBoots.Count + changedOutages.Count == 0)
        {
            return null;
        }

        var rows = isAll ? ToRows() : new(Extent, [.. changedBoots.Values], [.. changedOutages.Values]);
        changedBoots.Clear();
        changedOutages.Clear();
        NeedsRewrite = false;
        return (rows, isAll);
    }

    private void TrimLargestNodes(int wanted)
    {
        // The largest share with which all fit.
        var (share, left, count) = (int.MaxValue, wanted, nodes.Count);
        foreach (var rows in nodes.Values.Select(static node => node.Rows).Order())
        {
            share = left / count--;
            if (rows > share)
            {
                break;
            }

            left -= rows;
        }

        share = Math.Max(share, NodeRowsOrdinary);
        foreach (var node in nodes.Values.Where(node => node.Rows > share))
        {
            node.KeepNewest(share);
            NeedsRewrite = true;
        }
    }
}
