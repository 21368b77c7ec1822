using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A few machines on perfect links, 1 ms apart, with disks of 1 ms: enough to state one rule at a time.</summary>
internal sealed class MiniCluster
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(1);

    private readonly PriorityQueue<(int Node, Input Input), (long At, long Order)> queue = new();
    private readonly HashSet<(int From, int To)> cut = [];
    private readonly HashSet<(int From, int To, int Die)> railsCut = [];
    private readonly List<int> stopped = [];
    private readonly Dictionary<int, List<Effect.Persist>> stalled = [];
    private readonly Dictionary<int, List<Input>> frozen = [];
    private readonly Dictionary<int, ProcessMark> processes = [];

    // Another process of the same boot draws other numbers.
    private readonly List<int> starts = [];
    private readonly int dies;
    private long order;

    public MiniCluster(int nodes, int control = 3, int dies = 2, ProtocolOptions? options = null)
    {
        Options = options ?? new ProtocolOptions();
        Topology = ClusterTopology(nodes, control, dies);
        this.dies = dies;
        for (var node = 0; node < nodes; node++)
        {
            Add(Topology);
        }
    }

    public ProtocolOptions Options { get; }

    /// <summary>What a node goes by from its next start, where that is not what all do.</summary>
    public Dictionary<int, ProtocolOptions> OwnOptions { get; } = [];

    /// <summary>The feature level that a node supports from its next start.</summary>
    public Dictionary<int, int> SupportedLevels { get; } = [];

    /// <summary>Whether a node is willing to vote, from its next start.</summary>
    public Dictionary<int, VotePreference> VotePreferences { get; } = [];

    /// <summary>The map of the first start.</summary>
    /// <summary>What a node that starts believes of its last process.</summary>
    public bool StopsInOrder { get; set; }

    public Topology Topology { get; }

    /// <summary>The file that each node is started with.</summary>
    public List<Topology> Files { get; } = [];

    public Instant Now { get; private set; } = new(1_000_000_000_000);

    public List<NodeMachine> Machines { get; } = [];

    public List<MiniDisk> Disks { get; } = [];

    public List<int> Boot { get; } = [];

    /// <summary>Everything that was asked for, by node.</summary>
    public List<(Instant At, int Node, Effect Effect)> Effects { get; } = [];

    public IEnumerable<int> Running => Enumerable.Range(0, Machines.Count).Except(stopped);

    public int Master => Running.Single(node => Status(node).IsReady);

    public NodeStatus Status(int node) => Machines[node].Status(Now);

    public IEnumerable<T> Of<T>(int? node = null)
        where T : Effect =>
        Effects.Where(seen => node is null || seen.Node == node).Select(seen => seen.Effect).OfType<T>();

    /// <summary>One more machine, with an empty disk, started with this file.</summary>
    public int Add(Topology file)
    {
        var node = Machines.Count;
        Boot.Add(1);
        Disks.Add(new MiniDisk(new DiskId((UInt128)(1000 + node))));
        Machines.Add(null!);
        Files.Add(file);
        starts.Add(0);
        Start(node);
        return node;
    }

    public void Start(int node)
    {
        stopped.Remove(node);
        Machines[node] = new NodeMachine(
            new NodeIdentity(
                new NodeId(node),
                BootOf(node),
                (ulong)((node * 977) + Boot[node] + (starts[node]++ * 101))
            )
            {
                SupportedFeatureLevel = SupportedLevels.GetValueOrDefault(node, FeatureLevels.Supported),
                VotePreference = VotePreferences.GetValueOrDefault(node),
                WasStoppedInOrder = StopsInOrder,
                HasLostLedger = Disks[node].ReplacesLostLedger && Disks[node].State.HardState.Cluster.IsNone,
            },
            Files[node],
            OwnOptions.GetValueOrDefault(node, Options),
            Disks[node].State,
            Now
        );
        foreach (var peer in Running.Where(peer => peer != node && Machines[peer] is not null).ToArray())
        {
            for (var die = 0; die < dies; die++)
            {
                Give(node, new Input.LinkOpened(LinkTo(peer, die)));
                Give(peer, new Input.LinkOpened(LinkTo(node, die)));
            }
        }
    }

    public BootIdentity BootOf(int node) => new(new BootId((UInt128)((node * 100) + Boot[node])), Boot[node]);

    /// <summary>As SIGKILL of the process on a live machine: peers' connections break.</summary>
    public void Stop(int node, LinkLoss loss = LinkLoss.Unreachable)
    {
        stopped.Add(node);
        stalled.Remove(node);
        frozen.Remove(node);
        foreach (var peer in Running.ToArray())
        {
            for (var die = 0; die < dies; die++)
            {
                Give(peer, new Input.LinkClosed(LinkTo(node, die), loss));
            }
        }
    }

    /// <summary>As SIGSTOP: what comes waits.</summary>
    public void Freeze(int node) => frozen.TryAdd(node, []);

    /// <summary>As SIGCONT.</summary>
    public void Thaw(int node)
    {
        frozen.Remove(node, out var waiting);
        foreach (var input in waiting ?? [])
        {
            Give(node, input);
        }
    }

    public void Cut(int one, int other)
    {
        cut.Add((one, other));
        cut.Add((other, one));
    }

    /// <summary>One way only: the other still arrives.</summary>
    public void CutOneWay(int from, int to) => cut.Add((from, to));

    /// <summary>One rail, both ways.</summary>
    public void CutRail(int one, int other, int die)
    {
        CutRailOneWay(one, other, die);
        CutRailOneWay(other, one, die);
    }

    public void CutRailOneWay(int from, int to, int die) => railsCut.Add((from, to, die));

    /// <summary>The connection of the first rail ends, and another is made.</summary>
    public void Reconnect(int one, int other)
    {
        foreach (var (node, peer) in new[] { (one, other), (other, one) })
        {
            Give(node, new Input.LinkClosed(LinkTo(peer, 0), LinkLoss.Closed));
            Give(node, new Input.LinkOpened(LinkTo(peer, 0)));
        }
    }

    public void Heal()
    {
        cut.Clear();
        railsCut.Clear();
    }

    /// <summary>Whether a message from one node to another is lost.</summary>
    public Func<int, int, Message, bool> IsLost { get; set; } = static (_, _, _) => false;

    /// <summary>More delay of a message, so that others overtake it.</summary>
    public Func<Message, TimeSpan> MoreDelay { get; set; } = static _ => TimeSpan.Zero;

    /// <summary>More delay of everything that one node sends to another.</summary>
    public Dictionary<(int From, int To), TimeSpan> Distance { get; } = [];

    /// <summary>What a node sends to itself takes longer, as where its queue is long.</summary>
    public TimeSpan SelfDelay { get; set; }

    /// <summary>Frames say when they were handed to the wire.</summary>
    public bool SaysWhenSent { get; set; }

    /// <summary>What is to be released is too old when it gets to the device.</summary>
    public bool GivesBackReleases { get; set; }

    /// <summary>What arrives of a node's message, instead of what it sent.</summary>
    public Func<int, Message, Message> Rewrite { get; set; } = static (_, message) => message;

    /// <summary>What an fsync takes beyond the 1 ms, on every disk.</summary>
    public TimeSpan SlowFsync { get; set; }

    /// <summary>What a job takes beyond 1 ms.</summary>
    public TimeSpan SlowJobs { get; set; }

    /// <summary>Told of each step: the node, what it took, and the bytes that it allocated for that.</summary>
    public Action<int, Input, long>? Stepped { get; set; }

    /// <summary>The disk takes no writes for now.</summary>
    public void Stall(int node) => stalled.TryAdd(node, []);

    public void Unstall(int node)
    {
        stalled.Remove(node, out var waiting);
        foreach (var persist in waiting ?? [])
        {
            Persist(node, persist);
        }
    }

    /// <summary>The oldest write is taken, and those behind it still wait.</summary>
    public void TakeOneWrite(int node)
    {
        var oldest = stalled[node][0];
        stalled[node].RemoveAt(0);
        Persist(node, oldest);
    }

    /// <summary>Another, empty disk for a stopped node.</summary>
    public void Wipe(int node) => Disks[node] = new MiniDisk(new DiskId((UInt128)(2000 + (100 * Boot[node]) + node)));

    /// <summary>A stopped node's ledger is damaged, so it is set aside at the next start.</summary>
    public void Damage(int node)
    {
        Wipe(node);
        Disks[node].ReplacesLostLedger = true;
    }

    /// <summary>What <c>rasctl ledger restore</c> does to the disks of the stopped nodes. Node 0 gets the backup.</summary>
    public void Restore(StoredState backup, AuditDetails audit)
    {
        var log = new BackupLog(backup);
        foreach (var node in Enumerable.Range(0, Disks.Count))
        {
            Disks[node] = new MiniDisk(new DiskId(Disks[node].Id.Value + 10_000));
            Disks[node]
                .Write(
                    node == 0
                        ? new(backup.HardState, null, backup.Entries, backup.Snapshot, [], [])
                        : new(
                            new(backup.HardState.Cluster, new(1), null),
                            null,
                            [log.State.BootstrapEntry!],
                            null,
                            [],
                            []
                        )
                );
        }

        var continuation = log.Continuation(new(new(0), Disks[0].Id), Files[0], audit);
        Disks[0].Write(continuation);
        Disks[0].CommitIndex = continuation.Append[^1].Index;
    }

    public void Give(int node, Input input) => GiveAfter(TimeSpan.Zero, node, Marked(input));

    // A frame that a test has made up is of the process that runs at its sender.
    private Input Marked(Input input) =>
        input is Input.Arrived { Frame.Process.Value: 0 } made
            ? made with
            {
                Frame = made.Frame with { Process = processes.GetValueOrDefault(made.Link.Peer.Value) },
            }
            : input;

    private void GiveAfter(TimeSpan wait, int node, Input input) =>
        queue.Enqueue((node, input), ((Now + Delay + wait).Nanoseconds, order++));

    public Report Panic(int victim, int witness, ulong msgid = 7, long windowMs = 35_000, int? bootCounter = null)
    {
        var report = new EventReport(
            ReportId.ForDevice(new NodeId(witness), BootOf(witness).Id, EventKind.Panic, msgid, (ulong)Now.Nanoseconds),
            NodeOf(victim, dies).Dies[0].Eid,
            null,
            null,
            default,
            bootCounter ?? BootOf(victim).Counter,
            Waiter.StockRemote,
            windowMs,
            null
        );
        return new Report(report, Now, Now + TimeSpan.FromMilliseconds(windowMs));
    }

    public bool RunUntil(Func<bool> reached, double seconds = 10)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (Now < end)
        {
            if (reached())
            {
                return true;
            }

            RunOne(end);
        }

        return reached();
    }

    public void Run(double seconds) => RunUntil(() => false, seconds);

    private void RunOne(Instant end)
    {
        var wake = Running
            .Except(frozen.Keys)
            .Select(node => (Node: node, At: Machines[node].NextWake))
            .DefaultIfEmpty((Node: -1, At: Instant.Never))
            .MinBy(next => next.At);
        if (queue.TryPeek(out var first, out var when) && when.At <= Math.Min(wake.At.Nanoseconds, end.Nanoseconds))
        {
            queue.Dequeue();
            Now = Instant.Max(Now, new Instant(when.At));
            if (frozen.TryGetValue(first.Node, out var waiting))
            {
                waiting.Add(first.Input);
            }
            else if (!stopped.Contains(first.Node))
            {
                Step(first.Node, first.Input);
            }
        }
        else if (wake.At <= end)
        {
            Now = Instant.Max(Now, wake.At);
            Step(wake.Node, new Input.Woke());
        }
        else
        {
            Now = end;
        }
    }

    private void Step(int node, Input input)
    {
        var effects = new List<Effect>();
        var bytesBefore = GC.GetAllocatedBytesForCurrentThread();
        Machines[node].Step(Now, input, effects);
        Stepped?.Invoke(node, input, GC.GetAllocatedBytesForCurrentThread() - bytesBefore);
        (Machines[node].NextWake > Now).ShouldBeTrue("a machine asked to be woken in the past");
        foreach (var effect in effects)
        {
            Effects.Add((Now, node, effect));
            if (effect is Effect.Send { Frame: { Message: Message.Hello, Process: var process } })
            {
                processes[node] = process;
            }

            switch (effect)
            {
                case Effect.Send send
                    when !cut.Contains((node, send.Link.Peer.Value))
                        && !IsLost(node, send.Link.Peer.Value, send.Frame.Message)
                        && !railsCut.Contains((node, send.Link.Peer.Value, send.Link.Die.Value)):
                    var back = new LinkId(new NodeId(node), send.Link.Die, send.Link.Transport);
                    var at =
                        Now
                        + Delay
                        + MoreDelay(send.Frame.Message)
                        + Distance.GetValueOrDefault((node, send.Link.Peer.Value));
                    at += send.Link.Peer.Value == node ? SelfDelay : TimeSpan.Zero;
                    queue.Enqueue(
                        (send.Link.Peer.Value, new Input.Arrived(back, OnTheWire(node, send.Frame))),
                        (at.Nanoseconds, order++)
                    );
                    break;
                case Effect.Persist persist when stalled.TryGetValue(node, out var waiting):
                    waiting.Add(persist);
                    break;
                case Effect.Persist persist:
                    Persist(node, persist);
                    break;
                case Effect.RunJob job:
                    job.Run();
                    GiveAfter(SlowJobs, node, new Input.JobDone(job.Kind));
                    break;
                case Effect.Committed committed:
                    Disks[node].CommitIndex = committed.CommitIndex;
                    break;
                case Effect.TopologyTaken taken:
                    // Whoever is there is connected to at once, as on the first start.
                    foreach (var link in taken.Links.Where(link => Running.Contains(link.Peer.Value)))
                    {
                        Give(node, new Input.LinkOpened(link));
                    }

                    break;
                case Effect.Release release:
                    Give(
                        node,
                        GivesBackReleases
                            ? new Input.Returned(release)
                            : new Input.Released(release.Report, ReleaseOutcome.Acked)
                    );
                    break;
                default:
                    break;
            }
        }
    }

    private Frame OnTheWire(int from, Frame frame) =>
        frame with
        {
            Message = Rewrite(from, frame.Message),
            SentAt = SaysWhenSent ? Now : null,
        };

    private void Persist(int node, Effect.Persist persist)
    {
        Disks[node].Write(persist.Write);
        GiveAfter(SlowFsync, node, new Input.Persisted(persist.Ticket));
    }

    /// <summary>A map of some of the machines, with some of them as first voters.</summary>
    public Topology TopologyOf(IEnumerable<int> nodes, IEnumerable<int>? control = null, int? moved = null) =>
        Topology.Create(
            "mini",
            [.. nodes.Select(node => NodeOf(node, dies, node == moved ? 7500 : 7400))],
            control?.Select(node => new NodeId(node)).ToArray()
        );

    private static Topology ClusterTopology(int nodes, int control, int dies) =>
        Topology.Create(
            "mini",
            [.. Enumerable.Range(0, nodes).Select(node => NodeOf(node, dies))],
            [.. Enumerable.Range(0, control).Select(node => new NodeId(node))]
        );

    private static TopologyNode NodeOf(int node, int dies, int port = 7400) =>
        new(
            new NodeId(node),
            $"n{node:00}",
            new Cna((uint)(100 + node)),
            [
                .. Enumerable
                    .Range(0, dies)
                    .Select(die => new TopologyDie(
                        new Die(die),
                        new Eid(0xfd00_0000_0000_0000 + (ulong)die, (ulong)(node + 1)),
                        Address(die, node, port)
                    )),
            ]
        );

    private static LinkId LinkTo(int node, int die) => new(new NodeId(node), new Die(die), TransportKind.Grpc);

    private static HostPort Address(int die, int node, int port)
    {
        HostPort.TryParse($"10.0.{die}.{node + 1}:{port}", out var address).ShouldBeTrue();
        return address;
    }
}

/// <summary>A disk that keeps what it is told, at once.</summary>
internal sealed class MiniDisk(DiskId id)
{
    private ImmutableList<Entry> entries = [];
    private ImmutableList<StoredReport> outbox = [];
    private HardState hardState = new(default, default, null);
    private Snapshot? snapshot;

    public DiskId Id { get; set; } = id;

    public bool ReplacesLostLedger { get; set; }

    public StoredState State => new(Id, hardState, snapshot, new([.. entries]), new([.. outbox]), CommitIndex);

    public IReadOnlyList<Entry> Entries => entries;

    /// <summary>Makes it the disk of a release that never raised the feature level.</summary>
    public void DropLevels()
    {
        foreach (var (at, entry) in entries.Index().Where(one => one.Item.Payload is EntryPayload.FeatureLevelRaised))
        {
            entries = entries.SetItem(at, entry with { Payload = new EntryPayload.NoOp() });
        }
    }

    /// <summary>What the ledger's tables show, written on the way.</summary>
    public LogIndex CommitIndex { get; set; }

    /// <summary>Loses its newest entries, as a disk that had only promised to write them.</summary>
    public void Forget(int count) => entries = entries.RemoveRange(entries.Count - count, count);

    public void Write(DiskWrite write)
    {
        hardState = write.HardState ?? hardState;
        if (write.TruncateFrom is { } from)
        {
            entries = entries.RemoveAll(entry => entry.Index.CompareTo(from) >= 0);
        }

        entries = entries.AddRange(write.Append);
        if (write.Snapshot is { } whole)
        {
            snapshot = whole;
            entries = entries.RemoveAll(entry => entry.Index.CompareTo(whole.LastIndex) <= 0);
        }

        outbox = outbox.AddRange(write.OutboxPut).RemoveAll(kept => write.OutboxDrop.Contains(kept.Report.Id));
    }
}
