using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Protocol;

namespace ClusterRas.Tests;

/// <summary>What a node would know: a log of entries, folded as every node folds them, and how the others look from n01.</summary>
public sealed class Known(int nodeCount = 5)
{
    public static readonly Instant Now = new(3_600_000_000_000);

    private readonly List<EntryPayload> log = [];
    private ClusterState state = ClusterState.Empty;
    private int folded;

    public Topology Topology { get; } =
        Topology.Create(
            "test",
            [
                .. Enumerable
                    .Range(0, nodeCount)
                    .Select(at => new TopologyNode(
                        new NodeId(at),
                        string.Create(CultureInfo.InvariantCulture, $"n{at + 1:00}"),
                        new Cna((uint)(100 + at)),
                        [.. Enumerable.Range(0, 2).Select(die => DieOf(at, die))]
                    )),
            ],
            null
        );

    public Dictionary<int, NodeHealth> Health { get; } = [];

    /// <summary>Stored times by log index.</summary>
    public Dictionary<long, long?> Times { get; } = [];

    public List<PeerContacts> Contacts { get; } = [];

    public List<LinkStatus> Links { get; } = [];

    public ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>> Frames { get; set; } =
        ImmutableDictionary<ReportId, ImmutableSortedDictionary<LinkId, int>>.Empty;

    public List<ProgramOfPeer> Programs { get; } = [];

    public NodeId? Master { get; set; } = new NodeId(0);

    public string? Storage { get; set; }

    public static NodeId Node(int number) => new(number - 1);

    public static BootIdentity BootOf(int number, int bootCounter = 1) =>
        new(new BootId((UInt128)((number * 1000) + bootCounter)), bootCounter);

    /// <summary>The index of the entry.</summary>
    public long Log(EntryPayload payload)
    {
        log.Add(payload);
        return log.Count;
    }

    /// <summary>Logs the accepted decision on a known issue.</summary>
    public long Mark(string signature, IssuePaging paging, IssueChange change = IssueChange.MarkKnown) =>
        Log(
            new EntryPayload.Ordered(
                new Order.ChangeIssue(change, new(signature, "OPS-7", "https://bugs.test/7", paging), new("ana", "", 1))
                {
                    Id = 1,
                },
                OrderRefusal.None
            )
        );

    public long Note(IncidentId incident, NoteKind kind, string text = "") =>
        Log(
            new EntryPayload.Ordered(
                new Order.Annotate(kind, incident, new("ana", text, 1)) { Id = 1 },
                OrderRefusal.None
            )
        );

    public long Join(int number, int bootCounter = 1) =>
        Log(new EntryPayload.Joined(Node(number), BootOf(number, bootCounter), new DiskId((UInt128)number)));

    public long Open(int number, EventKind kind, EventReport? report, long? leftMs = null) =>
        Log(new EntryPayload.Opened(Node(number), BootOf(number), 0, kind, report, 120, leftMs, []));

    public static EventReport Report(
        int witness,
        int victim,
        EventKind kind,
        ulong msgid = 7,
        EventDetail? detail = null
    ) =>
        new(
            ReportId.ForDevice(Node(witness), BootOf(witness).Id, kind, msgid, 123_456),
            null,
            null,
            Node(victim),
            default,
            1,
            Waiter.StockRemote,
            35_001,
            detail
        );

    public NodeStatus Status()
    {
        for (; folded < log.Count; folded++)
        {
            var entry = new Entry(new LogIndex(folded + 1), new Term(3), log[folded])
            {
                UnixMs = Times.GetValueOrDefault(folded + 1),
            };
            state = state.Apply(entry, Now - TimeSpan.FromSeconds(5));
        }

        return new NodeStatus(
            Now,
            Node(1),
            BootOf(1),
            new DiskId(1),
            new ClusterId(99),
            RaftRole.Leader,
            new Term(3),
            Master,
            Master is null ? null : TimeSpan.FromMilliseconds(40),
            true,
            new LogIndex(log.Count),
            new LogIndex(log.Count),
            new([.. Topology.ControlGroup.Select(node => new Voter(node, new DiskId((UInt128)(node.Value + 1))))]),
            state,
            new([.. Topology.Nodes.Select((node, at) => Health.GetValueOrDefault(at + 1, NodeHealth.Up))]),
            new([.. Links]),
            new([.. Contacts]),
            [],
            0,
            Storage,
            null,
            new TopologyStatus(Topology, 0, [], []),
            TopologyFileStatus.InForce
        )
        {
            Programs = new([.. Programs]),
            Frames = Frames,
        };
    }

    private static TopologyDie DieOf(int at, int die) =>
        HostPort.TryParse(string.Create(CultureInfo.InvariantCulture, $"127.0.{die + 1}.{at + 1}:7400"), out var grpc)
            ? new TopologyDie(new Die(die), new Eid(0xfd00_0000_0000_0000 + (ulong)die, (ulong)(at + 1)), grpc)
            : throw new InvalidOperationException("no address");
}
