using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Runs on the master. It decides operators' orders one at a time and carries each out, including one that an earlier master left
/// unfinished.</summary>
internal sealed class OrderRunner(
    StateVersions states,
    ActiveTopology activeTopology,
    IReplicatedLog log,
    ConditionController conditions,
    Func<NodeId, AgentPresence> presenceOf
)
{
    // How many of the order's nodes are done. The count restarts in a new term, because their uncommitted entries may have been lost.
    private (Term Term, LogIndex Order, int Count) progress;

    private ClusterState State => states.Appended;

    /// <returns>The reason for a refusal. Empty if the decision is appended, or if the order must wait; the caller then repeats the
    /// request.</returns>
    public string Decide(EntryPayload.OrderRequested request)
    {
        if (State.Orders.Find(request.Order.Id) is not null)
        {
            return "";
        }

        if (State.Orders.MayHaveForgotten(request.After))
        {
            return "too many other orders were decided while this one waited; check rasctl audit, and repeat it if it is not there";
        }

        if (State.Orders.Unfinished is null && !conditions.IsBusy && log.Propose(Decision(request)))
        {
            Continue();
        }

        return "";
    }

    /// <summary>Appends what the unfinished order still needs. Entries for many nodes pause while the log has a backlog or the master hands
    /// over (<c>conditions.IsBusy</c>), and a later call continues.</summary>
    public void Continue()
    {
        if (State.Orders.Unfinished is not { Payload: EntryPayload.Ordered { Order: var order } } entry)
        {
            return;
        }

        var isDone = order.Kind switch
        {
            OrderKind.Label => TryLabel(order, entry.Index),
            OrderKind.Remove => TryRemove(order, entry.Index),
            OrderKind.Approve => TryApprove(order),
            // Applying the decision has already made the revocation.
            OrderKind.RevokeHolder or OrderKind.RevokeSerial => true,
            _ => TryChangeConditions(order, entry.Index),
        };
        if (isDone)
        {
            log.Propose(new EntryPayload.OrderDone());
        }
    }

    private EntryPayload.Ordered Decision(EntryPayload.OrderRequested request) =>
        request.Order switch
        {
            { Incident: { } incident } order => TriageRules.Decide(State, order, incident, request.After),
            { Issue: { } issue } order => TriageRules.Decide(State.KnownIssues, order, issue),
            { Kind: OrderKind.Approve } order => ApprovalRules.Decide(
                State,
                activeTopology.Topology,
                order,
                presenceOf
            ),
            { Kind: OrderKind.RevokeHolder or OrderKind.RevokeSerial } order => State.Revocations.Decide(order),
            var order => OrderRules.Decide(State, activeTopology.Topology, order),
        };

    private bool TryRemove(Order order, LogIndex index)
    {
        EquatableArray<NodeId> left = [.. order.Nodes.Where(IsListed)];
        return left.Count == 0 || log.Propose(new EntryPayload.AgentsRemoved(left, order.Audit) { Order = index });
    }

    private bool TryApprove(Order order) =>
        order.Joins.All(join =>
            ApprovalRules.Marked(State, join) is not { } marked || (!conditions.IsBusy && log.Propose(marked))
        );

    /// <summary>One entry for each resulting set of labels.</summary>
    private bool TryLabel(Order order, LogIndex index) =>
        order
            .Nodes.Where(IsListed)
            .Select(node =>
                (Node: node, Before: State.Agents.LabelsOf(node), After: order.Relabel(State.Agents.LabelsOf(node)))
            )
            .Where(static one => one.After != one.Before && one.After.Count <= NodeLabel.CountMax)
            // The hash code of a label set covers only its length and its first and last label, so group by its text to avoid collisions.
            .GroupBy(static one => one.After.ToString())
            .All(same =>
                !conditions.IsBusy
                && log.Propose(
                    new EntryPayload.NodesLabelled(
                        [.. same.Select(static one => one.Node)],
                        same.First().After,
                        order.Audit
                    )
                    {
                        Order = index,
                    }
                )
            );

    private bool TryChangeConditions(Order order, LogIndex index)
    {
        if ((progress.Term, progress.Order) != (log.Term, index))
        {
            progress = (log.Term, index, 0);
        }

        while (progress.Count < order.Nodes.Count && !conditions.IsBusy && TryChange(order.Nodes[progress.Count]))
        {
            progress.Count++;
        }

        return progress.Count == order.Nodes.Count;

        // A release or clear skips conditions that were set after the order, because the operator cannot have meant those.
        bool TryChange(NodeId node) =>
            order.Kind == OrderKind.Quarantine
                ? !IsListed(node)
                    || State.Conditions.IsQuarantined(node)
                    || conditions.Set(node, Condition.OfQuarantine(order.Reason), index)
                : State
                    .Conditions.ActiveOf(node)
                    .Where(record => order.Ends(record) && record.Incident.Index.Value < index.Value)
                    .All(record => conditions.Clear(record, order.Audit.By));
    }

    private bool IsListed(NodeId node) => OrderRules.IsListed(State, activeTopology.Topology, node);
}
