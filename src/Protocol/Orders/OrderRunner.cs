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

        if (
            State.Orders.Unfinished is null
            && !conditions.IsBusy
            && log.Propose(Decision(request) with { Ticket = request.Ticket })
        )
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

        var isDone = order switch
        {
            Order.Quarantine quarantine => TryEach(order, entry.Index, node =>
                TryQuarantine(quarantine, entry.Index, node) && TryAnnotate(order, entry.Index, node)
            ),
            Order.AnnotateOutages => TryEach(order, entry.Index, node => TryAnnotate(order, entry.Index, node)),
            Order.EndConditions end => TryEach(order, entry.Index, node => TryEnd(end, entry.Index, node)),
            Order.Label label => TryLabel(label, entry.Index),
            Order.Remove => TryRemove(order, entry.Index),
            Order.Approve approve => TryApprove(approve),

            // Applying the decision has already made the change.
            Order.Revoke or Order.Annotate or Order.ChangeIssue => true,
        };
        if (isDone)
        {
            log.Propose(new EntryPayload.OrderDone());
        }
    }

    private EntryPayload.Ordered Decision(EntryPayload.OrderRequested request) =>
        request.Order switch
        {
            Order.Annotate note => TriageRules.Decide(State, note, request.After),
            Order.AnnotateOutages notes => OutageNoteRules.Decide(new(State, activeTopology.Topology), notes),
            Order.ChangeIssue change => TriageRules.Decide(State, change),
            Order.Approve approve => ApprovalRules.Decide(State, activeTopology.Topology, approve, presenceOf),
            Order.Revoke revoke => State.Revocations.Decide(revoke),
            Order.Quarantine or Order.EndConditions or Order.Label or Order.Remove => OrderRules.Decide(
                State,
                activeTopology.Topology,
                request.Order
            ),
        };

    private bool TryAnnotate(Order order, LogIndex index, NodeId node) =>
        OutageNoteRules.TryAppend(new(State, activeTopology.Topology), node, order, index, log);

    private bool TryRemove(Order order, LogIndex index)
    {
        EquatableArray<NodeId> left = [.. order.Nodes.Where(IsListed)];
        return left.Count == 0 || log.Propose(new EntryPayload.AgentsRemoved(left, order.Audit) { Order = index });
    }

    private bool TryApprove(Order.Approve order) =>
        order.Joins.All(join =>
            ApprovalRules.Marked(State, join) is not { } marked || (!conditions.IsBusy && log.Propose(marked))
        );

    /// <summary>One entry for each resulting set of labels.</summary>
    private bool TryLabel(Order.Label order, LogIndex index) =>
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

    private bool TryEach(Order order, LogIndex index, Func<NodeId, bool> tryChange)
    {
        if ((progress.Term, progress.Order) != (log.Term, index))
        {
            progress = (log.Term, index, 0);
        }

        while (progress.Count < order.Nodes.Count && !conditions.IsBusy && tryChange(order.Nodes[progress.Count]))
        {
            progress.Count++;
        }

        return progress.Count == order.Nodes.Count;
    }

    private bool TryQuarantine(Order.Quarantine order, LogIndex index, NodeId node) =>
        !IsListed(node)
        || !QuarantineHolds.IsNew(State, node, order.Reason)
        || conditions.Set(node, QuarantineHolds.For(State.Conditions, node, order.Reason, index), index);

    /// <summary>Skips conditions that were set after the order, because the operator cannot have meant those.</summary>
    private bool TryEnd(Order.EndConditions order, LogIndex index, NodeId node) =>
        State
            .Conditions.ActiveOf(node)
            .Where(record => order.Ends(record) && record.Incident.Index.Value < index.Value)
            .All(record => conditions.Clear(record, order.Audit.By));

    private bool IsListed(NodeId node) => OrderRules.IsListed(State, activeTopology.Topology, node);
}
