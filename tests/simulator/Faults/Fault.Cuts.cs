using ClusterRas.Fabric;
using ClusterRas.Simulator.Store;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>Frames from one side to the other vanish, silently: connections stay.</summary>
    /// <param name="OneWay">Only from <paramref name="From"/> to <paramref name="To"/>.</param>
    /// <param name="Holds">Frames are not lost but come when it is over, as a TCP stream sends them again.</param>
    internal sealed record Cut(
        TimeSpan At,
        TimeSpan For,
        NodeSet From,
        NodeSet To,
        int DieMask,
        bool OneWay,
        bool Holds
    ) : Fault(At)
    {
        /// <summary>A mask of all DIEs that a node can have.</summary>
        public const int BothRails = 3;

        /// <summary>What shape of cut this is.</summary>
        public string Name { get; init; } = "split";

        internal override string Kind => Name;

        /// <summary>On all rails, to and from everybody.</summary>
        internal static Cut Isolate(Shape shape, NodeId node, TimeSpan length, bool holds = false)
        {
            var alone = NodeSet.One(node);
            var others = NodeSet.All(shape.NodeCount).Without(alone);
            return new Cut(default, length, alone, others, BothRails, OneWay: false, holds) { Name = "isolated node" };
        }

        internal override Unrest Unrest => Unrest.None;

        public bool Covers(NodeId from, NodeId to, Die die) =>
            (DieMask & (1 << die.Value)) != 0
            && ((From.Contains(from) && To.Contains(to)) || (!OneWay && From.Contains(to) && To.Contains(from)));

        internal override bool Begin(Cluster cluster)
        {
            cluster.Network.Begin(this);
            return true;
        }
    }

    /// <summary>These nodes have trouble with the external store.</summary>
    internal sealed record StoreFault(TimeSpan At, TimeSpan For, NodeSet Nodes, StoreTrouble Trouble) : Fault(At)
    {
        /// <summary>The node that is master when it begins has the trouble too.</summary>
        public bool WithMaster { get; init; }

        internal override string Kind => $"store: {Trouble}";

        internal override Fault BegunAt(TimeSpan now, NodeId master) =>
            this with
            {
                At = now,
                Nodes = WithMaster ? Nodes.With(master) : Nodes,
            };

        internal override bool Begin(Cluster cluster)
        {
            cluster.Store?.Faults.Add(this with { For = cluster.EndOf(At + For) - At });
            return cluster.Store is not null;
        }
    }

    /// <summary>The rail on which the next snapshot leaves is cut between those two, and loses it.</summary>
    internal sealed record CutUnderASnapshot(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "cut under a snapshot";

        internal override TimeSpan Lasts => For;

        // The cut is seen when it begins.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Snapshot.Await(route =>
                cluster.BeginNow(
                    new Cut(
                        default,
                        For,
                        NodeSet.One(route.From),
                        NodeSet.One(route.Link.Peer),
                        1 << route.Link.Die.Value,
                        OneWay: false,
                        Holds: false
                    )
                    {
                        Name = "one-rail cut",
                    }
                )
            );
            return true;
        }
    }
}
