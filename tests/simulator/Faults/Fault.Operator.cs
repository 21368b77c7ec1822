using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>Each node that runs is given its map in force as the file for its next start, if it is in that map.</summary>
    internal sealed record NewFiles(TimeSpan At) : Fault(At)
    {
        internal override string Kind => "new files";

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            foreach (var host in cluster.Topology.Nodes.Select(node => cluster.Host(node.Id)))
            {
                if (host.Process?.TopologyStatus?.Topology is { } topology && topology.FindNode(host.Node) is not null)
                {
                    host.File = topology;
                }
            }

            return true;
        }
    }

    /// <summary>A map is applied of which only the first half has come.</summary>
    internal sealed record TornMap(TimeSpan At, NodeId? Node) : OfNode(At, Node)
    {
        internal override string Kind => "torn map";

        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            if (host.Process?.TopologyStatus?.Topology is not { } topology)
            {
                return false;
            }

            var whole = TopologyEdit.Proposal(topology, topology, (ulong)At.Ticks);
            cluster.Operator.Try(whole with { Text = whole.Text[..(whole.Text.Length / 2)] }, host.Node);
            return true;
        }
    }

    /// <summary>A node is started with a map of another digest, and after a while with the right one.</summary>
    internal sealed record WrongTopology(TimeSpan At, NodeId? Node, TimeSpan For) : OfNode(At, Node)
    {
        private static readonly TimeSpan StartsIn = TimeSpan.FromMilliseconds(100);

        internal override string Kind => "wrong topology";

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => UnrestUntilBack(StartsIn * 2, For);

        protected override bool Begin(Cluster cluster, Host host)
        {
            if (host.Process is null || host.HasForeignTopology)
            {
                return false;
            }

            Restart(host, isForeign: true);
            cluster.Agenda.At(cluster.EndOf(At + For), () => Restart(host, isForeign: false));
            return true;
        }

        private static void Restart(Host host, bool isForeign)
        {
            host.HasForeignTopology = isForeign;
            host.KillAgent("another topology", closes: true);
            host.StartAgentAfter(StartsIn);
        }
    }
}
