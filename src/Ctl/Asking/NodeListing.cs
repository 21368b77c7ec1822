using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Asking;

/// <summary>Reads the pages of <c>Nodes.ListNodes</c>.</summary>
internal static class NodeListing
{
    private const int PageCountMax = 1000;

    /// <summary>The first <paramref name="wanted"/> matching nodes, as one reply.</summary>
    public static async Task<ListNodesReply> ListNodesAsync(
        this ReachedNode asked,
        ListNodesRequest filter,
        int wanted,
        CancellationToken stop
    )
    {
        var request = filter.Clone();
        var advice = filter.Strict ? "rasctl nodes lists every node" : ReachedNode.CheckCluster;
        var nodes = new List<NodeView>();
        while (true)
        {
            request.Count = (uint)Math.Min(wanted - nodes.Count, PageCountMax);
            var page = await asked.ReadAsync(asked.Nodes.ListNodesAsync, request, advice, stop);
            nodes.AddRange(page.Nodes);
            if (!page.More || page.Nodes.Count == 0 || nodes.Count >= wanted)
            {
                page.Nodes.Clear();
                page.Nodes.Add(nodes);
                return page;
            }

            (request.After, request.Strict) = (nodes[^1].Name, false);
        }
    }
}
