using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>A map is applied in the moment in which the master hands over and refuses it. A copy of the wish comes when it has gone on after
    /// all, or is master again; or the refusal comes when the next master has just been asked.</summary>
    internal sealed record CrossedMap(TimeSpan At, NodeId? Node, ulong Seed) : OfNode(At, Node)
    {
        private const int FirstRail = 1;
        private static readonly TimeSpan CopyLate = TimeSpan.FromSeconds(2);
        private static readonly TimeSpan ProposalRepeats = TimeSpan.FromMilliseconds(500);

        internal override string Kind => "crossed map";

        internal override TimeSpan Lasts => CopyLate;

        // Each part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            cluster.Next.Heir.Await(heir => cluster.Agenda.After(default, () => Cross(cluster, host.Node, heir)));
            cluster.BeginAfter(default, new Handover(default, null));
            return host.Process is not null;
        }

        private void Cross(Cluster cluster, NodeId master, NodeId heir)
        {
            var chance = new Prng(Seed);
            var others = cluster.Topology.Nodes.Select(node => node.Id).Except([master, heir]).ToArray();
            if (others.Length == 0)
            {
                return;
            }

            var asker = others[(int)chance.Below(others.Length)];
            var lateCopy = new Cut(default, CopyLate, NodeSet.One(asker), NodeSet.One(master), FirstRail, true, true);
            Fault[] faults = chance.Below(3) switch
            {
                0 => [lateCopy, new PowerCut(default, heir, CopyLate)],
                1 => [lateCopy, new Handover(CopyLate / 2, master)],
                _ =>
                [
                    new Cut(
                        default,
                        ProposalRepeats + chance.Below(Ms(2)),
                        lateCopy.To,
                        lateCopy.From,
                        Cut.BothRails,
                        true,
                        true
                    ),
                ],
            };
            foreach (var fault in faults)
            {
                cluster.BeginAfter(fault.At, fault);
            }

            cluster.Agenda.After(default, () => cluster.Operator.Apply(asker, TopologyEditKind.Move, at: asker));
        }
    }
}
