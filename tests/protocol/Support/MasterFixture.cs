using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A master alone in its group, to the millisecond: what it appends is committed as soon as its disk has it, which is at once.</summary>
internal sealed class MasterFixture : ILogListener, IMasterHost
{
    private static readonly Voter Voter = new(new NodeId(0), new DiskId(100));

    private readonly List<Effect> effects = [];
    private readonly Queue<Ticket> writing = new();
    private readonly StepContext step;
    private readonly StateVersions states = new();
    private readonly FakeLiveness liveness;

    /// <param name="appended">What an earlier master has left in the log, and had not committed.</param>
    public MasterFixture(params EntryPayload[] appended)
    {
        var topology = new MiniCluster(5, 1, dies: 1).Topology;
        var links = new LinkTable(Voter.Node, topology, Options, new Prng(1), Now)
        {
            SayHello = static _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        foreach (var link in links.All)
        {
            link.State = LinkState.Up;
        }

        step = new StepContext(links);
        step.Begin(Now, effects);
        Raft = new RaftMachine(Voter.Node, Stored(appended), Options, new Prng(1), step, new FakeRaftHost(), this);
        liveness = new FakeLiveness(states);
        var activeTopology = new ActiveTopology(Voter.Node, topology);
        Master = new MasterMachine(Voter.Node, activeTopology, topology, liveness, Options, step, Raft, states, this);
        Does(Options.ElectionTimeoutMax.TotalMilliseconds, () => Raft.Wake(isHeartbeat: false));
        Raft.IsReady.ShouldBeTrue();
    }

    public ProtocolOptions Options { get; } = new();

    public RaftMachine Raft { get; }

    public MasterMachine Master { get; }

    public ClusterState State
    {
        get => states.Committed;
        set => states.Committed = value;
    }

    public ClusterState Appended => states.Appended;

    public Instant Now { get; private set; } = new(100_000_000_000);

    /// <summary>Nobody hears them.</summary>
    public HashSet<int> Silent => liveness.Silent;

    /// <summary>The last frame of whomever it asks for.</summary>
    public Instant? LivedAt
    {
        get => liveness.LastSign;
        set => liveness.LastSign = value;
    }

    /// <summary>The life that whomever it asks for has told last.</summary>
    public BootIdentity? Reported
    {
        get => liveness.Reported;
        set => liveness.Reported = value;
    }

    /// <summary>Its disk takes what it is given, and has not said so yet.</summary>
    public bool IsDiskSlow { get; set; }

    public Incident Incident => State.Incidents.Values.ShouldHaveSingleItem();

    public static BootIdentity BootOf(int node, int boot = 1) => new(new BootId((UInt128)((node * 100) + boot)), boot);

    /// <summary>Something happens in a step of its own. What is said in it replaces what was said before.</summary>
    public void Does(double afterMs, Action? what = null)
    {
        Now += TimeSpan.FromMilliseconds(afterMs);
        effects.Clear();
        step.Begin(Now, effects);
        (what ?? Master.Wake)();
        for (var written = 0; ; )
        {
            Master.AppendOutcomes();
            step.End();
            foreach (var persist in effects.OfType<Effect.Persist>().Skip(written))
            {
                written++;
                writing.Enqueue(persist.Ticket);
            }

            if (IsDiskSlow || writing.Count == 0)
            {
                return;
            }

            IsWritten();
        }
    }

    /// <summary>The oldest of what its disk was given is written.</summary>
    public void IsWritten()
    {
        var ticket = writing.Dequeue();
        step.OnPersisted(ticket);
        Raft.OnPersisted(ticket);
    }

    /// <summary>All that its disk was given is written by one fsync, and it is slow no more.</summary>
    public void DiskCatchesUp()
    {
        while (writing.Count > 1)
        {
            writing.Dequeue();
        }

        IsDiskSlow = false;
        Does(0);
    }

    public void Hears(Report report, double afterMs = 0) => Does(afterMs, () => Master.OnReport(report));

    public void Joins(int node, int boot = 1, params string[] handlers) =>
        Does(0, () => Says(node, BootOf(node, boot), Now, handlers));

    public void Joins(int node, BootIdentity boot, double heldMs = 0) =>
        Does(0, () => Says(node, boot, Now - TimeSpan.FromMilliseconds(heldMs)));

    /// <summary>The network has held it for so long.</summary>
    public void ReportedLongAgo(int node, int boot, double ms) => Joins(node, BootOf(node, boot), ms);

    private void Says(int node, BootIdentity boot, Instant at, params string[] handlers) =>
        Master.OnPresence(
            new NodeId(node),
            new Message.Presence(boot, new DiskId((UInt128)node), 1, new([.. handlers])),
            at
        );

    public Report Report(int victim, int witness = 1, ulong msgid = 7, EventKind kind = EventKind.Panic) =>
        new(
            new EventReport(
                ReportId.ForDevice(new NodeId(witness), default, kind, msgid, 3),
                null,
                null,
                new NodeId(victim),
                default,
                0,
                Waiter.StockRemote,
                10_000,
                null
            ),
            Now,
            Now + TimeSpan.FromSeconds(10)
        );

    public T[] Done<T>()
        where T : Effect => [.. effects.OfType<T>()];

    public T[] Sent<T>()
        where T : Message => [.. effects.OfType<Effect.Send>().Select(send => send.Frame.Message).OfType<T>()];

    public T[] Facts<T>()
        where T : DiagnosticEvent => [.. effects.OfType<Effect.Note>().Select(note => note.Diagnostic).OfType<T>()];

    private static StoredState Stored(EntryPayload[] appended)
    {
        EntryPayload[] payloads = [new EntryPayload.Bootstrapped(new ClusterId(7), [Voter]), .. appended];
        var entries = payloads.Select((payload, at) => new Entry(new LogIndex(at + 1), new Term(1), payload));
        var hard = new HardState(new ClusterId(7), new Term(1), null);
        return new StoredState(Voter.Disk, hard, null, [.. entries], [], new LogIndex(1));
    }

    long? ILogListener.EntryTime() => null;

    void ILogListener.OnAppended(Entry entry) => Master.OnAppended(entry);

    void ILogListener.OnRestored(Snapshot snapshot) { }

    void ILogListener.OnLeadership(bool leads) => Master.OnLeadership(leads);

    IEnumerable<EntryPayload.ChannelDeclared> IMasterHost.PendingChannels() => [];

    AgentPresence IMasterHost.PresenceOf(NodeId node) => AgentPresence.Gone;

    void IMasterHost.ToOwnReporter(Message.Answering answer) { }

    void ILogListener.OnCommitted(EquatableArray<Entry> entries)
    {
        foreach (var entry in entries)
        {
            State = State.Apply(entry, Now);
        }

        Master.OnCommitted(entries);
    }
}
