using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Operators' orders as generated messages and back.</summary>
internal static class OrderEntries
{
    public static V1.Order Write(Order order, V1.Warrant audit) =>
        new()
        {
            Id = order.Id,
            Kind = (V1.OrderKind)order.Kind,
            Nodes = { order.Nodes.Select(static node => (uint)node.Value) },
            Warrant = audit,
            Reason = order.Reason,
            Type = order.Type,
            Subject = order.Subject,
            Only = (ulong)order.Only.Value,
            SetLabels = { AgentEntries.Write(order.SetLabels) },
            RemoveKeys = { order.RemoveKeys },
            Forced = order.IsForced,
            Joins = { order.Joins.Select(Write) },
            Incident = (ulong)(order.Incident?.Index.Value ?? 0),
            NoteCount = (uint)order.NoteCount,
            Owner = order.Owner,
            Issue = order.Issue is { } issue ? IssueMessages.Write(issue) : null,
        };

    public static Order Read(V1.Order? message, AuditDetails audit, ref FieldCheck check)
    {
        var wire = message ?? new();
        if (
            wire.Kind == V1.OrderKind.Unspecified
            || !Enum.IsDefined(wire.Kind)
            || (
                wire is { Kind: V1.OrderKind.RevokeSerial, Subject.Length: > 0 }
                && !RevocationRecord.IsSerial(wire.Subject)
            )
            || (wire.Kind == V1.OrderKind.Quarantine && !Condition.OfQuarantine(wire.Reason).IsValid)
        )
        {
            check.Refuse("an order is missing or out of range");
        }

        var issue = wire.Issue is null ? null : IssueMessages.Read(wire.Issue);
        if (issue?.Problem() is { } problem)
        {
            check.Refuse(problem);
        }

        var hasKeys = check.Fits(wire.RemoveKeys.Count, 2 * NodeLabel.CountMax, "label keys");
        return new(wire.Id, (OrderKind)wire.Kind, AgentEntries.Nodes(wire.Nodes, ref check), audit)
        {
            Reason = check.Text(wire.Reason, "reason"),
            Type = check.Text(wire.Type, "type"),
            Subject = check.Text(wire.Subject, "subject"),
            Only = check.Index(wire.Only, "order"),
            SetLabels = AgentEntries.Labels(wire.SetLabels, ref check),
            RemoveKeys = hasKeys ? [.. wire.RemoveKeys] : [],
            IsForced = wire.Forced,
            Joins = Joins(wire, ref check),
            Incident = wire.Incident == 0 ? null : check.Incident(wire.Incident),
            NoteCount = check.Count(wire.NoteCount, "note count"),
            Owner = check.Text(wire.Owner, "owner"),
            Issue = issue,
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
        var joins = new WaitingJoin[check.Fits(wire.Joins.Count, Order.JoinsMax, "joins") ? wire.Joins.Count : 0];
        for (var at = 0; at < joins.Length; at++)
        {
            var join = wire.Joins[at];
            var boot = new BootId(new UInt128(join.BootHigh, join.BootLow));
            joins[at] = new(check.Name(join.Name, "name"), check.Text(join.Source, "source"), boot);
        }

        return [.. joins];
    }
}
