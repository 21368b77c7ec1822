using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator applies a map in which one thing is changed, at whatever node answers. Who was removed goes on talking until
    /// it is added again. Where a node is to move, two people think it over and apply their maps at once.</summary>
    /// <param name="For">Until a removed one is added again, or a move is applied.</param>
    internal sealed record Apply(TimeSpan At, NodeId? Node, MapAct Act, TimeSpan For) : OfNode(At, Node)
    {
        private static readonly TimeSpan StartsIn = TimeSpan.FromMilliseconds(100);

        /// <summary>Nobody starts it anew when it is added again, though it has asked for that.</summary>
        public bool RunsOn { get; init; }

        /// <summary>One person applies it, at this node; null: as above.</summary>
        public NodeId? AskedAt { get; init; }

        internal override string Kind => "apply";

        internal override TimeSpan Lasts => Act == MapAct.Remove ? For : default;

        // How long it takes to be added again hangs on whoever is master then.
        internal override Unrest Unrest => Act == MapAct.Remove ? UnrestHere(Unrest.ForGood) : Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            var newest = cluster.Operator.NewestMap;
            var begun =
                Act == MapAct.Move && AskedAt is null
                    ? cluster.Operator.ApplyTwice(host.Node, Act, cluster.EndOf(cluster.Now + For))
                    : cluster.Operator.Apply(host.Node, Act, AskedAt);
            if (Act == MapAct.Remove)
            {
                cluster.Agenda.At(
                    cluster.EndOf(At + For),
                    () => cluster.Operator.AddAgain(host.Node, begun ? newest : 0, map => Restart(host, map))
                );
            }

            return begun;
        }

        private void Restart(Host host, Topology map)
        {
            host.File = map;
            if (RunsOn)
            {
                return;
            }

            host.KillAgent("started with the map that has it again", closes: true);
            host.StartAgentAfter(StartsIn);
        }
    }
}
