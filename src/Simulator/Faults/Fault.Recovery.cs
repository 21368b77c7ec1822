using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator has another node made master. Null: whichever can.</summary>
    internal sealed record Handover(TimeSpan At, NodeId? To) : Fault(At)
    {
        internal override string Kind => "handover";

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Operator.HandOver(To);
            return true;
        }
    }

    /// <summary>All voters but some are destroyed, and operators recover those, whatever their logs lack. Nodes without a seat are named as lost, too.</summary>
    /// <remarks>What was committed may be gone, so that few promises hold in such a life.</remarks>
    internal sealed record LossyRecovery(TimeSpan At, NodeSet Left) : Fault(At)
    {
        private static readonly TimeSpan GivesUpAfter = TimeSpan.FromSeconds(12);

        internal override string Kind => "lossy recovery";

        internal override TimeSpan Lasts => GivesUpAfter;

        internal override bool Begin(Cluster cluster)
        {
            foreach (var voter in cluster.Voters.Where(voter => !Left.Contains(voter.Node)))
            {
                cluster.Host(voter.Node).PowerOff("destroyed", null);
                cluster.Host(voter.Node).IsDestroyed = true;
            }

            var lost = NodeSet.All(cluster.Plan.Shape.NodeCount).Without(Left);
            cluster.Operator.Recover([.. lost.Nodes()], cluster.Now + GivesUpAfter, static () => { });
            return true;
        }
    }

    /// <summary>A majority of the voters is destroyed, and operators recover the rest. The machines get new disks; one comes back with its
    /// old disk first, and is refused.</summary>
    /// <remarks>Struck only where what is committed is on a disk that is left: only then must every promise hold.</remarks>
    internal sealed record LostMajority(TimeSpan At, ulong Seed) : Fault(At)
    {
        private static readonly TimeSpan OldDiskFor = TimeSpan.FromSeconds(4);
        private static readonly TimeSpan GivesUpAfter = TimeSpan.FromSeconds(12);

        /// <summary>Only their disks are gone: they are back at once, and are named as survivors.</summary>
        public bool AreWiped { get; init; }

        /// <summary>These voters are left, and a node without a seat may be the one that has it all; empty: they are drawn.</summary>
        public NodeSet Spared { get; init; }

        internal override string Kind => "lost majority";

        internal override TimeSpan Lasts => GivesUpAfter + (OldDiskFor * 3);

        internal override bool Begin(Cluster cluster)
        {
            var chance = new Prng(Seed);
            if (cluster.DrawLostMajority(chance, halfIsEnough: AreWiped, Spared) is not { Count: > 0 } lost)
            {
                return false;
            }

            if (AreWiped)
            {
                foreach (var node in lost)
                {
                    Empty(cluster.Host(node));
                }

                var off = cluster
                    .Topology.Nodes.Select(node => node.Id)
                    .Where(node => cluster.Host(node).Kernel is null);
                cluster.Operator.Recover([.. off], cluster.Now + GivesUpAfter, static () => { });
                return true;
            }

            foreach (var node in lost)
            {
                cluster.Host(node).PowerOff("destroyed", null);
                cluster.Host(node).IsDestroyed = true;
            }

            cluster.Operator.Recover(new([.. lost]), cluster.Now + GivesUpAfter, () => ComeBack(cluster, lost, chance));
            return true;
        }

        private static void ComeBack(Cluster cluster, IReadOnlyList<NodeId> lost, Prng chance)
        {
            foreach (var node in lost)
            {
                var host = cluster.Host(node);
                var isFirst = node == lost[0];
                host.IsDestroyed = false;
                if (!isFirst)
                {
                    host.Disk.Replace();
                }

                cluster.Agenda.After(chance.Below(OldDiskFor), () => host.Boot(TimeSpan.FromMilliseconds(100)));
                if (isFirst)
                {
                    cluster.Agenda.After(OldDiskFor * 1.5, () => StartAlone(cluster, host));
                    cluster.Agenda.After(OldDiskFor * 2, () => Empty(host));
                }
            }
        }

        // It has been told by now that it is out, and must know it without anybody's help.
        private static void StartAlone(Cluster cluster, Host host)
        {
            cluster.BeginAfter(default, Cut.Isolate(cluster.Plan.Shape, host.Node, OldDiskFor / 2));
            host.KillAgent("started alone", closes: true);
            host.StartAgentAfter(TimeSpan.FromMilliseconds(100));
        }

        private static void Empty(Host host)
        {
            host.KillAgent("its disk is emptied", closes: true);
            host.Disk.Replace();
            host.StartAgentAfter(TimeSpan.FromMilliseconds(100));
        }
    }
}
