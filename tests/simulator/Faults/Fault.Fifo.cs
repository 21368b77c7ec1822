using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Kernel;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>A program writes one record to a node's FIFO, by chance under the number that the driver has given last.</summary>
    /// <param name="Victim">The node itself: a local event.</param>
    internal sealed record FifoRecord(TimeSpan At, NodeId Node, NodeId Victim, EventKind Word, int WindowMs) : Fault(At)
    {
        private static readonly TimeSpan TriesEvery = TimeSpan.FromMilliseconds(20);

        internal override string Kind => "record in a FIFO";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var host = cluster.Host(Node);
            if (host.Kernel is not { Runs: true } kernel)
            {
                return false;
            }

            var record = DeviceRecord.OfLocal(Word, kernel.Driver.LastMsgid, host.Clock, WindowMs);
            if (Victim != Node)
            {
                record = record with { Eid = cluster.Topology[Victim].Dies[0].Eid, Cna = cluster.Topology[Victim].Cna };
            }

            Write();
            return true;

            // It waits for a reader, so its record may be older than the process that reads it.
            void Write()
            {
                if (kernel.HasEnded || record.IsOver(host.Clock))
                {
                    return;
                }

                if (host.Process is { IsPaused: false } process)
                {
                    process.Fifo.Read(record);
                }
                else
                {
                    cluster.Agenda.After(TriesEvery, Write);
                }
            }
        }
    }

    /// <summary>A node's FIFO is made anew, which is nothing to its driver.</summary>
    internal sealed record FifoReplaced(TimeSpan At, NodeId? Node) : OfNode(At, Node)
    {
        internal override string Kind => "replaced FIFO";

        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            host.Process?.Fifo.OpenAgain();
            return host.Process is not null;
        }
    }
}
