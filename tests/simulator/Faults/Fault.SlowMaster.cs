using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>A queue fills before the master's ports: all that it sends comes, without a gap, and ever later.</summary>
    /// <remarks>Nobody misses a beat, and it misses no answer. Only the age of its beats tells that another one should lead.</remarks>
    internal sealed record SlowMaster(TimeSpan At, NodeId? Node) : OfNode(At, Node)
    {
        private const double DelayPerSecond = 0.25;
        private static readonly TimeSpan For = TimeSpan.FromSeconds(6);

        internal override string Kind => "slow master";

        // Its part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            var all = NodeSet.All(cluster.Plan.Shape.NodeCount);
            var lasts = cluster.EndOf(At + For) - At;
            cluster.BeginAfter(
                default,
                new Noise(default, lasts, all, 0, 0, 0, lasts * DelayPerSecond)
                {
                    Name = "filling queue",
                    QueueOf = host.Node,
                }
            );
            return host.Process is not null;
        }
    }
}
