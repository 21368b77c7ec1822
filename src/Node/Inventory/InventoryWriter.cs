using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Inventory;

/// <summary>Commits declared nodes and their labels. Throws an <see cref="RpcException"/> if that is refused.</summary>
internal sealed class InventoryWriter(StatusFeed feed, ClusterClient cluster, NodeOrders orders)
{
    // Well below the audit log's length, in which a server finds that its request was committed.
    private const int EntriesAtOnce = 32;

    public Task<V1.AddNodesReply> AddAsync(V1.AddNodesRequest request, CancellationToken stop)
    {
        var nodes = Checked(() => Read(request));
        return WriteAsync(nodes, isImport: false, ClusterService.Signed(request.By, request.Why), stop);
    }

    /// <param name="isImport">No operator asks for it, so it must not undo a removal, or a change of labels or addresses.</param>
    public async Task<V1.AddNodesReply> WriteAsync(
        List<DeclaredNode> listed,
        bool isImport,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        var status = await feed.ReadCurrentAsync(cluster, stop);
        var nodes = Select(status.Nodes);
        var declarations = InventoryPlan.Declarations(status.Nodes, nodes, audit);

        // Labels that cannot be set are refused before anything is committed.
        if (Checked(() => InventoryPlan.Labels(status.Nodes, nodes, audit)).Count > 0 && !isImport)
        {
            await orders.ReadyAsync(stop);
        }

        var added = declarations.SelectMany(static entry => entry.Nodes).Select(static node => node.Name).ToList();
        if (
            added.Count > 0
            && InventoryRules.WhyNot(status.State, status.TopologyStatus.Topology, added.Count) is { } refusal
        )
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, $"{refusal}. Nothing was added"));
        }

        if (!isImport && InventoryPlan.Conflict(status.Nodes, nodes) is { } conflict)
        {
            const string Advice = "correct the address, or remove the node that is gone. Nothing was changed";
            throw new RpcException(new(StatusCode.FailedPrecondition, $"{conflict}: {Advice}"));
        }

        var corrections = isImport ? [] : InventoryPlan.Corrections(status.Nodes, nodes, audit);
        foreach (var batch in corrections.Chunk(EntriesAtOnce))
        {
            await Task.WhenAll(batch.Select(entry => cluster.CommitOrThrowAsync(entry, stop)));
        }

        foreach (var entry in declarations)
        {
            await cluster.CommitOrThrowAsync(entry with { KeepsRemovals = isImport }, stop);
        }

        // An agent that has joined meanwhile was not declared, and lacks its labels.
        var site = (await feed.ReadAsync().WaitAsync(stop)).Nodes;
        var labels = Checked(() => InventoryPlan.Labels(site, Select(site), audit));
        var changed = new List<NodeId>();
        foreach (var batch in labels.Chunk(EntriesAtOnce))
        {
            var ready = await orders.ReadyAsync(stop);
            var decided = await Task.WhenAll(batch.Select(order => orders.DecideAsync(ready, order, stop)));
            changed.AddRange(decided.SelectMany(static one => one.Decision.Order.Nodes));
        }

        var labelled = changed.Select(site.NameOf).Except(added);
        return new()
        {
            Added = Changed(added),
            Labelled = Changed([.. labelled]),
            Readdressed = Changed([.. corrections.SelectMany(static entry => entry.Ids()).Select(site.NameOf)]),
            KeptAddresses = Changed([.. InventoryPlan.JoinedElsewhere(site, nodes)]),
        };

        List<DeclaredNode> Select(SiteDirectory now) => isImport ? InventoryPlan.Untouched(now, listed) : listed;
    }

    private static V1.ChangedNodes Changed(List<string> names) =>
        new() { Hosts = HostList.Compress(names), Count = (uint)names.Count };

    private static List<DeclaredNode> Read(V1.AddNodesRequest request)
    {
        if (request.Nodes.Count is 0 or > EntryPayload.NodesMax)
        {
            throw new FormatException($"give 1 to {EntryPayload.NodesMax} nodes");
        }

        var repeated = request.Nodes.CountBy(static node => node.Name).FirstOrDefault(static name => name.Value > 1);
        if (repeated.Key is { } name)
        {
            throw new FormatException($"{Spelling.Shown(name)} is listed twice");
        }

        return
        [
            .. request.Nodes.Select(static node =>
                DeclaredNode.Create(
                    node.Name,
                    node.Addresses,
                    node.Labels.Select(static label => new NodeLabel(label.Key, label.Value))
                )
            ),
        ];
    }

    private static T Checked<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw new RpcException(new(StatusCode.InvalidArgument, error.Message));
        }
    }
}
