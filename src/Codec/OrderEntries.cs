using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Operators' orders as generated messages and back.</summary>
internal static class OrderEntries
{
    public static V1.Order Write(Order order, V1.Warrant audit)
    {
        var wire = Details(order);
        (wire.Id, wire.Warrant) = (order.Id, audit);
        wire.Nodes.Add(order.Nodes.Select(static node => (uint)node.Value));
        wire.Notes.Add(order.Notes.Select(OutageEntries.Write));
        return wire;
    }

    public static Order Read(V1.Order? message, AuditDetails audit, ref FieldCheck check)
    {
        var wire = message ?? new();
        var order = Details(wire, audit, ref check);
        if (order is null)
        {
            check.Refuse("an order is missing or out of range");
        }

        return (order ?? new Order.Release(audit)) with
        {
            Id = wire.Id,
            Nodes = AgentEntries.Nodes(wire.Nodes, ref check),
            Notes = OutageEntries.Notes(wire, ref check),
        };
    }

    public static OrderRefusal Read(V1.OrderRefusal wire, ref FieldCheck check)
    {
        if (!Enum.IsDefined(wire))
        {
            check.Refuse("an order's refusal is unknown");
        }

        return (OrderRefusal)wire;
    }

    private static V1.Order Details(Order order) =>
        order switch
        {
            Order.Quarantine quarantine => new() { Kind = V1.OrderKind.Quarantine, Reason = quarantine.Reason },
            Order.Release release => new() { Kind = V1.OrderKind.Release, Only = (ulong)release.Only.Value },
            Order.Clear clear => new()
            {
                Kind = V1.OrderKind.Clear,
                Type = clear.Type,
                Subject = clear.Subject,
                Only = (ulong)clear.Only.Value,
            },
            Order.Label label => new()
            {
                Kind = V1.OrderKind.Label,
                SetLabels = { AgentEntries.Write(label.Added) },
                RemoveKeys = { label.RemovedKeys },
            },
            Order.Remove remove => new() { Kind = V1.OrderKind.Remove, Forced = remove.IsForced },
            Order.Approve approve => new()
            {
                Kind = V1.OrderKind.Approve,
                Joins = { approve.Joins.Select(Write) },
                Reason = approve.Obstacle,
            },
            Order.Revoke revoke => new()
            {
                Kind = revoke.IsSerial ? V1.OrderKind.RevokeSerial : V1.OrderKind.RevokeHolder,
                Subject = revoke.Subject,
            },
            Order.AnnotateOutages notes => new()
            {
                Kind = V1.OrderKind.AnnotateOutages,
                Forced = notes.IsForced,
                Owner = notes.Owner,
            },
            Order.Annotate note => new()
            {
                Kind = V1.OrderKind.Note + (int)note.Kind,
                Incident = (ulong)(note.Incident?.Index.Value ?? 0),
                NoteCount = (uint)note.NoteCount,
                Owner = note.Owner,
                Forced = note.IsForced,
            },
            Order.ChangeIssue change => new()
            {
                Kind = V1.OrderKind.MarkKnown + (int)change.Change,
                Issue = change.Issue is { } issue ? IssueMessages.Write(issue) : null,
                Only = (ulong)change.Only.Value,
                Transitions = { change.Transitions.Select(static index => (ulong)index.Value) },
            },
        };

    /// <returns>Null: it is not valid.</returns>
    private static Order? Details(V1.Order wire, AuditDetails audit, ref FieldCheck check)
    {
        var (reason, subject) = (check.Text(wire.Reason, "reason"), check.Text(wire.Subject, "subject"));
        var only = check.Index(wire.Only, "order");
        return wire.Kind switch
        {
            V1.OrderKind.Quarantine when Condition.OfQuarantine(reason).IsValid => new Order.Quarantine(reason, audit),
            V1.OrderKind.Release => new Order.Release(audit) { Only = only },
            V1.OrderKind.Clear => new Order.Clear(check.Text(wire.Type, "type"), subject, audit) { Only = only },
            V1.OrderKind.Label => new Order.Label(
                AgentEntries.Labels(wire.SetLabels, ref check),
                check.Fits(wire.RemoveKeys.Count, 2 * NodeLabel.CountMax, "label keys") ? [.. wire.RemoveKeys] : [],
                audit
            ),
            V1.OrderKind.Remove => new Order.Remove(wire.Forced, audit),
            V1.OrderKind.AnnotateOutages => new Order.AnnotateOutages(wire.Forced, audit)
            {
                Owner = check.Text(wire.Owner, "owner"),
            },
            V1.OrderKind.Approve => new Order.Approve(Joins(wire, ref check), audit) { Obstacle = reason },
            V1.OrderKind.RevokeHolder => new Order.Revoke(IsSerial: false, subject, audit),
            V1.OrderKind.RevokeSerial when subject.Length == 0 || RevocationRecord.IsSerial(subject) =>
                new Order.Revoke(IsSerial: true, subject, audit),
            >= V1.OrderKind.Note and <= V1.OrderKind.Untake => new Order.Annotate(
                (NoteKind)(wire.Kind - V1.OrderKind.Note),
                wire.Incident == 0 ? null : check.Incident(wire.Incident),
                audit
            )
            {
                NoteCount = check.Count(wire.NoteCount, "note count"),
                Owner = check.Text(wire.Owner, "owner"),
                IsForced = wire.Forced,
            },
            >= V1.OrderKind.MarkKnown and <= V1.OrderKind.ForgetIssue => new Order.ChangeIssue(
                (IssueChange)(wire.Kind - V1.OrderKind.MarkKnown),
                Issue(wire.Issue, ref check),
                audit
            )
            {
                Only = only,
                Transitions = Transitions(wire, ref check),
            },
            _ => null,
        };
    }

    private static IssueDetails? Issue(V1.IssueDetails? wire, ref FieldCheck check)
    {
        var issue = wire is null ? null : IssueMessages.Read(wire);
        if (issue?.Problem() is { } problem)
        {
            check.Refuse(problem);
        }

        return issue;
    }

    private static EquatableArray<LogIndex> Transitions(V1.Order wire, ref FieldCheck check)
    {
        var fits = check.Fits(wire.Transitions.Count, KnownIssue.TransitionsMax, "transitions");
        var indexes = new LogIndex[fits ? wire.Transitions.Count : 0];
        for (var at = 0; at < indexes.Length; at++)
        {
            indexes[at] = check.Index(wire.Transitions[at], "transition");
        }

        return [.. indexes];
    }

    private static V1.WaitingJoin Write(WaitingJoin join) =>
        new()
        {
            Name = join.Name,
            Source = join.Source,
            BootHigh = LogWriter.High(join.Boot.Value),
            BootLow = LogWriter.Low(join.Boot.Value),
        };

    private static EquatableArray<WaitingJoin> Joins(V1.Order wire, ref FieldCheck check)
    {
        var joins = new WaitingJoin[
            check.Fits(wire.Joins.Count, Order.Approve.JoinsMax, "joins") ? wire.Joins.Count : 0
        ];
        for (var at = 0; at < joins.Length; at++)
        {
            var join = wire.Joins[at];
            var boot = new BootId(new UInt128(join.BootHigh, join.BootLow));
            joins[at] = new(check.Name(join.Name, "name"), check.Text(join.Source, "source"), boot);
        }

        return [.. joins];
    }
}
