using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Operators' orders as generated messages and back.</summary>
internal static class OrderEntries
{
    public static V1.Order Write(Order order, V1.Warrant warrant) =>
        new()
        {
            Id = order.Id,
            Kind = (V1.OrderKind)order.Kind,
            Nodes = { order.Nodes.Select(static node => (uint)node.Value) },
            Warrant = warrant,
            Reason = order.Reason,
            Type = order.Type,
            Subject = order.Subject,
            Only = (ulong)order.Only.Value,
            SetLabels = { AgentEntries.Write(order.SetLabels) },
            RemoveKeys = { order.RemoveKeys },
        };

    public static Order Read(V1.Order? message, Warrant warrant, ref FieldCheck check)
    {
        var wire = message ?? new();
        if (
            wire.Kind == V1.OrderKind.Unspecified
            || !Enum.IsDefined(wire.Kind)
            || !Condition.OfQuarantine(wire.Reason).IsValid
        )
        {
            check.Refuse("an order is missing or out of range");
        }

        var hasKeys = check.Fits(wire.RemoveKeys.Count, 2 * NodeLabel.CountMax, "label keys");
        return new(wire.Id, (OrderKind)wire.Kind, AgentEntries.Nodes(wire.Nodes, ref check), warrant)
        {
            Reason = wire.Reason,
            Type = check.Text(wire.Type, "type"),
            Subject = check.Text(wire.Subject, "subject"),
            Only = check.Index(wire.Only, "order"),
            SetLabels = AgentEntries.Labels(wire.SetLabels, ref check),
            RemoveKeys = hasKeys ? [.. wire.RemoveKeys] : [],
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
}
