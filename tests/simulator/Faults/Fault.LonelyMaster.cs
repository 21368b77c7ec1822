using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>The master is cut off from everybody, and takes words that it cannot commit. When it is back, whoever leads by then dies.</summary>
    /// <remarks>What it has appended alone must give way, however much it is: only the terms tell whose log is newer.</remarks>
    internal sealed record LonelyMaster(TimeSpan At, NodeId? Node, TimeSpan For, int WordCount, ulong Seed)
        : OfNode(At, Node)
    {
        // Soon after that it knows that it leads nobody.
        private static readonly TimeSpan LeadsFor = TimeSpan.FromMilliseconds(700);
        private static readonly TimeSpan DiesWithin = TimeSpan.FromMilliseconds(300);
        private static readonly TimeSpan BackWithin = TimeSpan.FromSeconds(3);

        internal override string Kind => "lonely master";

        internal override TimeSpan Lasts => For + DiesWithin + BackWithin;

        // Each part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            var chance = new Prng(Seed);
            cluster.BeginAfter(default, Cut.Isolate(cluster.Plan.Shape, host.Node, For, holds: chance.Chance(1, 4)));
            for (var report = 0; report < WordCount; report++)
            {
                cluster.BeginAfter(chance.Below(LeadsFor), new Local(default, host.Node, EventKind.MemoryFault, 0));
            }

            if (chance.Chance(1, 3))
            {
                // A wish that comes to nothing, and later another one: whoever leads by then may be the same.
                cluster.Agenda.After(chance.Below(LeadsFor), () => cluster.Operator.HandOver(null, host.Node));
                cluster.Agenda.After(For + BackWithin, () => cluster.Operator.HandOver(null, cluster.ActingMaster()));
            }

            var back = TimeSpan.FromMilliseconds(500) + chance.Below(BackWithin - TimeSpan.FromMilliseconds(500));
            cluster.BeginAfter(For + chance.Below(DiesWithin), new ProcessCrash(default, null, back, 0));
            return host.Process is not null;
        }
    }
}
