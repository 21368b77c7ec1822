using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Transport.Recording;

/// <summary>Records an operator's order to recover the cluster, with the state that each survivor reported.</summary>
internal static class RecoveryRecord
{
    public static V1.RecordedRecovery Write(Input.RecoveryOrdered input)
    {
        var order = input.Order;
        var wire = new V1.RecordedRecovery
        {
            Nonce = input.Nonce,
            Confirmation = order.Confirmation,
            By = order.Audit.By,
            Why = order.Audit.Why,
            UnixMs = order.Audit.UnixMs,
        };
        wire.Said.Add(order.Survivors.Select(Write));
        wire.Lost.Add(order.Lost.Select(node => (uint)node.Value));
        return wire;
    }

    public static Input.RecoveryOrdered Read(V1.RecordedRecovery wire, ref FieldCheck check)
    {
        var survivors = new List<SurvivorState>();
        foreach (var survivor in wire.Said)
        {
            survivors.Add(Read(survivor, ref check));
        }

        return new Input.RecoveryOrdered(
            wire.Nonce,
            new RecoveryOrder(
                [.. survivors],
                Nodes(wire.Lost, ref check),
                wire.Confirmation,
                new AuditDetails(wire.By, wire.Why, wire.UnixMs)
            )
        );
    }

    private static V1.RecordedSurvivor Write(SurvivorState survivors)
    {
        var wire = new V1.RecordedSurvivor
        {
            Node = (uint)survivors.Node.Value,
            DiskHigh = LogWriter.High(survivors.Disk.Value),
            DiskLow = LogWriter.Low(survivors.Disk.Value),
            ClusterHigh = LogWriter.High(survivors.Cluster.Value),
            ClusterLow = LogWriter.Low(survivors.Cluster.Value),
            Epoch = survivors.Epoch,
            EpochHeard = survivors.EpochHeard,
            Term = (ulong)survivors.Term.Value,
            LastTerm = (ulong)survivors.LastTerm.Value,
            LastIndex = (ulong)survivors.LastIndex.Value,
            CommitIndex = (ulong)survivors.CommitIndex.Value,
            IsRetired = survivors.IsRetired,
        };
        wire.Voters.Add(survivors.Voters.Select(LogWriter.Write));
        wire.Hears.Add(survivors.Hears.Select(node => (uint)node.Value));
        if (survivors.Master is { } master)
        {
            wire.Master = (uint)master.Value;
        }

        return wire;
    }

    private static SurvivorState Read(V1.RecordedSurvivor wire, ref FieldCheck check)
    {
        var voters = new List<Voter>();
        foreach (var voter in wire.Voters)
        {
            voters.Add(LogReader.Voter(voter, ref check));
        }

        return new SurvivorState(
            check.Node(wire.HasNode, wire.Node, "survivor"),
            LogReader.Disk(wire.DiskHigh, wire.DiskLow),
            LogReader.Cluster(wire.ClusterHigh, wire.ClusterLow),
            wire.Epoch,
            wire.EpochHeard,
            check.Term(wire.Term),
            check.Term(wire.LastTerm),
            check.Index(wire.LastIndex, "last index"),
            check.Index(wire.CommitIndex, "commit index"),
            [.. voters],
            wire.HasMaster ? check.Node(true, wire.Master, "master") : null,
            Nodes(wire.Hears, ref check),
            wire.IsRetired
        );
    }

    private static EquatableArray<NodeId> Nodes(IEnumerable<uint> wire, ref FieldCheck check)
    {
        var nodes = new List<NodeId>();
        foreach (var node in wire)
        {
            nodes.Add(check.Node(true, node, "node"));
        }

        return [.. nodes];
    }
}
