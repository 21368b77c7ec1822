using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Turns the master's decision on an order into the result for its caller.</summary>
public static class OrderResults
{
    private const int HostsLength = 200;

    /// <param name="index">That of the decision's entry.</param>
    public static CommandResult Of(LogIndex index, EntryPayload.Ordered decision, Func<NodeId, string> nameOf)
    {
        if (decision.Refusal == OrderRefusal.None)
        {
            return decision.IsChange ? new CommandResult.Done(index) : new CommandResult.Unchanged();
        }

        var (kind, reason) = Explain(decision, HostList.Compress(decision.Order.Nodes.Select(nameOf), HostsLength));
        return new CommandResult.Refused(kind, reason);
    }

    private static (RefusalKind, string) Explain(EntryPayload.Ordered decision, string hosts) =>
        (decision.Refusal, decision.Order) switch
        {
            (OrderRefusal.Removed, _) => (RefusalKind.NotFound, $"{hosts} has been removed. Nothing was changed"),
            (OrderRefusal.Replaced, Order.ChangeIssue change) => (
                RefusalKind.Replaced,
                $"the issue {change.Issue?.Signature} has been changed meanwhile; see rasctl issues. Nothing was changed"
            ),
            (OrderRefusal.Replaced, Order.EndConditions end) => (
                RefusalKind.Replaced,
                $"what is active on {hosts} is not from order {end.Only}; see rasctl nodes conditions. Nothing was changed"
            ),
            (OrderRefusal.NoSuchIssue, Order.ChangeIssue { Change: IssueChange.MarkKnown } change) => (
                RefusalKind.Invalid,
                $"{change.Issue?.Signature} is not a known issue yet, so it needs a note"
            ),
            (OrderRefusal.NoSuchIssue, Order.ChangeIssue change) => (
                RefusalKind.NotFound,
                $"{change.Issue?.Signature} is not a known issue; rasctl issues lists them"
            ),
            _ => (RefusalKind.Precondition, Obstacle(decision, hosts)),
        };

    private static string Obstacle(EntryPayload.Ordered decision, string hosts) =>
        (decision.Refusal, decision.Order) switch
        {
            (OrderRefusal.Quarantined, _) =>
                $"cannot remove {hosts}: that would end a quarantine. Use rasctl nodes approve if the machine has moved, or --force if it is gone. Nothing was removed",
            (OrderRefusal.TooManyHolds, _) =>
                $"{hosts} would have more than {QuarantineHolds.PerNodeMax} holds; end one with rasctl nodes release --order. Nothing was changed",
            (OrderRefusal.TooManyLabels, _) =>
                $"{hosts} would have more than {NodeLabel.CountMax} labels; nothing was changed",
            (OrderRefusal.TooManyRevocations, _) =>
                $"the ledger holds at most {RevocationRecord.CountMax} revocations; use rasctl pki revoke, and copy ca.crl to every server",
            (OrderRefusal.TooManyIssues, _) =>
                $"the limit of {KnownIssues.CountMax} known issues is reached; remove one with rasctl issues remove",
            (OrderRefusal.NotApprovable, Order.Approve { Joins: [var join, ..] } approve) =>
                $"cannot approve {join.Name}: {approve.Obstacle}. Nothing was approved",
            (OrderRefusal.TooManyNotes, Order.Annotate note) =>
                $"incident {note.Incident} has reached the limit of {IncidentNote.CountMax} notes and changes of owner; continue in a ticket",
            (OrderRefusal.Taken, Order.Annotate note) =>
                $"{note.Owner} has taken incident {note.Incident}; ask them, or use force. Nothing was changed",
            (OrderRefusal.TooManyNotes, _) =>
                $"the outage of {hosts} has reached its limit of notes; continue in a ticket. Nothing was changed",
            (OrderRefusal.Taken, Order.AnnotateOutages notes) =>
                $"{notes.Owner} owns the outage of {hosts}; ask them, or use --force. Nothing was changed",
            (OrderRefusal.InService, _) =>
                $"no node of {hosts} is out of service; rasctl nodes out lists those that are. Nothing was changed",
            _ => $"the master refused it: {decision.Refusal}",
        };
}
