using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    // Nobody who has just heard of the one disk takes the other for it.
    private static readonly TimeSpan DiskChangeTakes = TimeSpan.FromSeconds(1.5);

    /// <summary>With its power a machine loses the last entries that its disk had called fsynced: it comes back under its own name with an
    /// older log (B5), until somebody empties it.</summary>
    /// <remarks>Struck only where a majority of the others has all that it had, and never at its term and vote, nor at who has a seat: what such
    /// a disk has promised alone nobody can keep, and with a former group it might win the votes of those who were no majority any more.</remarks>
    internal sealed record ForgetfulDisk(TimeSpan At, NodeId? Node, TimeSpan For, int EntryCount) : OfNode(At, Node)
    {
        private static readonly TimeSpan EmptiedAfter = TimeSpan.FromSeconds(6);
        private static readonly TimeSpan SettlesWithin = TimeSpan.FromSeconds(12);

        /// <summary>Nobody empties it.</summary>
        public bool IsKept { get; init; }

        internal override string Kind => "forgetful disk";

        internal override TimeSpan Lasts => For + EmptiedAfter + (DiskChangeTakes * 2);

        // When it is emptied hangs on how the others are.
        internal override Unrest Unrest => UnrestHere(Unrest.ForGood);

        protected override bool Begin(Cluster cluster, Host host)
        {
            var wasOn = host.Kernel is not null;
            host.PowerOff("power cut", For);
            if (wasOn)
            {
                // At the last moment: what it has said before may still be on its way.
                cluster.Agenda.After(For * 0.9, () => Forget(cluster, host));
            }

            return wasOn;
        }

        private void Forget(Cluster cluster, Host host)
        {
            if (host.Kernel is null && cluster.IsKeptByOthers(host.Node) && host.Disk.Forget(EntryCount) && !IsKept)
            {
                var disk = host.Disk.Image.Disk;
                cluster.Agenda.After(EmptiedAfter, () => Empty(cluster, host, disk));
            }
        }

        private static void Empty(Cluster cluster, Host host, DiskId disk)
        {
            if (host.Disk.Image.Disk != disk)
            {
                // The node has taken a new disk id, so it needs no operator.
                return;
            }

            if (cluster.Now > cluster.Plan.End - SettlesWithin)
            {
                // Nobody could know of it before the end, where all is to be calm.
                return;
            }

            if (cluster.MayLoseDisk(host.Node))
            {
                host.PowerOff("its disk is emptied", DiskChangeTakes);
                host.Disk.Replace();
            }
            else
            {
                cluster.Agenda.After(TimeSpan.FromSeconds(1), () => Empty(cluster, host, disk));
            }
        }
    }

    /// <summary>Somebody puts the disk of another cluster into a machine, whose nodes had the same names, and takes it out again (B3).</summary>
    internal sealed record ForeignDisk(TimeSpan At, NodeId? Node, TimeSpan For, ulong Seed) : OfNode(At, Node)
    {
        internal override string Kind => "foreign disk";

        internal override TimeSpan Lasts => For + (DiskChangeTakes * 2);

        internal override Unrest Unrest => UnrestUntilBack(default, For + (DiskChangeTakes * 4));

        protected override bool Begin(Cluster cluster, Host host)
        {
            if (host.Process is null || !cluster.IsEverywhere)
            {
                return false;
            }

            host.PowerOff("its disk is changed", DiskChangeTakes);
            var foreign = ForeignLog.Draw(new Prng(Seed), cluster.Topology);
            if (host.Disk.Exchange(foreign) is { } own)
            {
                cluster.Agenda.At(cluster.EndOf(cluster.Now + For), () => GiveBack(host, foreign, own));
            }

            return true;
        }

        private static void GiveBack(Host host, DiskImage foreign, DiskImage own)
        {
            if (host.Disk.Image.Disk != foreign.Disk)
            {
                // Somebody has put a new one there meanwhile.
                return;
            }

            host.PowerOff("its disk is changed back", DiskChangeTakes);
            _ = host.Disk.Exchange(own);
        }
    }

    /// <summary>One machine gets the disk of another cluster, and a second one an empty disk. What the first tells of its founding is lost, so the second
    /// lets it in and then joins the right cluster.</summary>
    internal sealed record EmptyBesideForeign(TimeSpan At, NodeId Empty, NodeId Foreign, TimeSpan For, ulong Seed)
        : Fault(At)
    {
        internal override string Kind => "empty disk beside a foreign one";

        internal override TimeSpan Lasts => For + (DiskChangeTakes * 2);

        // Each part is seen when it begins, and brings its own.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.BeginNow(new ForeignDisk(default, Foreign, For, Seed));
            cluster.BeginNow(new LostDisk(default, Empty, DiskChangeTakes));
            cluster.Network.LosesBootstrapOf = Foreign;
            cluster.Agenda.At(cluster.EndOf(cluster.Now + For), () => cluster.Network.LosesBootstrapOf = null);
            return true;
        }
    }
}
