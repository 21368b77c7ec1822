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
        var (client, request) = (new Nodes.NodesClient(asked.Channel), filter.Clone());
        var nodes = new List<NodeView>();
        while (true)
        {
            request.Count = (uint)Math.Min(wanted - nodes.Count, PageCountMax);
            var page = await asked
                .CallAsync(
                    (_, options) => client.ListNodesAsync(request, options),
                    TimeSpan.Zero,
                    filter.Strict ? "rasctl nodes lists every node" : "check the cluster: rasctl status",
                    stop
                )
                .ConfigureAwait(false);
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
