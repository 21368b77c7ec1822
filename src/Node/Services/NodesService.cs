using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Lists, labels, quarantines and removes servers and agents.</summary>
internal sealed class NodesService(
    StatusFeed feed,
    NodeOrders orders,
    OutageOrders outages,
    Conditions.ConditionTypes conditionTypes,
    Agents.JoinApprovals approvals,
    Inventory.InventoryWriter inventory,
    Archive.ArchiveAccess archive
) : V1.Nodes.NodesBase
{
    public override async Task<V1.ListNodesReply> ListNodes(V1.ListNodesRequest request, ServerCallContext context)
    {
        if (request.Labels.Count > NodeLabel.CountMax)
        {
            throw Refused(StatusCode.InvalidArgument, $"a filter has at most {NodeLabel.CountMax} labels");
        }

        var hosts = request.Hosts.Length == 0 ? null : NodeResolver.Parse(request.Hosts);
        var status = await feed.ReadAsync().WaitAsync(context.CancellationToken);
        if (request.Strict)
        {
            RequireKnown(status.Nodes, request, hosts);
            conditionTypes.Require(request.ConditionType);
        }

        return Filtered(() => NodeMessages.List(status, request, hosts, RasdHost.Version));
    }

    public override async Task<V1.GetHeatMapReply> GetHeatMap(V1.GetHeatMapRequest request, ServerCallContext context)
    {
        var status = await feed.ReadAsync().WaitAsync(context.CancellationToken);
        return Filtered(() => HeatMap.Of(status, request, RasdHost.Version));
    }

    public override async Task<V1.GetNodeHistoryReply> GetNodeHistory(
        V1.GetNodeHistoryRequest request,
        ServerCallContext context
    )
    {
        var stop = context.CancellationToken;
        var status = await feed.ReadAsync().WaitAsync(stop);
        var node = status.Nodes.FindEver(request.Name)
            ?? throw Refused(StatusCode.NotFound, $"no server or agent {Spelling.Shown(request.Name)}");
        var (reply, warning) = await archive.TryReadAsync(
            status,
            lag: 0,
            reader =>
                Stats.NodeHistoryMessages.Of(
                    status,
                    node,
                    reader?.History.Of(node) ?? new(),
                    new(status, reader),
                    reader?.HoldsSince(node, 0)
                ),
            stop
        );
        if (warning is not null)
        {
            reply.Warnings.Add(warning);
        }

        return reply;
    }

    public override Task<V1.AddNodesReply> AddNodes(V1.AddNodesRequest request, ServerCallContext context) =>
        inventory.AddAsync(request, context);

    public override async Task<V1.LabelNodesReply> LabelNodes(V1.LabelNodesRequest request, ServerCallContext context)
    {
        var changed = await orders.LabelAsync(request, context);
        return new() { Hosts = changed.Hosts, Count = changed.Count };
    }

    public override Task<V1.RemoveNodesReply> RemoveNodes(V1.RemoveNodesRequest request, ServerCallContext context) =>
        orders.RemoveAsync(request, context);

    public override Task<V1.ListRefusedJoinsReply> ListRefusedJoins(
        V1.ListRefusedJoinsRequest request,
        ServerCallContext context
    ) => Task.FromResult(approvals.List(request));

    public override Task<V1.ChangedNodes> ApproveJoins(V1.ApproveJoinsRequest request, ServerCallContext context) =>
        approvals.ApproveAsync(request, context);

    public override Task<V1.ChangedNodes> QuarantineNodes(V1.QuarantineRequest request, ServerCallContext context) =>
        orders.QuarantineAsync(request, context);

    public override Task<V1.ChangedNodes> ReleaseNodes(V1.QuarantineRequest request, ServerCallContext context) =>
        orders.ReleaseAsync(request, context);

    public override Task<V1.ChangedNodes> ClearConditions(
        V1.ClearConditionsRequest request,
        ServerCallContext context
    ) => orders.ClearAsync(request, context);

    public override async Task<V1.ListOutagesReply> ListOutages(
        V1.ListOutagesRequest request,
        ServerCallContext context
    )
    {
        var status = await feed.ReadAsync().WaitAsync(context.CancellationToken);
        var isNamed = request.Hosts.Length > 0 ? status.Nodes.Matcher(request.Hosts) : static _ => true;
        var hasLabels = status.Nodes.LabelMatcher(request.Labels);
        return OutageMessages.List(status, request, node => isNamed(node) && hasLabels(node));
    }

    public override Task<V1.ChangedNodes> TakeOutages(V1.TakeOutagesRequest request, ServerCallContext context) =>
        outages.TakeAsync(request, context);

    public override Task<V1.ChangedNodes> NoteOutages(V1.NoteOutagesRequest request, ServerCallContext context) =>
        outages.NoteAsync(request, context);

    private static T Filtered<T>(Func<T> select)
    {
        try
        {
            return select();
        }
        catch (FormatException error)
        {
            throw Refused(StatusCode.InvalidArgument, error.Message);
        }
    }

    private static void RequireKnown(SiteDirectory site, V1.ListNodesRequest request, HostList? hosts)
    {
        if (hosts is not null)
        {
            site.RequireKnown(hosts);
        }

        foreach (var label in request.Labels)
        {
            site.RequireLabel(label.Key, label.Value);
        }
    }

    private static RpcException Refused(StatusCode code, string why) => new(new Status(code, why));
}
