using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>An operator has the node give up its seat, and then takes its power, or takes his word back.</summary>
    /// <param name="Back">How long its power is off; null: it stays on.</param>
    internal sealed record PlannedStop(TimeSpan At, NodeId? Node, TimeSpan Waits, TimeSpan? Back) : OfNode(At, Node)
    {
        /// <summary>Null: at any node.</summary>
        public NodeId? AskedAt { get; init; }

        internal override string Kind => "planned stop";

        internal override TimeSpan Lasts => Waits + (Back ?? default);

        internal override Unrest Unrest => UnrestUntilBack(Waits, Back ?? default(TimeSpan));

        protected override bool Begin(Cluster cluster, Host host)
        {
            var ran = host.Kernel is { Runs: true };
            cluster.Operator.Stop(host.Node, isOff: false, AskedAt);
            cluster.Agenda.After(Waits, () => End(cluster, host));
            return ran;
        }

        private void End(Cluster cluster, Host host)
        {
            if (Back is { } back && cluster.Now < cluster.Plan.FaultsEnd)
            {
                host.PowerOff("planned stop", back);
            }
            else
            {
                cluster.Operator.Stop(host.Node, isOff: true, AskedAt);
            }
        }
    }

    /// <summary>Whoever is seated next loses its power at the moment that the master decides so.</summary>
    internal sealed record UnluckySeat(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "unlucky seat";

        internal override TimeSpan Lasts => For;

        // Whom it strikes is known by then only: that is a power cut, which brings its own.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Voter.Await(promoted =>
                cluster.BeginAfter(TimeSpan.Zero, new PowerCut(default, promoted, For))
            );
            return true;
        }
    }

    /// <summary>Whoever next commits that a disk is lost is cut off and stands still: when it comes to take that seat, nobody has answered it lately.</summary>
    internal sealed record AloneAfterALoss(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "alone after a loss";

        // As with an unlucky seat.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Loss.Await(master =>
            {
                cluster.BeginNow(Cut.Isolate(cluster.Plan.Shape, master, For * 2));
                cluster.BeginAfter(cluster.Plan.DelayMax, new Pause(default, master, For, BeforeEffects: false));
            });
            return true;
        }
    }

    /// <summary>The disk of the master that next commits the loss of another's is full from then on: all learn of the loss, and the seat is not taken.</summary>
    internal sealed record StuckAfterALoss(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "stuck after a loss";

        // As with an unlucky seat.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Loss.Await(master => cluster.BeginNow(new StalledDisk(default, master, For)));
            return true;
        }
    }

    /// <summary>When somebody is seated next, all disks but the master's are full: the change waits, and the master is heard all the while.</summary>
    internal sealed record StuckAtASeat(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "stuck at a seat";

        // As with an unlucky seat.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Voter.Await(_ =>
            {
                foreach (var node in cluster.Topology.Nodes.Where(node => node.Id != cluster.ActingMaster()))
                {
                    cluster.BeginNow(new StalledDisk(default, node.Id, For));
                }
            });
            return true;
        }
    }

    /// <summary>Whom the master hands over to next loses its power before it hears of it: the master has to go on.</summary>
    internal sealed record UnluckyHeir(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "unlucky heir";

        internal override TimeSpan Lasts => For;

        // As with an unlucky seat.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Heir.Await(heir => cluster.BeginAfter(TimeSpan.Zero, new PowerCut(default, heir, For)));
            return true;
        }
    }

    /// <summary>The master that hands over next is told of a drill right then: a word that cannot be put off, and that its successor lacks.</summary>
    internal sealed record WordAtAHandover(TimeSpan At, int WindowMs) : Fault(At)
    {
        internal override string Kind => "word at a handover";

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Heir.Await(_ =>
            {
                var master = cluster.ActingMaster();
                cluster.BeginAfter(
                    TimeSpan.Zero,
                    new Said(default, master, master, EventKind.Panic, WindowMs) { IsDrill = true }
                );
            });
            return true;
        }
    }

    /// <summary>An operator has the master give up its seat, and takes his word back. Unlike a <see cref="PlannedStop"/> it excuses nobody.</summary>
    internal sealed record DrainedMaster(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "drained master";

        internal override TimeSpan Lasts => For;

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var master = cluster.ActingMaster();
            cluster.Operator.Stop(master, isOff: false);
            cluster.Agenda.After(For, () => cluster.Operator.Stop(master, isOff: true));
            return true;
        }
    }
}
