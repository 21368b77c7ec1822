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

    private static void Destroy(Host host)
    {
        host.PowerOff("destroyed", null);
        host.IsDestroyed = true;
    }

    private static void Wipe(Host host, bool isDamaged = false)
    {
        host.KillAgent("its disk is emptied", closes: true);
        host.Disk.Replace(isDamaged);
        host.StartAgentAfter(TimeSpan.FromMilliseconds(100));
    }

    /// <summary>The disks of all voters are emptied at once, and operators recover from the nodes without a seat.</summary>
    /// <remarks>Struck only where the voters are too few to found a cluster by themselves (B3), and another disk has what is committed.</remarks>
    internal sealed record WipedVoters(TimeSpan At) : Fault(At)
    {
        /// <summary>The ledgers are damaged, not gone. The voters must then wait, however many they are (B8).</summary>
        public bool IsDamage { get; init; }

        internal override string Kind => "wiped voters";

        internal override TimeSpan Lasts => TimeSpan.FromSeconds(12);

        internal override bool Begin(Cluster cluster)
        {
            var voters = cluster.Voters.Select(static voter => voter.Node).ToArray();
            var couldBootstrap = !IsDamage && voters.Length * 2 > cluster.Plan.Shape.NodeCount;
            if (couldBootstrap || !cluster.IsKeptWithout(voters))
            {
                return false;
            }

            Array.ForEach(voters, node => Wipe(cluster.Host(node), IsDamage));
            cluster.Operator.Recover([], cluster.Now + Lasts, static () => { });
            return true;
        }
    }

    /// <summary>All voters but some are destroyed, and operators recover those, whatever their logs lack. Nodes without a seat are named as lost, too.</summary>
    /// <remarks>What was committed may be gone, so that few promises hold in such a life.</remarks>
    internal sealed record LossyRecovery(TimeSpan At, NodeSet Left) : Fault(At)
    {
        private static readonly TimeSpan GivesUpAfter = TimeSpan.FromSeconds(12);
        private static readonly TimeSpan LooksEvery = TimeSpan.FromMilliseconds(1);
        private static readonly TimeSpan DeafFor = TimeSpan.FromMilliseconds(100);

        /// <summary>Who goes on is destroyed, too, when another survivor has its hello and not yet its entries; and operators look again.</summary>
        public bool LosesItsChosen { get; init; }

        internal override string Kind => "lossy recovery";

        internal override TimeSpan Lasts => GivesUpAfter;

        internal override bool Begin(Cluster cluster)
        {
            foreach (var voter in cluster.Voters.Where(voter => !Left.Contains(voter.Node)))
            {
                Destroy(cluster.Host(voter.Node));
            }

            var lost = NodeSet.All(cluster.Plan.Shape.NodeCount).Without(Left);
            var until = cluster.Now + GivesUpAfter;
            cluster.Operator.Recover([.. lost.Nodes()], until, static () => { });
            if (LosesItsChosen)
            {
                LoseTheChosen(cluster, lost, until);
            }

            return true;
        }

        private void LoseTheChosen(Cluster cluster, NodeSet lost, TimeSpan until)
        {
            var survivors = Left.Nodes().Select(node => cluster.Host(node).Process?.Survivor).OfType<SurvivorState>();
            if (survivors.FirstOrDefault(static state => state.Epoch > 0) is not { } chosen)
            {
                if (cluster.Now < until)
                {
                    cluster.Agenda.After(LooksEvery, () => LoseTheChosen(cluster, lost, until));
                }

                return;
            }

            // Entries follow on an answer, and a hello needs none.
            cluster.BeginNow(
                new Cut(
                    default,
                    DeafFor,
                    Left.Without(NodeSet.One(chosen.Node)),
                    NodeSet.One(chosen.Node),
                    Cut.BothRails,
                    OneWay: true,
                    Holds: false
                )
            );
            cluster.Agenda.After(DeafFor, () =>
            {
                Destroy(cluster.Host(chosen.Node));
                cluster.Operator.Recover([.. lost.With(chosen.Node).Nodes()], until, static () => { });
            });
        }
    }

    /// <summary>Two operators, of whom each finds one voter cut off from all others, recover it. Then the cuts end.</summary>
    internal sealed record RecoveredApart(TimeSpan At, TimeSpan For, NodeSet Halves) : Fault(At)
    {
        internal override string Kind => "recovered apart";

        internal override TimeSpan Lasts => For;

        internal override bool Begin(Cluster cluster)
        {
            var all = NodeSet.All(cluster.Plan.Shape.NodeCount);
            foreach (var half in Halves.Nodes())
            {
                cluster.BeginNow(Cut.Isolate(cluster.Plan.Shape, half, For));
                cluster.Operator.Recover([.. all.Without(NodeSet.One(half)).Nodes()], At + For, static () => { });
            }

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
                    Wipe(cluster.Host(node));
                }

                var off = cluster
                    .Topology.Nodes.Select(node => node.Id)
                    .Where(node => cluster.Host(node).Kernel is null);
                cluster.Operator.Recover([.. off], cluster.Now + GivesUpAfter, static () => { }, cluster.Epoch);
                return true;
            }

            foreach (var node in lost)
            {
                Destroy(cluster.Host(node));
            }

            cluster.Operator.Recover(
                new([.. lost]),
                cluster.Now + GivesUpAfter,
                () => ComeBack(cluster, lost, chance),
                cluster.Epoch
            );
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
                    cluster.Agenda.After(OldDiskFor * 2, () => Wipe(host));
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
    }
}
