using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Google.Protobuf.Collections;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Encodes the entries, requests and observations about agents.</summary>
public static class AgentEntries
{
    public static V1.AgentRegistered Write(EntryPayload.AgentRegistered entry) =>
        new()
        {
            Node = (uint)entry.Node.Value,
            Name = entry.Name,
            Addresses = { entry.Addresses.Select(static address => address.ToString()) },
            Token = entry.Token,
            Terms = JoinEntries.Write(entry.Terms),
        };

    public static EntryPayload.AgentRegistered Read(V1.AgentRegistered wire, ref FieldCheck check) =>
        new(
            check.Agent(wire.Node, "agent"),
            check.Name(wire.Name, "name"),
            Addresses(wire.Addresses, ref check),
            check.Text(wire.Token, "token")
        )
        {
            Terms = JoinEntries.Read(wire.Terms, ref check),
        };

    public static V1.AgentJoinRequested Write(EntryPayload.AgentJoinRequested request) =>
        new()
        {
            Name = request.Name,
            Addresses = { request.Addresses.Select(static address => address.ToString()) },
            Source = request.Source,
            BootHigh = LogWriter.High(request.Boot.Value),
            BootLow = LogWriter.Low(request.Boot.Value),
            After = (ulong)request.After.Value,
            Holder = (uint)(request.Holder?.Value ?? 0),
            Token = request.Token,
            Terms = JoinEntries.Write(request.Terms),
            Approved = request.IsApproved,
            Details = request.Description is var (details, uptimeMs) ? BootEntries.Write(details, uptimeMs) : null,
        };

    public static EntryPayload.AgentJoinRequested Read(V1.AgentJoinRequested wire, ref FieldCheck check) =>
        new(
            check.Name(wire.Name, "name"),
            Addresses(wire.Addresses, ref check),
            check.Text(wire.Source, "source"),
            new BootId(new UInt128(wire.BootHigh, wire.BootLow)),
            check.Index(wire.After, "after"),
            wire.Holder == 0 ? null : check.Agent(wire.Holder, "holder"),
            check.Text(wire.Token, "token")
        )
        {
            Terms = JoinEntries.Read(wire.Terms, ref check),
            IsApproved = wire.Approved,
            Description = wire.Details is null ? null : BootEntries.Read(wire.Details, ref check),
        };

    public static V1.AgentsRemoved Write(EntryPayload.AgentsRemoved entry, V1.Warrant audit) =>
        new()
        {
            Nodes = { entry.Nodes.Select(static node => (uint)node.Value) },
            Warrant = audit,
            Expiry = entry.IsExpiry,
            Order = (ulong)entry.Order.Value,
        };

    public static EntryPayload.AgentsRemoved Read(V1.AgentsRemoved wire, AuditDetails audit, ref FieldCheck check) =>
        new(Nodes(wire.Nodes, ref check), audit) { IsExpiry = wire.Expiry, Order = check.Index(wire.Order, "order") };

    public static V1.NodesLabelled Write(EntryPayload.NodesLabelled entry, V1.Warrant audit) =>
        new()
        {
            Nodes = { entry.Nodes.Select(static node => (uint)node.Value) },
            Labels = { Write(entry.Labels) },
            Order = (ulong)entry.Order.Value,
            Warrant = audit,
        };

    public static IEnumerable<V1.NodeLabel> Write(EquatableArray<NodeLabel> labels) =>
        labels.Select(static label => new V1.NodeLabel { Key = label.Key, Value = label.Value });

    public static EntryPayload.NodesLabelled Read(V1.NodesLabelled wire, AuditDetails audit, ref FieldCheck check) =>
        new(Nodes(wire.Nodes, ref check), Labels(wire.Labels, ref check), audit)
        {
            Order = check.Index(wire.Order, "order"),
        };

    public static EquatableArray<NodeLabel> Labels(RepeatedField<V1.NodeLabel> wire, ref FieldCheck check)
    {
        EquatableArray<NodeLabel> labels = check.Fits(wire.Count, NodeLabel.CountMax, "labels")
            ? [.. wire.Select(static label => new NodeLabel(label.Key, label.Value))]
            : [];
        if (!labels.All(static label => label.IsValid))
        {
            check.Refuse("a label is not valid");
        }

        return labels;
    }

    public static V1.AgentObservation Write(AgentObservation seen)
    {
        var wire = new V1.AgentObservation { Covers = (ulong)seen.Covers.Value };
        var previous = 0;
        foreach (var contact in seen.Contacts)
        {
            wire.NodeSteps.Add((uint)(contact.Node.Value - previous));
            wire.States.Add((uint)contact.State);
            wire.HeardAgoMs.Add(contact.HeardAgoMs is { } ms ? (ulong)ms + 1 : 0);
            previous = contact.Node.Value;
        }

        return wire;
    }

    public static AgentObservation Read(V1.AgentObservation wire, ref FieldCheck check)
    {
        var count = wire.NodeSteps.Count;
        if (
            !check.Fits(count, Limits.AgentCountMax, "agents")
            || wire.States.Count != count
            || wire.HeardAgoMs.Count != count
        )
        {
            check.Refuse("the lists of an observation differ in length");
            count = 0;
        }

        var contacts = new AgentContact[count];
        var node = 0UL;
        for (var at = 0; at < count; at++)
        {
            var (state, ago) = (wire.States[at], wire.HeardAgoMs[at]);
            if (wire.NodeSteps[at] == 0 || state is 0 or > (uint)AgentState.Unreachable)
            {
                check.Refuse("an observation repeats an agent or has an unknown state");
            }

            node += wire.NodeSteps[at];
            contacts[at] = new(
                check.Agent((uint)Math.Min(node, uint.MaxValue), "agent"),
                (AgentState)state,
                check.DurationMs(ago != 0, ago - 1, "age of the last heartbeat")
            );
        }

        return new(check.Index(wire.Covers, "covers"), [.. contacts]);
    }

    public static EquatableArray<NodeId> Nodes(RepeatedField<uint> wire, ref FieldCheck check)
    {
        var nodes = new NodeId[check.Fits(wire.Count, EntryPayload.NodesMax, "nodes") ? wire.Count : 0];
        for (var at = 0; at < nodes.Length; at++)
        {
            nodes[at] = check.Monitored(true, wire[at], "node");
        }

        return [.. nodes];
    }

    private static EquatableArray<HostPort> Addresses(RepeatedField<string> wire, ref FieldCheck check)
    {
        var addresses = new List<HostPort>();
        foreach (var text in wire.Take(Limits.DieCountMax))
        {
            if (HostPort.TryParse(text, out var address) && IPAddress.TryParse(address.Host, out _))
            {
                addresses.Add(address);
            }
        }

        if (addresses.Count == 0 || addresses.Count != wire.Count)
        {
            check.Refuse("an agent has one or two addresses, each IP:PORT");
        }

        return [.. addresses];
    }
}
