using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>One node, number 0 of three voters, whose peers say what the test has them say.</summary>
internal sealed class NodeFixture
{
    private readonly List<Effect> effects = [];
    private readonly NodeMachine machine;
    private readonly Topology topology = new MiniCluster(3, 3).Topology;
    private readonly Dictionary<int, ulong> greeted = [];
    private LogIndex last = new(1);
    private Term lastTerm = new(1);
    private int? master;
    private Instant beatAt;
    private ulong probe;

    /// <param name="isEmpty">Its disk knows no cluster yet.</param>
    public NodeFixture(bool isEmpty = false)
    {
        EquatableArray<Voter> voters =
        [
            .. Enumerable.Range(0, 3).Select(node => new Voter(new NodeId(node), Disk(node))),
        ];
        BootstrapEntry = new Entry(last, lastTerm, new EntryPayload.Bootstrapped(new ClusterId(7), voters));
        var hard = new HardState(new ClusterId(7), lastTerm, null);
        machine = new NodeMachine(
            new NodeIdentity(new NodeId(0), Boot(0), 5),
            topology,
            new ProtocolOptions(),
            isEmpty ? StoredState.Empty(Disk(0)) : new StoredState(Disk(0), hard, null, [BootstrapEntry], [], last),
            Now
        );
    }

    public Instant Now { get; private set; } = new(100_000_000_000);

    public Entry BootstrapEntry { get; }

    public Instant NextWake => machine.NextWake;

    public static LinkId Link(int peer) => new(new NodeId(peer), new Die(0), TransportKind.Grpc);

    public static BootIdentity Boot(int node) => new(new BootId((UInt128)(10 + node)), 1);

    /// <summary>One step. What is done in it replaces what was done before.</summary>
    public void Does(Input input, double afterMs = 0)
    {
        Now += TimeSpan.FromMilliseconds(afterMs);
        effects.Clear();
        Step(input);
    }

    public void Comes(int from, Message message) => Does(new Input.Arrived(Link(from), new Frame(0, 0, 0, message)));

    /// <summary>The peer's hello, in answer to the last one of this node.</summary>
    /// <param name="cluster">Another than this node's.</param>
    public void Greets(int from, ulong cluster = 7, params RecoveryMark[] recoveries) =>
        Comes(from, HelloOf(from) with { Cluster = new ClusterId(cluster), Recoveries = [.. recoveries] });

    /// <summary>It answers the last one of this node.</summary>
    public Message.Hello HelloOf(int peer) =>
        new(
            new NodeId(peer),
            Boot(peer),
            Disk(peer),
            new ClusterId(7),
            topology.Digest.ToString(),
            (ulong)(500 + peer),
            greeted.GetValueOrDefault(peer),
            WantsAnswer: false
        );

    /// <summary>This peer is master from now on, and beats while time goes by.</summary>
    public void Follows(int peer)
    {
        Does(new Input.LinkOpened(Link(peer)));
        Greets(peer);
        master = peer;
        Beats();
    }

    public NodeStatus Status() => machine.Status(Now);

    /// <summary>The master's next entries, and that they are committed.</summary>
    public void Reads(params EntryPayload[] payloads)
    {
        effects.Clear();
        var next = last.Value;
        Beats([.. payloads.Select(payload => new Entry(new LogIndex(++next), new Term(2), payload))]);
        Beats();
    }

    /// <summary>Time goes by, and the node wakes when it wants to. All that it does is kept.</summary>
    public void Runs(double ms)
    {
        var end = Now + TimeSpan.FromMilliseconds(ms);
        effects.Clear();
        while (true)
        {
            var next = Instant.Min(machine.NextWake, master is null ? Instant.Never : beatAt);
            if (next > end)
            {
                Now = end;
                return;
            }

            Now = Instant.Max(Now, next);
            if (master is not null && Now >= beatAt)
            {
                Beats();
            }
            else
            {
                Step(new Input.Woke());
            }
        }
    }

    public T[] Done<T>()
        where T : Effect => [.. effects.OfType<T>()];

    public T[] Sent<T>()
        where T : Message => [.. effects.OfType<Effect.Send>().Select(send => send.Frame.Message).OfType<T>()];

    public T[] Facts<T>()
        where T : DiagnosticEvent => [.. effects.OfType<Effect.Note>().Select(note => note.Diagnostic).OfType<T>()];

    private static DiskId Disk(int node) => new((UInt128)(100 + node));

    private void Beats(params Entry[] entries)
    {
        var from = master!.Value;
        var beat = new Message.AppendEntries(new Term(2), Disk(from), last, lastTerm, last, ++probe, [.. entries]);
        if (entries.Length > 0)
        {
            (last, lastTerm) = (entries[^1].Index, entries[^1].Term);
        }

        beatAt = Now + TimeSpan.FromMilliseconds(100);
        Step(new Input.Arrived(Link(from), new Frame(0, 0, 0, beat)));
    }

    private void Step(Input input)
    {
        var waiting = new Queue<Input>([input]);
        while (waiting.TryDequeue(out var next))
        {
            var done = new List<Effect>();
            machine.Step(Now, next, done);
            effects.AddRange(done);
            foreach (var effect in done)
            {
                if (effect is Effect.Persist persist)
                {
                    waiting.Enqueue(new Input.Persisted(persist.Ticket));
                }
                else if (effect is Effect.RunJob job)
                {
                    waiting.Enqueue(new Input.JobDone(job.Kind));
                }
                else if (effect is Effect.Send { Frame.Message: Message.Hello hello } send)
                {
                    greeted[send.Link.Peer.Value] = hello.Nonce;
                }
            }
        }
    }
}
