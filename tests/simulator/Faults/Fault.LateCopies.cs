using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>The network keeps copies of frames, also of those that it loses, and gives them to their addressee when that has just entered a later
    /// term, or when the fault is over.</summary>
    /// <remarks>Whatever must be told from news by its term, its number or its age comes when it is most easily mistaken.</remarks>
    internal sealed record LateCopies(TimeSpan At, TimeSpan For, ulong Seed) : Fault(At)
    {
        /// <summary>Only this node's are kept, until their addressee lets a peer in: its next process, mostly. Null: as above.</summary>
        public NodeId? Of { get; init; }

        internal override string Kind => Of is null ? "late copies" : "late copies of a process";

        // Nothing is taken from anybody: all is promised that ever is.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var stragglers = new Stragglers(cluster.Agenda, new Prng(Seed), Of);
            cluster.Network.Stragglers = stragglers;
            LetGoAtEach(Of is null ? cluster.Next.Term : cluster.Next.Admission, stragglers);
            cluster.Agenda.At(cluster.EndOf(At + For), () =>
            {
                cluster.Network.Stragglers = null;
                stragglers.LetAllGo();
            });
            return true;
        }

        private static void LetGoAtEach(NextSighting<NodeId> next, Stragglers stragglers) =>
            next.Await(node =>
            {
                stragglers.LetSomeGo(node);
                LetGoAtEach(next, stragglers);
            });
    }

    /// <summary>The next question for pre-votes that goes through a peer is held before it gets there, with all that its asker says.</summary>
    internal sealed record HeldPreVote(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "held pre-vote";

        internal override TimeSpan Lasts => For;

        // The cut is seen when it begins.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.RelayedPreVote.Await(asker =>
                cluster.BeginNow(Cut.Isolate(cluster.Plan.Shape, asker, For, holds: true) with { OneWay = true })
            );
            return true;
        }
    }

    /// <summary>The next presence that a peer passes on is held, with all that this peer says; and a machine, which is meant to be the one that said it,
    /// boots again meanwhile.</summary>
    internal sealed record HeldPresence(TimeSpan At, NodeId Node, TimeSpan Off, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "held presence";

        internal override TimeSpan Lasts => For;

        // Each part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Messenger.Await(messenger =>
            {
                cluster.BeginNow(Cut.Isolate(cluster.Plan.Shape, messenger, For, holds: true) with { OneWay = true });
                cluster.BeginAfter(TimeSpan.Zero, new PowerCut(default, Node, Off));
            });
            return true;
        }
    }
}
