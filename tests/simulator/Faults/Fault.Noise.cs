using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>Frames between some nodes are lost, doubled, overtaken, late or damaged.</summary>
    internal sealed record Noise(
        TimeSpan At,
        TimeSpan For,
        NodeSet Among,
        int LossPermille,
        int DoublePermille,
        int OvertakePermille,
        TimeSpan DelayMax
    ) : Fault(At)
    {
        /// <summary>What kind of noise this is.</summary>
        public string Name { get; init; } = "mixed noise";

        /// <summary>Frames with wrong bits.</summary>
        public int CorruptPermille { get; init; }

        /// <summary>Frames without their end.</summary>
        public int TruncatePermille { get; init; }

        /// <summary>Copies of each frame beside the frame itself.</summary>
        public int Copies { get; init; }

        /// <summary>Only on these rails, as in a cut.</summary>
        public int DieMask { get; init; } = Cut.BothRails;

        /// <summary>Only frames to this node; null: to all of them.</summary>
        public NodeId? Towards { get; init; }

        /// <summary>Only frames of this node, and their delay is not drawn: it grows evenly from nothing to the most. Null: of all.</summary>
        public NodeId? QueueOf { get; init; }

        internal override string Kind => Name;

        // Beside a worn rail there is a sound one, and all is promised that ever is.
        internal override Unrest Unrest => DieMask == Cut.BothRails ? Unrest.Everywhere(For) : Unrest.None;

        /// <summary>Whoever has no other road than a worn rail is promised no more than one whose road is cut.</summary>
        public Cut AsCut => new(At, For, Among, Among, DieMask, OneWay: false, Holds: false);

        public bool Covers(NodeId from, NodeId to, Die die) =>
            (DieMask & (1 << die.Value)) != 0
            && Among.Contains(from)
            && Among.Contains(to)
            && (Towards is null || Towards == to)
            && (QueueOf is null || QueueOf == from);

        internal override bool Begin(Cluster cluster)
        {
            cluster.Network.Begin(this);
            return true;
        }
    }
}
