using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    private static readonly Eid ForeignEid = new(0xfd00_0000_0000_0000, 0xffff);

    /// <summary>A caller says a word at a node: about itself, or by mistake about another.</summary>
    /// <param name="WindowMs">0: it waits for no answer.</param>
    internal sealed record Said(TimeSpan At, NodeId Node, NodeId Victim, EventKind Word, int WindowMs) : Fault(At)
    {
        /// <summary>An operator tries the road.</summary>
        public bool IsDrill { get; init; }

        internal override string Kind =>
            IsDrill ? "drill"
            : Node == Victim ? "said of itself"
            : "said of a healthy node";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster) =>
            cluster.Host(Node).Say(Victim, IsDrill ? ReportOrigin.Drill : ReportOrigin.Said, Word, WindowMs);
    }

    /// <summary>A node's device shows a record about a node that is well: no kernel can be asked whether it is true.</summary>
    /// <param name="IsTagged">The window carries the victim's tag.</param>
    internal sealed record ForgedRecord(
        TimeSpan At,
        NodeId Node,
        NodeId Victim,
        EventKind Word,
        int WindowMs,
        bool IsTagged
    ) : Fault(At)
    {
        /// <summary>Only its CNA is in the map.</summary>
        public bool HasForeignEid { get; init; }

        /// <summary>All copies but the first say panic, under the same msgid.</summary>
        public bool TurnsToPanic { get; init; }

        internal override string Kind => "forged record";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            if (cluster.Host(Node).Kernel is not { Runs: true } kernel)
            {
                return false;
            }

            var victim = cluster.Topology[Victim];
            kernel.Forge(
                HasForeignEid ? ForeignEid : victim.Dies[0].Eid,
                victim.Cna,
                Word,
                WindowMs + (IsTagged ? cluster.Host(Victim).BootIdentity.Counter : 0),
                TurnsToPanic
            );
            return true;
        }
    }

    /// <summary>A node's kernel is told of the death of a machine that is in no map of this cluster (F5).</summary>
    internal sealed record StrangersDeath(TimeSpan At, NodeId Node, EventKind Word, int WindowMs) : Fault(At)
    {
        internal override string Kind => "stranger's death";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            if (cluster.Host(Node).Kernel is not { Runs: true } kernel)
            {
                return false;
            }

            kernel.Forge(ForeignEid, new Cna(0xffff), Word, WindowMs);
            return true;
        }
    }

    /// <summary>A local event of a node's own kernel.</summary>
    /// <param name="WindowMs">0: nobody waits.</param>
    internal sealed record Local(TimeSpan At, NodeId Node, EventKind Word, int WindowMs) : Fault(At)
    {
        /// <summary>The record has its window, and yet nobody waits: as when kswapd finds no memory.</summary>
        public bool IsAsync { get; init; }

        internal override string Kind => "local event";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var ran = cluster.Host(Node).Kernel is { Runs: true };
            cluster.Host(Node).Kernel?.Tell(Word, WindowMs, IsAsync);
            return ran;
        }
    }

    /// <summary>Local events for which nobody waits, evenly over a time: a memory module that goes bad, a port that flaps.</summary>
    internal sealed record Storm(TimeSpan At, TimeSpan For, NodeId Node, EventKind Word, int Count) : Fault(At)
    {
        /// <summary>Its reader loses no wake-up. Else it sleeps through half of a storm, and reads the rest in bursts.</summary>
        public bool IsSteady { get; init; }

        internal override string Kind => "storm of local events";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var host = cluster.Host(Node);
            for (var reported = 0; reported < Count; reported++)
            {
                cluster.Agenda.After(For * reported / Count, () => Tell(host));
            }

            return host.Kernel is { Runs: true };
        }

        private void Tell(Host host)
        {
            host.Kernel?.Tell(Word, 0);
            if (IsSteady)
            {
                host.Kernel?.Driver.WakeReader();
            }
        }
    }
}
