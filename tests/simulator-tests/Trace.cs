using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Kernel;
using ClusterRas.Simulator.Moments;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Tests;

/// <summary>A made-up history of a cluster of three, to show an oracle what it must report.</summary>
internal sealed class Trace
{
    public static readonly Shape Three = new(3, 3, 1, false);
    public static readonly NodeId A = new(0);
    public static readonly NodeId B = new(1);
    public static readonly NodeId C = new(2);

    private readonly List<Sighting> sightings = [];

    /// <summary>Since the world began; every call below happens now.</summary>
    public TimeSpan At { get; private set; } = TimeSpan.FromSeconds(20);

    /// <summary>The clock of every node: the world's.</summary>
    public Instant Now => new(At.Ticks * 100);

    public static DiskId DiskOf(NodeId node) => new((UInt128)(uint)node.Value + 100);

    public static DiskId AnotherDiskOf(NodeId node) => new(DiskOf(node).Value + 1000);

    public static BootIdentity BootOf(NodeId node, int bootCounter = 7) =>
        new(new BootId((UInt128)(uint)(node.Value + (100 * bootCounter))), bootCounter);

    public static Entry BootstrapEntry { get; } =
        new(
            new LogIndex(1),
            new Term(1),
            new EntryPayload.Bootstrapped(
                new ClusterId(1),
                [new Voter(A, DiskOf(A)), new Voter(B, DiskOf(B)), new Voter(C, DiskOf(C))]
            )
        );

    public static Entry Entry(long index, EntryPayload payload, long term = 1) =>
        new(new LogIndex(index), new Term(term), payload);

    /// <summary>A device's word of one node on another.</summary>
    public static EventReport ReportOf(
        NodeId witness,
        NodeId victim,
        EventKind kind = EventKind.Panic,
        ulong msgid = 1
    ) =>
        new(
            ReportId.ForDevice(witness, BootOf(witness).Id, kind, msgid, 20_000_000_000),
            Three.Topology[victim].Dies[0].Eid,
            null,
            null,
            default,
            BootOf(victim).Counter,
            Waiter.StockRemote,
            10_007,
            null
        );

    public static EntryPayload.Opened Opened(EventReport report, NodeId victim, params HandlerDeclaration[] handlers) =>
        new(victim, BootOf(victim), 0, report.Kind, report, 0, report.WindowMs, [.. handlers]);

    public static HandlerDeclaration Handler(string name, bool idempotent = false) =>
        new(name, [EventKind.Panic], TimeSpan.FromSeconds(1), true, idempotent, false);

    /// <summary>All three run and have founded a cluster.</summary>
    public static Trace Bootstrapped()
    {
        var trace = new Trace().Start(A).Start(B).Start(C);
        return trace
            .Store(A, BootstrapEntry)
            .Store(B, BootstrapEntry)
            .Store(C, BootstrapEntry)
            .Commit(A, BootstrapEntry);
    }

    public Trace Add(Sighting sighting)
    {
        sightings.Add(sighting);
        return this;
    }

    public Trace After(double seconds)
    {
        At += TimeSpan.FromSeconds(seconds);
        return this;
    }

    public Trace Start(NodeId node, int bootCounter = 7) =>
        Add(new Sighting.Booted(At, node, BootOf(node, bootCounter)))
            .Add(
                new Sighting.Started(
                    At,
                    node,
                    new NodeIdentity(node, BootOf(node, bootCounter), 1),
                    StoredState.Empty(DiskOf(node))
                )
            );

    /// <summary>Another process in the same life, on a disk that has the first entry.</summary>
    public Trace StartAgain(NodeId node) => StartOn(node, DiskOf(node), [BootstrapEntry]);

    public Trace StartOnAnotherDisk(NodeId node) => StartOn(node, AnotherDiskOf(node), []);

    public Trace StartOnAnotherTopology(NodeId node, params Entry[] log) =>
        StartOn(node, DiskOf(node), [.. log], hasForeignTopology: true);

    private Trace StartOn(NodeId node, DiskId disk, EquatableArray<Entry> log, bool hasForeignTopology = false)
    {
        var state = StoredState.Empty(disk) with { Entries = log };
        return Add(new Sighting.Started(At, node, new NodeIdentity(node, BootOf(node), 1), state, hasForeignTopology));
    }

    public Trace Store(NodeId node, DiskWrite write) =>
        Decide(node, new Effect.Persist(new Ticket(sightings.Count), write)).Add(new Sighting.Stored(At, node, write));

    public Trace Store(NodeId node, params Entry[] entries) =>
        Store(node, DiskWrite.Nothing with { Append = [.. entries] });

    /// <summary>Stored on all three, then committed by A.</summary>
    public Trace Agree(params Entry[] entries) =>
        Store(A, entries).Store(B, entries).Store(C, entries).Commit(A, entries);

    public Trace Commit(NodeId node, params Entry[] entries) =>
        Decide(node, new Effect.Committed([.. entries], entries[^1].Index));

    public Trace Decide(NodeId node, Effect effect) => Add(new Sighting.Decided(At, node, Now, effect));

    /// <summary>Decided and carried out.</summary>
    public Trace Do(NodeId node, Effect effect) => Decide(node, effect).Add(new Sighting.Done(At, node, Now, effect));

    public Trace Send(NodeId from, NodeId to, Message message) =>
        Do(from, new Effect.Send(new LinkId(to, new Die(0), TransportKind.Grpc), new Frame(1, 0, 0, message)));

    public Trace Take(NodeId node, Input input) =>
        Add(new Sighting.Took(At, node, Now, input, Now + TimeSpan.FromMilliseconds(1)));

    public Trace Hear(NodeId node, NodeId from, Message message) =>
        Take(node, new Input.Arrived(new LinkId(from, new Die(0), TransportKind.Grpc), new Frame(1, 0, 0, message)));

    public Trace LinkUp(NodeId node, NodeId peer) =>
        Decide(node, new Effect.Note(new DiagnosticEvent.LinkUp(new LinkId(peer, new Die(0), TransportKind.Grpc))));

    /// <summary>From now on its frames take a quarter of a second longer with every second.</summary>
    public Trace FillQueue(NodeId node, double seconds)
    {
        var lasts = TimeSpan.FromSeconds(seconds);
        var queue = new Fault.Noise(At, lasts, NodeSet.All(3), 0, 0, 0, lasts / 4) { QueueOf = node };
        return Add(new Sighting.FaultBegan(At, node, queue));
    }

    /// <summary>It is awake for a fifth of a second, whenever its timers want it.</summary>
    public Trace Runs(NodeId node)
    {
        for (var step = 0; step < 5; step++)
        {
            Take(node, new Input.Woke()).After(0.04);
        }

        return this;
    }

    public Trace Raise(EventReport report) =>
        Take(
            report.Id.Witness,
            new Input.Raised(
                new Report(report, Now, Now + TimeSpan.FromMilliseconds(report.WindowMs ?? 0)),
                new DeviceRef(1, 1)
            )
        );

    public Trace Release(EventReport report, long incident, Verdict verdict = Verdict.Recorded) =>
        Do(
            report.Id.Witness,
            new Effect.Release(
                report.Id,
                new DeviceRef(1, 1),
                new IncidentId(new LogIndex(incident)),
                verdict,
                0,
                new Decision(new Term(1), Now)
            )
        );

    public static DeviceRecord RecordOf(EventReport report) =>
        new(report.Kind, report.Id.High, report.Id.Low, report.WindowMs, report.VictimEid, null, null);

    /// <summary>What a node tells that has just started, with the first entry.</summary>
    public NodeStatus StatusOf(NodeId node)
    {
        var stored = StoredState.Empty(DiskOf(node)) with
        {
            Entries = [BootstrapEntry],
            CommitIndex = BootstrapEntry.Index,
        };
        var machine = new NodeMachine(new NodeIdentity(node, BootOf(node), 1), Three.Topology, new(), stored, Now);
        return machine.Status(Now);
    }

    /// <summary>A node is asked, and tells the book of these entries as that of the log up to a place.</summary>
    public Trace Tell(NodeId node, LogIndex upTo, IEnumerable<Entry> folded)
    {
        var status = StatusOf(node) with
        {
            CommitIndex = upTo,
            State = folded.Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, Now)),
        };
        return Add(new Sighting.StatusRead(At, node, status));
    }

    public Trace Settle(params NodeId[] running) =>
        Add(new Sighting.Settled(At, running.Aggregate(default(NodeSet), (some, node) => some.With(node))));

    /// <summary>All that have started follow: they have answered a beat.</summary>
    public Trace Follow()
    {
        foreach (var node in new[] { B, C })
        {
            Send(node, A, new Message.AppendEntriesReply(new Term(1), DiskOf(node), true, new LogIndex(1), 1));
        }

        return this;
    }

    /// <summary>What the cluster is in the middle of, after all of it.</summary>
    public Phase PhaseNow()
    {
        var chronicle = new Chronicle(Three);
        var phases = new PhaseWatch(chronicle);
        foreach (var sighting in sightings)
        {
            chronicle.Take(sighting);
            phases.See(sighting);
        }

        return phases.At(At);
    }

    /// <summary>Whether the oracle reports it; if it does, it must be with these words.</summary>
    public bool Reports(IOracle oracle, string words)
    {
        var reason = Judge(oracle);
        reason?.ShouldContain(words);
        return reason is not null;
    }

    /// <summary>What the oracle says to all of it; null: nothing.</summary>
    public string? Judge(IOracle oracle, Shape? shape = null)
    {
        var oracles = new OracleSet(shape ?? Three, oracle);
        foreach (var sighting in sightings)
        {
            oracles.See(sighting);
        }

        return oracles.Violation?.Reason;
    }
}
