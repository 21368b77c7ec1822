using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Kernel;

namespace ClusterRas.Simulator;

/// <summary>What can be seen of a cluster from outside: inputs, effects, disks and kernels. Never a machine's inside.</summary>
/// <param name="At">Since the world began; every node's clock differs from it.</param>
internal abstract record Sighting(TimeSpan At, NodeId Node, Topic Topic = Topic.None)
{
    /// <summary>It is seen over and over while nothing happens.</summary>
    public bool IsRoutine => Topic.IsRoutine();

    /// <summary>A fault begins; the node is known by now.</summary>
    internal sealed record FaultBegan(TimeSpan At, NodeId Node, Fault Fault) : Sighting(At, Node);

    /// <summary>A machine is on, in a new life.</summary>
    internal sealed record Booted(TimeSpan At, NodeId Node, BootIdentity Boot) : Sighting(At, Node);

    /// <summary>A machine is off.</summary>
    internal sealed record Off(TimeSpan At, NodeId Node, string Why) : Sighting(At, Node);

    /// <summary>An agent starts on what its disk gave back.</summary>
    /// <param name="HasForeignTopology">Its topology is not the others'.</param>
    /// <param name="Topology">With which it runs; null: not told.</param>
    internal sealed record Started(
        TimeSpan At,
        NodeId Node,
        NodeIdentity Identity,
        StoredState State,
        bool HasForeignTopology = false,
        TimeSpan SilentAfter = default,
        Topology? Topology = null
    ) : Sighting(At, Node);

    /// <summary>An agent is gone.</summary>
    internal sealed record Stopped(TimeSpan At, NodeId Node, string Why) : Sighting(At, Node);

    /// <summary>A machine took an input.</summary>
    internal sealed record Took(TimeSpan At, NodeId Node, Instant Now, Input Input, Instant NextWake, Topic Topic)
        : Sighting(At, Node, Topic)
    {
        /// <summary>One that is not known to be amid routine.</summary>
        public Took(TimeSpan At, NodeId Node, Instant Now, Input Input, Instant NextWake)
            : this(At, Node, Now, Input, NextWake, Topics.Of(Input) | Topic.Step) { }

        /// <summary>It is a frame, and the same step tells that it was dropped as another process's. <see cref="Oracles.EndedProcesses"/> judges that.</summary>
        public bool IsVoid { get; init; }

        /// <summary>Null: it is no hello, or one that says nothing of who is there now.</summary>
        public Message.Hello? Hello => IsVoid ? null : (Input as Input.Arrived)?.Frame.Message as Message.Hello;
    }

    /// <summary>A machine asked for an effect.</summary>
    internal sealed record Decided(TimeSpan At, NodeId Node, Instant Now, Effect Effect)
        : Sighting(At, Node, Topics.OfDecided(Effect));

    /// <summary>An effect was carried out.</summary>
    internal sealed record Done(TimeSpan At, NodeId Node, Instant Now, Effect Effect)
        : Sighting(At, Node, Topics.OfDone(Effect));

    /// <summary>A write is on disk.</summary>
    internal sealed record Stored(TimeSpan At, NodeId Node, DiskWrite Write) : Sighting(At, Node, Topic.Stored);

    /// <summary>The external store has applied a node's swap.</summary>
    /// <param name="HasSnapshot">It holds the snapshot that the head names, if any.</param>
    /// <param name="IsAnswered">False: the node is told that its request failed.</param>
    internal sealed record Swapped(
        TimeSpan At,
        NodeId Node,
        StoreHead Head,
        EquatableArray<Entry> Entries,
        bool HasSnapshot,
        bool IsAnswered
    ) : Sighting(At, Node);

    /// <summary>A node's kernel begins to claim that something happens to it.</summary>
    internal sealed record Claimed(TimeSpan At, NodeId Node, BootIdentity Boot, EventKind Kind, int WindowMs)
        : Sighting(At, Node);

    /// <summary>A copy of a device record was read at a witness.</summary>
    internal sealed record Shown(TimeSpan At, NodeId Node, Instant Now, DeviceRecord Record)
        : Sighting(At, Node, Topic.Shown)
    {
        /// <summary>When its kernel put it there.</summary>
        public Instant QueuedAt { get; init; } = Now;
    }

    /// <summary>An ack was written to the device, or was not.</summary>
    /// <param name="Last">The last record read with this number; null: none by this process.</param>
    internal sealed record AckWritten(
        TimeSpan At,
        NodeId Node,
        Instant Now,
        ReportId Report,
        DeviceRecord? Last,
        ReleaseOutcome Outcome
    ) : Sighting(At, Node);

    /// <summary>A victim's kernel goes on because a witness's kernel told it so.</summary>
    /// <param name="Boot">The victim's life.</param>
    /// <param name="Meant">Whom the witness's kernel meant: it repeats acks for 10 s, and names no life in them.</param>
    internal sealed record Freed(
        TimeSpan At,
        NodeId Node,
        BootIdentity Boot,
        EventKind Kind,
        NodeId By,
        BootIdentity Meant
    ) : Sighting(At, Node);

    /// <summary>A frame was damaged on its way and not let in.</summary>
    internal sealed record Refused(TimeSpan At, NodeId Node, LinkId Link, string Why) : Sighting(At, Node);

    /// <summary>The machine threw, or asked for what cannot be done.</summary>
    internal sealed record Broke(TimeSpan At, NodeId Node, string What) : Sighting(At, Node);

    /// <summary>Near the end somebody asks a node what it knows, as people do.</summary>
    internal sealed record StatusRead(TimeSpan At, NodeId Node, NodeStatus Status) : Sighting(At, Node);

    /// <summary>An operator sees the node that he had removed in a committed map again.</summary>
    internal sealed record AddedAgain(TimeSpan At, Fault.Apply Removal) : Sighting(At, Removal.Place);

    /// <summary>An operator asks a node what a lost majority has left.</summary>
    internal sealed record Surveyed(TimeSpan At, SurvivorState State) : Sighting(At, State.Node);

    /// <summary>An operator who has asked the survivors is shown no plan.</summary>
    /// <param name="Why">The first thing that is against one.</param>
    internal sealed record NoRecovery(
        TimeSpan At,
        EquatableArray<SurvivorState> Reported,
        EquatableArray<NodeId> Lost,
        string Why
    ) : Sighting(At, default(NodeId));

    /// <summary>The end: faults are long over.</summary>
    /// <param name="Running">Nodes whose agent runs.</param>
    internal sealed record Settled(TimeSpan At, NodeSet Running) : Sighting(At, default(NodeId));
}
