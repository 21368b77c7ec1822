using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator takes for lost who is only off for a while, and orders a recovery that must not be: the nodes refuse it (R1, R2).</summary>
    /// <param name="IsLate">Enough are off for a recovery when he looks, and back when he orders it. Else a majority is there all the time,
    /// and its nodes do not hear each other.</param>
    internal sealed record HastyRecovery(TimeSpan At, bool IsLate, ulong Seed) : Fault(At)
    {
        private static readonly TimeSpan OffFor = TimeSpan.FromSeconds(4);

        // Whoever heard a master has missed it for long enough by then to say so.
        private static readonly TimeSpan LooksAfter = TimeSpan.FromSeconds(3);

        // Links miss who is off by then, and a node without a vote still names its master.
        private static readonly TimeSpan GlancesAfter = TimeSpan.FromSeconds(1.25);

        /// <summary>These voters stay on; empty: they are drawn.</summary>
        public NodeSet Spared { get; init; }

        internal override string Kind => "hasty recovery";

        internal override TimeSpan Lasts => OffFor * 3;

        // Each part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            if (cluster.DrawLostMajority(new Prng(Seed), spared: Spared) is not { Count: > 1 } majority)
            {
                return false;
            }

            // Else just enough are left to be a majority.
            var off = IsLate ? majority : [.. majority.Take((cluster.Voters.Count - 1) / 2)];
            foreach (var node in off)
            {
                cluster.BeginAfter(default, new PowerCut(default, node, OffFor));
            }

            if (!IsLate)
            {
                Separate(cluster);
            }

            cluster.Agenda.After(GlancesAfter, () => cluster.Operator.RecoverTooSoon([.. off]));
            cluster.Agenda.After(LooksAfter, () => cluster.Operator.RecoverInHaste([.. off], cluster.Now + OffFor));
            cluster.Agenda.After(OffFor * 2, () => EmptyWhoIsOut(cluster, off));
            return true;
        }

        // Where others were off too, the recovery was in order, and what it says to do with their disks is done.
        private static void EmptyWhoIsOut(Cluster cluster, IReadOnlyList<NodeId> off)
        {
            foreach (var host in off.Select(cluster.Host).Where(host => host.Disk.Image.HardState.RetiredBy > 0))
            {
                host.PowerOff("its disk is emptied", DiskChangeTakes);
                host.Disk.Replace();
            }

            if (cluster.Now < cluster.Plan.FaultsEnd + (OffFor * 2))
            {
                cluster.Agenda.After(TimeSpan.FromSeconds(1), () => EmptyWhoIsOut(cluster, off));
            }
        }

        private static void Separate(Cluster cluster)
        {
            foreach (var node in cluster.Topology.Nodes)
            {
                cluster.BeginAfter(default, Cut.Isolate(cluster.Plan.Shape, node.Id, OffFor));
            }
        }
    }
}
