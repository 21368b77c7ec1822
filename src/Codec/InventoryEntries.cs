using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Encodes the declaration of agents.</summary>
internal static class InventoryEntries
{
    public static V1.NodesDeclared Write(EntryPayload.NodesDeclared entry, V1.Warrant audit) =>
        new()
        {
            First = (uint)entry.First.Value,
            Nodes = { entry.Nodes.Select(Write) },
            Warrant = audit,
            KeepsRemovals = entry.KeepsRemovals,
        };

    public static EntryPayload.NodesDeclared Read(V1.NodesDeclared wire, AuditDetails audit, ref FieldCheck check)
    {
        EquatableArray<DeclaredNode> nodes = [];
        try
        {
            if (check.Fits(wire.Nodes.Count, EntryPayload.NodesDeclared.NodesPerEntryMax, "nodes"))
            {
                nodes = [.. wire.Nodes.Select(Read)];
            }
        }
        catch (FormatException error)
        {
            check.Refuse(error.Message);
        }

        var request = new EntryPayload.NodesDeclared(default, nodes, audit) { KeepsRemovals = wire.KeepsRemovals };
        if (wire.First == 0)
        {
            return request;
        }

        check.Agent(wire.First + (uint)nodes.Count, "last node");
        return request with { First = check.Agent(wire.First, "first node") };
    }

    private static V1.DeclaredNode Write(DeclaredNode node) =>
        new()
        {
            Name = node.Name,
            Addresses = { node.Addresses.Select(static address => address.ToString()) },
            Labels = { node.Labels.Select(static label => new V1.NodeLabel { Key = label.Key, Value = label.Value }) },
        };

    private static DeclaredNode Read(V1.DeclaredNode wire) =>
        DeclaredNode.Create(
            wire.Name,
            wire.Addresses,
            wire.Labels.Select(static label => new NodeLabel(label.Key, label.Value))
        );
}
