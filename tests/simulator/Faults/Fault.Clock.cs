using ClusterRas.Fabric;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>From here on a node's clock is too fast or too slow.</summary>
    /// <param name="Ppm">Microseconds too many per second.</param>
    internal sealed record ClockDrift(TimeSpan At, NodeId? Node, int Ppm) : OfNode(At, Node)
    {
        internal override string Kind => "clock drift";

        // The promises hold for clocks as good as crystals are.
        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            host.Drift(Ppm);
            return true;
        }
    }

    /// <summary>A virtual machine is stopped or moved, and its clock goes on where it was: it cannot know that it stood still.</summary>
    /// <remarks>Only its agent stands still here, so its kernel must have nothing to do.</remarks>
    internal sealed record FrozenMachine(TimeSpan At, NodeId? Node, TimeSpan For) : OfNode(At, Node)
    {
        internal override string Kind => "frozen machine";

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => UnrestUntilBack(default, For);

        protected override bool Begin(Cluster cluster, Host host)
        {
            cluster.Agenda.After(For, () => host.LoseTime(For));
            cluster.BeginNow(new Pause(default, host.Node, For, BeforeEffects: false));
            return host.Process is not null;
        }
    }

    /// <summary>Somebody sets a node's wall clock. Our instants are CLOCK_MONOTONIC, so nobody may notice.</summary>
    internal sealed record WallClockJump(TimeSpan At, NodeId? Node, TimeSpan By) : OfNode(At, Node)
    {
        internal override string Kind => "wall clock jump";

        internal override Unrest Unrest => Unrest.None;

        protected override bool Begin(Cluster cluster, Host host)
        {
            host.WallClockOffset += By;
            return true;
        }
    }
}
