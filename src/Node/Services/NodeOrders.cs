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
        var (by, why, _) = order.Audit;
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

    public async Task<V1.RemoveNodesReply> RemoveAsync(V1.RemoveNodesRequest request, CancellationToken stop)
    {
        var status = await ReadyAsync(stop);
        var order = New(OrderKind.Remove, request.By, request.Why) with
        {
            Nodes = Removable(status, request),
            IsForced = request.Force,
        };
        var (decision, _) = await DecideAsync(status, order, stop);
        return new()
        {
            Hosts = HostList.Compress(decision.Order.Nodes.Select(status.Nodes.NameOf)),
            Count = (uint)decision.Order.Nodes.Count,
            QuarantinedHosts = HostList.Compress(decision.Quarantined.Select(status.Nodes.NameOf)),
        };
    }

    /// <summary>The current state, once the cluster can take orders.</summary>
    public async Task<NodeStatus> ReadyAsync(CancellationToken stop)
    {
        if ((await feed.ReadAsync().WaitAsync(stop)).Master is null)
        {
            throw Refused("this node knows of no master; see rasctl status");
        }

        await feed.ReadCurrentAsync(cluster, stop);

        // Right after an election or a start, the entry with the cluster's level may still be on its way.
        return await feed.WatchAsync(stop).FirstAsync(static one => one.State.NodeBoots.ContainsKey(one.Node), stop);
    }

    /// <param name="status">From which the order was made.</param>
    /// <returns>The accepted order, and the index of its audit entry; 0: it changed nothing.</returns>
    public async Task<(EntryPayload.Ordered Decision, ulong Index)> DecideAsync(
        NodeStatus status,
        Order order,
        CancellationToken stop
    )
    {
        await cluster.CommitOrThrowAsync(new EntryPayload.OrderRequested(order, status.CommitIndex), stop);

        var state = (await feed.ReadAsync().WaitAsync(stop)).State;
        if (state.Orders.Find(order.Id) is not { Payload: EntryPayload.Ordered decision } entry)
        {
            throw new RpcException(
                new(StatusCode.Unknown, "the master has decided, but its decision is no longer here; see rasctl audit")
            );
        }

        return decision.Refusal == OrderRefusal.None
            ? (decision, decision.IsChange ? (ulong)entry.Index.Value : 0)
            : throw Refused(decision, NodeResolver.Shown(decision.Order.Nodes.Select(status.Nodes.NameOf)));
    }

    internal static Order New(OrderKind kind, AuditDetails audit) =>
        new(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)), kind, [], audit);

    /// <summary>Checks what is not in the log. The master checks for quarantines.</summary>
    internal static EquatableArray<NodeId> Removable(NodeStatus status, V1.RemoveNodesRequest request)
    {
        var site = status.Nodes;
        var nodes = site.All(request.Hosts);
        Refuse(static node => !node.IsAgent, "servers are removed from the topology, with rasctl topology apply");
        Refuse(
            node =>
                !request.Force
                && !site.Agents.Expected.ContainsKey(node)
                && status.HealthOf(node) is not (NodeHealth.AgentDown or NodeHealth.Unheard),
            "rasd may still be running there; stop it first, or use --force"
        );
        return nodes;

        void Refuse(Func<NodeId, bool> isRefused, string why)
        {
            if (NodeResolver.Shown(nodes.Where(isRefused).Select(site.NameOf)) is { Length: > 0 } hosts)
            {
                throw NotRemoved(hosts, why);
            }
        }
    }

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
        New(kind, ClusterService.Signed(by, why)) with
        {
            Only = IndexOf(only),
        };

    internal static LogIndex IndexOf(ulong order) =>
        order <= long.MaxValue ? new((long)order) : throw Invalid($"there is no order {order}");

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));

    private static RpcException Refused(string why) => new(new(StatusCode.FailedPrecondition, why));

    private static RpcException NotRemoved(string hosts, string why) =>
        Refused($"cannot remove {hosts}: {why}. Nothing was removed");

    private static RpcException Refused(EntryPayload.Ordered decision, string hosts) =>
        decision.Refusal switch
        {
            OrderRefusal.Removed => new(new(StatusCode.NotFound, $"{hosts} has been removed. Nothing was changed")),
            OrderRefusal.Replaced when decision.Order.Issue is { } issue => new(
                new(
                    StatusCode.Aborted,
                    $"the issue {issue.Signature} has been changed meanwhile; see rasctl issues. Nothing was changed"
                )
            ),
            OrderRefusal.Replaced => new(
                new(
                    StatusCode.Aborted,
                    $"what is active on {hosts} is not from order {decision.Order.Only}; see rasctl nodes conditions. Nothing was changed"
                )
            ),
            OrderRefusal.Quarantined => NotRemoved(
                hosts,
                "that would end a quarantine. Use rasctl nodes approve if the machine has moved, or --force if it is gone"
            ),
            OrderRefusal.TooManyRevocations => Refused(
                $"the ledger holds at most {RevocationRecord.CountMax} revocations; use rasctl pki revoke, and copy ca.crl to every server"
            ),
            OrderRefusal.NotApprovable => Refused(
                $"cannot approve {decision.Order.Joins[0].Name}: {decision.Order.Reason}"
            ),
            OrderRefusal.TooManyNotes => Refused(
                $"incident {decision.Order.Incident} has reached the limit of {IncidentNote.CountMax} notes and changes of owner; continue in a ticket"
            ),
            OrderRefusal.Taken => Refused(
                $"{decision.Order.Owner} has taken incident {decision.Order.Incident}; ask them, or use force. Nothing was changed"
            ),
            OrderRefusal.TooManyIssues => Refused(
                $"the limit of {KnownIssues.CountMax} known issues is reached; remove one with rasctl issues remove"
            ),
            OrderRefusal.NoSuchIssue when decision.Order.Kind == OrderKind.MarkKnown => Invalid(
                $"{decision.Order.Issue?.Signature} is not a known issue yet, so it needs a note"
            ),
            OrderRefusal.NoSuchIssue => new(
                new(
                    StatusCode.NotFound,
                    $"{decision.Order.Issue?.Signature} is not a known issue; rasctl issues lists them"
                )
            ),
            _ => Refused($"{hosts} would have more than {NodeLabel.CountMax} labels; nothing was changed"),
        };

    private async Task<V1.ChangedNodes> SendAsync(string hosts, Order order, CancellationToken stop)
    {
        var status = await ReadyAsync(stop);
        var (decision, index) = await DecideAsync(status, order with { Nodes = status.Nodes.All(hosts) }, stop);
        var names = decision.Order.Nodes.Select(status.Nodes.NameOf).ToList();
        return new()
        {
            Hosts = HostList.Compress(names),
            Count = (uint)names.Count,
            Order = index,
        };
    }

    /// <summary>Fails, naming the members that hold the feature level back, until the cluster has the level of a feature.</summary>
    public static void RequireLevel(NodeStatus status, int needed)
    {
        var level = status.State.FeatureLevel;
        if (level < needed)
        {
            var behind = NodeResolver.Shown(status.Features.HeldBackBy(level).Select(status.Nodes.NameOf));
            throw Refused(
                behind.Length == 0
                    ? "the cluster is just raising its feature level; try again"
                    : $"this needs feature level {needed}, which is held back by {behind}: start and upgrade rasd there, or remove it from the topology"
            );
        }
    }
}
