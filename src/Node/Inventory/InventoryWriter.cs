using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Inventory;

/// <summary>Commits declared nodes and their labels. Throws an <see cref="RpcException"/> if that is refused.</summary>
internal sealed class InventoryWriter(
    StatusFeed feed,
    ClusterClient cluster,
    CommandExecutor commands,
    UntrackedCommands untracked
)
{
    // Well below the audit log's length, in which a server finds that its request was committed.
    private const int EntriesAtOnce = 32;

    public async Task<V1.AddNodesReply> AddAsync(V1.AddNodesRequest request, ServerCallContext context)
    {
        var nodes = Checked(() => Read(request));
        var call = commands.Begin(context, request, request.By, request.Why);
        V1.AddNodesReply? reply = null;
        var outcome = await commands.RunAsync(call, Prepare);
        return reply ?? Reply(outcome.After.Nodes, nodes, [], [], []);

        CommandPlan Prepare(NodeStatus status) =>
            HasWork(status, nodes, isImport: false, call.Audit)
                ? new CommandPlan.Steps(async () =>
                {
                    reply = await WriteAsync(status, nodes, isImport: false, call.Audit, call.Stop);
                    return [];
                })
                : new CommandPlan.Nothing();
    }

    /// <summary>No operator asks for this, so it does not undo a removal, or a change of labels or addresses.</summary>
    public async Task ImportAsync(List<DeclaredNode> listed, AuditDetails audit, CancellationToken stop)
    {
        var status = await feed.ReadCurrentAsync(cluster, stop);
        if (HasWork(status, InventoryPlan.Untouched(status.Nodes, listed), isImport: true, audit))
        {
            await WriteAsync(status, listed, isImport: true, audit, stop);
        }
    }

    /// <summary>Refuses what cannot be done, before anything is committed.</summary>
    private static bool HasWork(NodeStatus status, List<DeclaredNode> nodes, bool isImport, AuditDetails audit)
    {
        var labels = Checked(() => InventoryPlan.Labels(status.Nodes, nodes, audit));
        var added = InventoryPlan.Declarations(status.Nodes, nodes, audit).Sum(static entry => entry.Nodes.Count);
        if (added > 0 && InventoryRules.WhyNot(status.State, status.TopologyStatus.Topology, added) is { } refusal)
        {
            throw new RpcException(new(StatusCode.FailedPrecondition, $"{refusal}. Nothing was added"));
        }

        if (!isImport && InventoryPlan.Conflict(status.Nodes, nodes) is { } conflict)
        {
            const string Advice = "correct the address, or remove the node that is gone. Nothing was changed";
            throw new RpcException(new(StatusCode.FailedPrecondition, $"{conflict}: {Advice}"));
        }

        return added + labels.Count > 0
            || (!isImport && InventoryPlan.Corrections(status.Nodes, nodes, audit).Count > 0);
    }

    private async Task<V1.AddNodesReply> WriteAsync(
        NodeStatus status,
        List<DeclaredNode> listed,
        bool isImport,
        AuditDetails audit,
        CancellationToken stop
    )
    {
        var nodes = Select(status.Nodes);
        var declarations = InventoryPlan.Declarations(status.Nodes, nodes, audit);
        var corrections = isImport ? [] : InventoryPlan.Corrections(status.Nodes, nodes, audit);
        foreach (var batch in corrections.Chunk(EntriesAtOnce))
        {
            await Task.WhenAll(batch.Select(entry => cluster.CommitOrThrowAsync(entry, stop)));
        }

        foreach (var entry in declarations)
        {
            await cluster.CommitOrThrowAsync(entry with { KeepsRemovals = isImport }, stop);
        }

        // The master leaves out the nodes that another operator has just added, or that have just joined.
        var declared = await feed.ReadAsync().WaitAsync(stop);
        var added = declared
            .State.Audit.Entries.Select(static entry => entry.Payload)
            .OfType<EntryPayload.NodesDeclared>()
            .Where(entry => entry.Audit == audit)
            .SelectMany(static entry => entry.Nodes)
            .Select(static node => node.Name)
            .Intersect(declarations.SelectMany(static entry => entry.Nodes).Select(static node => node.Name));

        // An agent that has joined meanwhile lacks its labels.
        var site = declared.Nodes;
        var labels = Checked(() => InventoryPlan.Labels(site, Select(site), audit));
        var changed = new List<NodeId>();
        foreach (var batch in labels.Chunk(EntriesAtOnce))
        {
            var current = await feed.ReadAsync().WaitAsync(stop);
            var decided = await Task.WhenAll(batch.Select(order => untracked.OrderAsync(current, order, stop)));
            changed.AddRange(decided.SelectMany(static labelled => labelled));
        }

        return Reply(site, nodes, [.. added], changed, corrections.SelectMany(static entry => entry.Ids()));

        List<DeclaredNode> Select(SiteDirectory now) => isImport ? InventoryPlan.Untouched(now, listed) : listed;
    }

    private static V1.AddNodesReply Reply(
        SiteDirectory site,
        List<DeclaredNode> nodes,
        List<string> added,
        IEnumerable<NodeId> labelled,
        IEnumerable<NodeId> readdressed
    ) =>
        new()
        {
            Added = Changed(added),
            Labelled = Changed([.. labelled.Select(site.NameOf).Except(added)]),
            Readdressed = Changed([.. readdressed.Select(site.NameOf)]),
            KeptAddresses = Changed([.. InventoryPlan.JoinedElsewhere(site, nodes)]),
        };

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
