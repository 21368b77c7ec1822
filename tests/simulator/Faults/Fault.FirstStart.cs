using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>A control node is not there when the others start for the first time, and an operator has the cluster founded without it.</summary>
    internal sealed record MissingAtFirst(TimeSpan At, NodeId Node, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "missing at first";

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => new(NodeSet.One(Node), For + Unrest.BackIn, For + Unrest.BackIn);

        internal override bool Begin(Cluster cluster)
        {
            cluster.Host(Node).PowerOff("not there yet", For);
            cluster.Operator.FoundWithout(Node, cluster.Now + For);
            return true;
        }
    }
}
