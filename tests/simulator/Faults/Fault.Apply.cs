using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator applies a map in which one thing is changed, at whatever node answers. Who was removed goes on talking until
    /// it is added again. Where a node is to move, two people think it over and apply their maps at once.</summary>
    /// <param name="For">Until a removed one is added again, or a move is applied.</param>
    internal sealed record Apply(TimeSpan At, NodeId? Node, TopologyEditKind Act, TimeSpan For) : OfNode(At, Node)
    {
        private static readonly TimeSpan StartsIn = TimeSpan.FromMilliseconds(100);

        /// <summary>Nobody starts it anew when it is added again, though it has asked for that.</summary>
        public bool RunsOn { get; init; }

        /// <summary>One person applies it, at this node; null: as above.</summary>
        public NodeId? AskedAt { get; init; }

        /// <summary>Nobody adds it again.</summary>
        public bool StaysOut { get; init; }

        /// <summary>When a removed one was in the map again. That hangs on whoever is master then, so only a chronicle knows it.</summary>
        internal TimeSpan? BackAfter { get; init; }

        internal override string Kind => "apply";

        internal override TimeSpan Lasts => Act == TopologyEditKind.Remove ? For : default;

        // Who runs on has no links until it is told of that map, and no time is promised for that.
        internal override Unrest Unrest =>
            Act == TopologyEditKind.Remove ? UnrestUntilBack(StartsIn, RunsOn ? null : BackAfter) : Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            var newest = cluster.Operator.NewestTopology;
            var begun =
                Act == TopologyEditKind.Move && AskedAt is null
                    ? cluster.Operator.ApplyTwice(host.Node, Act, cluster.EndOf(cluster.Now + For))
                    : cluster.Operator.Apply(host.Node, Act, AskedAt);
            if (Act == TopologyEditKind.Remove && !StaysOut)
            {
                cluster.Agenda.At(cluster.EndOf(At + For), () =>
                    cluster.Operator.AddAgain(host.Node, begun ? newest : 0, topology =>
                        Return(cluster, host, topology)
                    )
                );
            }

            return begun;
        }

        private void Return(Cluster cluster, Host host, Topology topology)
        {
            cluster.See(new Sighting.AddedAgain(cluster.Now, this));
            host.File = topology;
            if (RunsOn)
            {
                return;
            }

            host.KillAgent("started with the map that has it again", closes: true);
            host.StartAgentAfter(StartsIn);
        }
    }
}
