using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Conditions;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Sends an operator's order to the master, and returns its decision. Methods throw an <see cref="RpcException"/> for a refusal.</summary>
internal sealed class NodeOrders(StatusFeed feed, ClusterClient cluster, ConditionTypes types)
{
    public Task<V1.ChangedNodes> QuarantineAsync(V1.QuarantineRequest request, CancellationToken stop)
    {
        if (request.Order != 0)
        {
            throw Invalid("only a release can name an order");
        }

        var order = New(OrderKind.Quarantine, request.By, request.Why);
        var (by, why, _) = order.Warrant;
        var condition = ConditionBounds.Fit(Condition.OfQuarantine($"by {by}{(why.Length > 0 ? $": {why}" : "")}"));
        return SendAsync(request.Hosts, order with { Reason = condition.Reason }, stop);
    }

    public Task<V1.ChangedNodes> ReleaseAsync(V1.QuarantineRequest request, CancellationToken stop) =>
        SendAsync(request.Hosts, New(OrderKind.Release, request.By, request.Why, request.Order), stop);

    public Task<V1.ChangedNodes> ClearAsync(V1.ClearConditionsRequest request, CancellationToken stop)
    {
        if (request.Type == Condition.Quarantine)
        {
            throw Invalid("a quarantine ends with: rasctl nodes release");
        }

        types.Require(request.Type);
        if (System.Text.Encoding.UTF8.GetByteCount(request.Subject) > Condition.MaxLabelBytes)
        {
            throw Invalid($"a subject has at most {Condition.MaxLabelBytes} bytes; rasctl nodes conditions lists them");
        }

        var order = New(OrderKind.Clear, request.By, request.Why, request.Order);
        return SendAsync(request.Hosts, order with { Type = request.Type, Subject = request.Subject }, stop);
    }

    public Task<V1.ChangedNodes> LabelAsync(V1.LabelNodesRequest request, CancellationToken stop) =>
        SendAsync(request.Hosts, Labelling(request), stop);

    internal static Order Labelling(V1.LabelNodesRequest request)
    {
        var added = request.Set.Select(static label => new NodeLabel(label.Key, label.Value)).ToList();
        List<string> keys = [.. added.Select(static label => label.Key), .. request.RemoveKeys];
        var problem =
            keys.Count is 0 or > 2 * NodeLabel.CountMax ? $"set or remove 1 to {2 * NodeLabel.CountMax} labels"
            : !keys.TrueForAll(DnsLabel.IsValid) ? $"a label's key must be {DnsLabel.Form}"
            : !added.TrueForAll(static label => label.IsValid) ? $"a label's value must be {SiteLabel.Form}"
            : keys.Distinct().Count() < keys.Count ? "a label's key is given twice"
            : added.Count > NodeLabel.CountMax ? $"a node has at most {NodeLabel.CountMax} labels"
            : null;
        return problem is null
            ? New(OrderKind.Label, request.By, request.Why) with
            {
                SetLabels = [.. added],
                RemoveKeys = [.. request.RemoveKeys],
            }
            : throw Invalid(problem);
    }

    private static Order New(OrderKind kind, string by, string why, ulong only = 0) =>
        new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)), kind, [], ClusterService.Signed(by, why))
        {
            Only = only <= long.MaxValue ? new((long)only) : throw Invalid($"there is no order {only}"),
        };

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));

    private static RpcException Refused(string why) => new(new(StatusCode.FailedPrecondition, why));

    private static RpcException Refused(EntryPayload.Ordered decision, string hosts) =>
        decision.Refusal switch
        {
            OrderRefusal.Removed => new(new(StatusCode.NotFound, $"{hosts} has been removed. Nothing was changed")),
            OrderRefusal.Replaced => new(
                new(
                    StatusCode.Aborted,
                    $"what is active on {hosts} is not from order {decision.Order.Only}; see rasctl nodes conditions. Nothing was changed"
                )
            ),
            _ => Refused($"{hosts} would have more than {NodeLabel.CountMax} labels; nothing was changed"),
        };

    private async Task<V1.ChangedNodes> SendAsync(string hosts, Order order, CancellationToken stop)
    {
        var status = await ReadyAsync(stop).ConfigureAwait(false);
        var request = new EntryPayload.OrderRequested(
            order with
            {
                Nodes = status.Nodes.All(hosts),
            },
            status.CommitIndex
        );
        await cluster.CommitOrThrowAsync(request, stop).ConfigureAwait(false);

        var book = (await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false)).Book;
        if (book.Orders.Find(order.Id) is not { Payload: EntryPayload.Ordered decision } entry)
        {
            throw new RpcException(
                new(StatusCode.Unknown, "the master has decided, but its decision is no longer here; see rasctl audit")
            );
        }

        var names = decision.Order.Nodes.Select(status.Nodes.NameOf).ToList();
        return decision.Refusal == OrderRefusal.None
            ? new()
            {
                Hosts = HostList.Compress(names),
                Count = (uint)names.Count,
                Order = decision.IsChange ? (ulong)entry.Index.Value : 0,
            }
            : throw Refused(decision, NodeResolver.Shown(names));
    }

    private async Task<NodeStatus> ReadyAsync(CancellationToken stop)
    {
        // Right after an election or a start, this node has not yet read the entry with the cluster's level.
        var status = await feed.WatchAsync(stop)
            .FirstAsync(static one => one.Master is null || one.Book.Lives.ContainsKey(one.Node), stop)
            .ConfigureAwait(false);
        if (status.Master is null)
        {
            throw Refused("this node knows of no master; see rasctl status");
        }

        var level = status.Book.FeatureLevel;
        if (level < FeatureLevels.Supported)
        {
            var behind = NodeResolver.Shown(status.Features.HeldBackBy(level).Select(status.Nodes.NameOf));
            throw Refused(
                behind.Length == 0
                    ? "the cluster is just raising its feature level; try again"
                    : $"this needs feature level {FeatureLevels.Supported}, which is held back by {behind}: start and upgrade rasd there, or remove it from the topology"
            );
        }

        return status;
    }
}
