using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Faults;

internal abstract partial record Fault
{
    /// <summary>A task waits for memory at the node where most handlers are connected, so that the answers of several must be gathered.</summary>
    internal sealed record WaitingTask(TimeSpan At, int WindowMs) : Fault(At)
    {
        internal override string Kind => "waiting task";

        internal override TimeSpan Lasts => Ms(WindowMs);

        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var most = cluster.Plan.Handlers.GroupBy(handler => handler.Node).MaxBy(group => group.Count());
            if (most is null || cluster.Host(most.Key).Kernel is not { Runs: true } kernel)
            {
                return false;
            }

            kernel.Tell(EventKind.OutOfMemory, WindowMs);
            return true;
        }
    }

    /// <summary>Whoever lets a waiter go next stands still before that leaves the process, and what it has decided comes back to be
    /// judged anew.</summary>
    /// <param name="For">Beyond the end of the window; where that is far, from now on.</param>
    internal sealed record HeldRelease(TimeSpan At, TimeSpan For) : Fault(At)
    {
        /// <summary>It counts from now on, however near the end of the window is.</summary>
        public bool IsFromNow { get; init; }

        internal override string Kind => "held release";

        // Whom it strikes is known by then only: that is a pause, which brings its own.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Release.Await(next =>
                cluster.BeginNow(
                    new Pause(
                        default,
                        next.Node,
                        next.Left < NextReport.WindowMax && !IsFromNow ? next.Left + For : For,
                        BeforeEffects: true
                    )
                )
            );
            return true;
        }
    }

    /// <summary>A program waits for the answer to its word, does not read it and says the word again; and the node stands still before the second
    /// answer leaves the process.</summary>
    internal sealed record AskedAgain(TimeSpan At, NodeId Node, bool WaitsForMemory, TimeSpan For) : Fault(At)
    {
        private const int WindowMs = 6_000;
        private static readonly TimeSpan After = TimeSpan.FromMilliseconds(5);

        internal override string Kind => "asked again";

        internal override NodeId Place => Node;

        internal override TimeSpan Lasts => Ms(WindowMs);

        // As above.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            if (cluster.Host(Node).Ask(WaitsForMemory, WindowMs) is not { } report)
            {
                return false;
            }

            cluster.Next.Release.Await(_ => cluster.Agenda.After(After, () =>
                {
                    cluster.Next.Release.Await(next =>
                        cluster.BeginNow(new Pause(default, next.Node, For, BeforeEffects: true))
                    );
                    cluster.Host(Node).SayAgain(report);
                }));
            return true;
        }
    }

    /// <summary>Whoever lets a waiter go next stands still right after that, and reads what its kernel has shown meanwhile when it is old.</summary>
    internal sealed record SleepAfterRelease(TimeSpan At, TimeSpan For) : Fault(At)
    {
        // The runner has told what became of the release by then, and the copy that the kernel leaves behind it is yet to come.
        private static readonly TimeSpan After = TimeSpan.FromMilliseconds(5);

        internal override string Kind => "sleep after a release";

        // As above.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Release.Await(next =>
                cluster.Agenda.After(After, () =>
                    cluster.BeginNow(new Pause(default, next.Node, For, BeforeEffects: false))
                )
            );
            return true;
        }
    }

    /// <summary>The next witness that has told its master how a word ended is cut off before it can read that in the log.</summary>
    internal sealed record CutOffAtAnEnding(TimeSpan At, TimeSpan For) : Fault(At)
    {
        internal override string Kind => "cut off at an ending";

        internal override TimeSpan Lasts => For;

        // The cut brings its own.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            cluster.Next.Ending.Await(witness => cluster.BeginNow(Cut.Isolate(cluster.Plan.Shape, witness, For)));
            return true;
        }
    }

    /// <summary>Whoever starts a handler next stands still before that leaves the process, for about as long as a master may without losing its
    /// place: the start comes back as too old, and nobody else makes it.</summary>
    internal sealed record HeldStart(TimeSpan At, TimeSpan For) : Fault(At)
    {
        /// <summary>One for a task that waits for memory, and not for an incident.</summary>
        public bool IsForMemory { get; init; }

        internal override string Kind => "held start";

        // As above.
        internal override Unrest Unrest => Unrest.None;

        internal override bool Begin(Cluster cluster)
        {
            var start = IsForMemory ? cluster.Next.Reclaim : cluster.Next.Start;
            start.Await(node => cluster.BeginNow(new Pause(default, node, For, BeforeEffects: true)));
            return true;
        }
    }
}
