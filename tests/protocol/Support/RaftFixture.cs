using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Consensus of one node alone, to the millisecond: whom it hears, what its disk does and what comes is said by the test.</summary>
internal sealed class RaftFixture : ILogListener
{
    private readonly FakeRaftHost host = new();
    private readonly List<Effect> effects = [];
    private readonly LinkTable links;
    private readonly StepContext step;
    private readonly List<Ticket> waiting = [];
    private readonly Dictionary<int, ulong> asked = [];
    private Ticket given;
    private ulong probe;

    /// <param name="voters">They are nodes 0 and up, in seat order.</param>
    /// <param name="self">Also one without a vote.</param>
    /// <param name="nodes">All, with and without a vote.</param>
    /// <param name="log">Entries behind the founding one, of term 1.</param>
    /// <param name="hard">What the disk has beside the log.</param>
    /// <param name="isEmpty">The disk has nothing.</param>
    public RaftFixture(
        int voters = 3,
        int self = 0,
        int nodes = 5,
        int log = 4,
        ProtocolOptions? options = null,
        ulong seed = 1,
        HardState? hard = null,
        bool isEmpty = false,
        int dies = 1
    )
    {
        Options = options ?? new ProtocolOptions();
        Self = self;
        Voters = [.. Enumerable.Range(0, voters).Select(Voter)];
        Entry[] entries =
        [
            new Entry(new LogIndex(1), new Term(1), new EntryPayload.Bootstrapped(new ClusterId(7), Voters)),
            .. Enumerable.Range(2, log).Select(index => NoOp(index, 1)),
        ];
        var stored = new StoredState(
            Voter(self).Disk,
            hard ?? new HardState(new ClusterId(7), new Term(1), null),
            null,
            [.. entries],
            [],
            new LogIndex(entries.Length)
        );
        stored = isEmpty ? StoredState.Empty(stored.Disk) : stored;
        links = new LinkTable(
            new NodeId(self),
            new MiniCluster(nodes, 1, dies: dies).Topology,
            Options,
            new Prng(1),
            Now
        )
        {
            SayHello = _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        foreach (var link in links.All)
        {
            link.State = LinkState.Up;
        }

        step = new StepContext(links);
        step.Begin(Now, effects);
        Raft = new RaftMachine(new NodeId(self), stored, Options, new Prng(seed), step, host, this);
        Raft.Follow([.. links.Peers]);
        Ends();
    }

    public ProtocolOptions Options { get; }

    public int Self { get; }

    public EquatableArray<Voter> Voters { get; }

    public RaftMachine Raft { get; }

    public StateVersions States { get; } = new();

    public LinkTable Links => links;

    /// <summary>For what decides beside it.</summary>
    public StepContext Step => step;

    public Instant Now { get; private set; } = At(10_000);

    /// <summary>Words on the present lives of nodes.</summary>
    public Dictionary<int, Report> Reported => host.Reported;

    public HashSet<int> Unheard => host.Unheard;

    public HashSet<int> Stopping => host.Stopping;

    public HashSet<Voter> Lost => host.Lost;

    public bool IsDiskFull
    {
        get => host.IsDiskStalled;
        set => host.IsDiskStalled = value;
    }

    /// <summary>The disk takes nothing until this is false again.</summary>
    public bool IsStalled { get; set; }

    public List<Entry> Committed { get; } = [];

    public List<bool> Led { get; } = [];

    public LogIndex Last => Raft.LastIndex;

    /// <summary>When it wants to be woken, in milliseconds from now.</summary>
    public double WakesIn => (Raft.NextWake - Now).TotalMilliseconds;

    public static Instant At(double ms) => new((long)(ms * 1_000_000));

    public static Voter Voter(int node) => new(new NodeId(node), new DiskId((UInt128)(100 + node)));

    public static Entry NoOp(long index, long term) =>
        new(new LogIndex(index), new Term(term), new EntryPayload.NoOp());

    /// <summary>A word that a node dies.</summary>
    public static Report Report(int victim) =>
        new(
            new EventReport(
                ReportId.ForDevice(new NodeId(1), default, EventKind.Panic, (ulong)victim, 0),
                null,
                null,
                new NodeId(victim),
                default,
                0,
                Waiter.StockRemote,
                null,
                null
            ),
            default,
            null
        );

    /// <summary>Time goes by, and nothing happens.</summary>
    public void Passes(double ms)
    {
        Now += TimeSpan.FromMilliseconds(ms);
        step.Begin(Now, effects);
    }

    public void LosesLinks(int node)
    {
        foreach (var link in links.All.Where(link => link.Id.Peer == new NodeId(node)))
        {
            link.State = LinkState.Down;
        }
    }

    public void Wakes(double afterMs = 0, bool isHeartbeat = false) => Does(afterMs, () => Raft.Wake(isHeartbeat));

    public void Comes(int from, Message message, double afterMs = 0) =>
        Does(afterMs, () => Raft.OnMessage(new NodeId(from), message));

    /// <summary>Replaces the committed log by these of its entries.</summary>
    public void Compact(Func<Entry, bool> isRetained)
    {
        var entries = Raft.EntriesUpTo(Raft.CommitIndex).ToList();
        Does(0, () => Raft.Compact(new(entries[^1].Index, entries[^1].Term, [.. entries.Where(isRetained)])));
    }

    /// <summary>Something is done in a step of its own. What is said in it replaces what was said before.</summary>
    public void Does(double afterMs, Action what)
    {
        Passes(afterMs);
        effects.Clear();
        what();
        Raft.Replicate();
        Ends();
    }

    /// <summary>A leader's entries, or its beat, built on the last entry here.</summary>
    public void Leads(int from, int term, long committed, double afterMs = 0, params Entry[] entries) =>
        Comes(
            from,
            new Message.AppendEntries(
                new Term(term),
                Voter(from).Disk,
                Last,
                Raft.Last.Term,
                new LogIndex(committed),
                ++probe,
                [.. entries]
            ),
            afterMs
        );

    /// <summary>It stands when it wants to, and the others vote for it.</summary>
    public void IsElected()
    {
        Wakes(WakesIn);
        var next = new Term(Raft.Term.Value + 1);
        foreach (var voter in Voters.Where(voter => voter.Node.Value != Self))
        {
            Comes(voter.Node.Value, new Message.PreVoteReply(next, voter.Disk, true));
        }

        foreach (var voter in Voters.Where(voter => voter.Node.Value != Self && !Raft.IsLeader))
        {
            Comes(voter.Node.Value, new Message.RequestVoteReply(next, voter.Disk, true));
        }

        Raft.IsLeader.ShouldBeTrue();
    }

    /// <summary>A candidate is woken whenever it wants, and nobody answers.</summary>
    /// <returns>After how many milliseconds it gave that up.</returns>
    public double StandsOn()
    {
        var since = Now;
        for (var wakes = 0; Raft.Role == RaftRole.Candidate; wakes++)
        {
            wakes.ShouldBeLessThan(100);
            Wakes(WakesIn);
        }

        return (Now - since).TotalMilliseconds;
    }

    /// <summary>Another node answers the last request that it was sent: it has the log up to here.</summary>
    public void Has(int node, long upTo, double afterMs = 0, bool isAccepted = true, DiskId? disk = null) =>
        Comes(
            node,
            new Message.AppendEntriesReply(
                Raft.Term,
                disk ?? Voter(node).Disk,
                isAccepted,
                new LogIndex(upTo),
                asked.GetValueOrDefault(node)
            ),
            afterMs
        );

    /// <summary>What was said since the last step began, to one node or to all.</summary>
    public T[] Sent<T>(int? to = null)
        where T : Message =>
        [
            .. effects
                .OfType<Effect.Send>()
                .Where(send => to is null || send.Link.Peer.Value == to)
                .Select(send => send.Frame.Message)
                .OfType<T>(),
        ];

    public int[] Asked<T>()
        where T : Message =>
        [.. effects.OfType<Effect.Send>().Where(send => send.Frame.Message is T).Select(send => send.Link.Peer.Value)];

    /// <summary>What was given to the disk since the last step began.</summary>
    public DiskWrite[] Written() => [.. effects.OfType<Effect.Persist>().Select(persist => persist.Write)];

    public T[] Facts<T>()
        where T : DiagnosticEvent => [.. effects.OfType<Effect.Note>().Select(note => note.Diagnostic).OfType<T>()];

    /// <summary>The disk has taken everything that it was given.</summary>
    public void Writes(double afterMs = 0)
    {
        IsStalled = false;
        Does(afterMs, () => { });
    }

    /// <summary>The disk has taken the oldest write, and those behind it still wait.</summary>
    public void WritesOne()
    {
        var oldest = waiting[0];
        waiting.RemoveAt(0);
        Does(0, () =>
        {
            step.OnPersisted(oldest);
            Raft.OnPersisted(oldest);
        });
    }

    private void Ends()
    {
        while (true)
        {
            step.End();
            var seen = effects.OfType<Effect.Persist>().Select(persist => persist.Ticket);
            waiting.AddRange(seen.Where(ticket => ticket.CompareTo(given) > 0));
            given = waiting.Count > 0 ? waiting[^1] : given;
            foreach (var send in effects.OfType<Effect.Send>())
            {
                asked[send.Link.Peer.Value] = send.Frame.Message switch
                {
                    Message.AppendEntries append => append.Probe,
                    Message.InstallSnapshot install => install.Probe,
                    _ => asked.GetValueOrDefault(send.Link.Peer.Value),
                };
            }

            if (IsStalled || waiting.Count == 0)
            {
                return;
            }

            foreach (var ticket in waiting.ToArray())
            {
                step.OnPersisted(ticket);
                Raft.OnPersisted(ticket);
            }

            waiting.Clear();
            Raft.Replicate();
        }
    }

    long? ILogListener.EntryTime() => null;

    void ILogListener.OnAppended(Entry entry) =>
        States.Appended = MembershipFixture.Correlate([.. Committed, .. Raft.Uncommitted]);

    void ILogListener.OnCommitted(EquatableArray<Entry> entries)
    {
        Committed.AddRange(entries);
        States.Committed = entries.Aggregate(States.Committed, (state, entry) => state.Apply(entry, default));
    }

    void ILogListener.OnRestored(Snapshot snapshot) { }

    void ILogListener.OnLeadership(bool leads) => Led.Add(leads);
}
