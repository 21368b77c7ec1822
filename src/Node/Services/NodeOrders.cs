using ClusterRas.Fabric;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Commands;
using ClusterRas.Node.Conditions;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>The commands that quarantine, release, clear, label and remove nodes.</summary>
internal sealed class NodeOrders(CommandExecutor commands, ConditionTypes types)
{
    private const int HoldsListedMax = 100;

    public async Task<V1.ChangedNodes> QuarantineAsync(V1.QuarantineRequest request, ServerCallContext context)
    {
        if (request.Order != 0)
        {
            throw Invalid("only a release can name an order");
        }

        var call = commands.Begin(context, request, request.By, request.Why);
        var outcome = await commands.OrderAsync(call, status =>
        {
            EquatableArray<OutageNote> notes = [.. OutageOrders.Fields(request.Ticket, request.Due)];
            if (notes.Count > 0)
            {
                OutageOrders.RequireFeature(status, "a ticket or a due date");
            }

            return new Order.Quarantine(QuarantineReason(call.Audit), call.Audit)
            {
                Nodes = status.Nodes.All(request.Hosts),
                Notes = notes,
            };
        });
        return ChangedBy(outcome);
    }

    public async Task<V1.ChangedNodes> ReleaseAsync(V1.QuarantineRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        var order = new Order.Release(call.Audit) { Only = IndexOf(request.Order) };
        var outcome = await commands.OrderAsync(call, status =>
            order with
            {
                Nodes = status.Nodes.All(request.Hosts, RemovedButHeld(status)),
            }
        );
        var reply = ChangedBy(outcome);
        if (outcome.Change is { Payload: EntryPayload.Ordered { Order: Order.Release done } } entry)
        {
            var (conditions, site) = (outcome.After.State.Conditions, outcome.After.Nodes);
            reply.EndedHolds.AddRange(Listed(QuarantineHolds.EndedBy(conditions, done, entry.Index), site));
            reply.RemainingHolds.AddRange(Listed(done.Nodes.SelectMany(conditions.HoldsOf), site));
        }

        return reply;
    }

    public Task<V1.ChangedNodes> ClearAsync(V1.ClearConditionsRequest request, ServerCallContext context)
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

        var call = commands.Begin(context, request, request.By, request.Why);
        var order = new Order.Clear(request.Type, request.Subject, call.Audit) { Only = IndexOf(request.Order) };
        return SendAsync(call, request.Hosts, order);
    }

    public Task<V1.ChangedNodes> LabelAsync(V1.LabelNodesRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        return SendAsync(call, request.Hosts, Labelling(request, call.Audit));
    }

    public async Task<V1.RemoveNodesReply> RemoveAsync(V1.RemoveNodesRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        var outcome = await commands.OrderAsync(call, status => new Order.Remove(request.Force, call.Audit)
        {
            Nodes = Removable(status, request),
        });
        var (removed, decision) = (ChangedBy(outcome), outcome.Change?.Payload as EntryPayload.Ordered);
        return new()
        {
            Hosts = removed.Hosts,
            Count = removed.Count,
            QuarantinedHosts = HostList.Compress((decision?.Quarantined ?? []).Select(outcome.After.Nodes.NameOf)),
        };
    }

    /// <summary>A condition has less room for its reason than the audit entry, which keeps all of it.</summary>
    internal static string QuarantineReason(AuditDetails audit)
    {
        const string Marker = "... (see rasctl audit)";
        var whole = $"by {audit.By}{(audit.Why.Length > 0 ? $": {audit.Why}" : "")}";
        return Fit(whole).Length == whole.Length ? Fit(whole) : Fit(Marker + whole)[Marker.Length..] + Marker;

        static string Fit(string reason) => ConditionBounds.Fit(Condition.OfQuarantine(reason)).Reason;
    }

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
                throw new RpcException(
                    new(StatusCode.FailedPrecondition, $"cannot remove {hosts}: {why}. Nothing was removed")
                );
            }
        }
    }

    internal static Order.Label Labelling(V1.LabelNodesRequest request, AuditDetails audit)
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
        return problem is null ? new([.. added], [.. request.RemoveKeys], audit) : throw Invalid(problem);
    }

    internal static LogIndex IndexOf(ulong order) =>
        order <= long.MaxValue ? new((long)order) : throw Invalid($"there is no order {order}");

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));

    internal static IEnumerable<NodeId> RemovedButHeld(NodeStatus status) =>
        Enumerable
            .Range(0, Limits.NodeCountMax)
            .Select(static id => new NodeId(id))
            .Where(node => status.Nodes.FindNode(node) is null && status.State.Conditions.IsQuarantined(node));

    /// <summary>The holds that one order has set on many nodes are one item.</summary>
    private static IEnumerable<V1.QuarantineHold> Listed(IEnumerable<ConditionRecord> holds, SiteDirectory site) =>
        holds
            .GroupBy(static hold => hold.Order == default ? hold.Incident.Index.Value : hold.Order.Value)
            .OrderBy(static same => same.Key)
            .Take(HoldsListedMax)
            .Select(same => new V1.QuarantineHold
            {
                Hosts = HostList.Compress(same.Select(hold => site.NameOf(hold.Node))),
                Reason = same.First().Condition.Reason,
                Order = (ulong)same.Key,
            });

    internal static V1.ChangedNodes ChangedBy(CommandOutcome outcome)
    {
        var nodes = (outcome.Change?.Payload as EntryPayload.Ordered)?.Order.Nodes ?? [];
        return new()
        {
            Hosts = HostList.Compress(nodes.Select(outcome.After.Nodes.NameOf)),
            Count = (uint)nodes.Count,
            Order = outcome.Index,
        };
    }

    private async Task<V1.ChangedNodes> SendAsync(CommandCall call, string hosts, Order order) =>
        ChangedBy(await commands.OrderAsync(call, status => order with { Nodes = status.Nodes.All(hosts) }));
}
