using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who gets which entries when, and what goes back (protocol.md 5).</summary>
public class ReplicationTests
{
    private const int WithoutVote = 3;

    private static MiniCluster Joined()
    {
        var cluster = new MiniCluster(4, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 4))
            .ShouldBeTrue();
        cluster.Run(0.5);
        return cluster;
    }

    private static bool Has(MiniCluster cluster, int node) =>
        cluster.Disks[node].Entries.Any(entry => entry.Payload is EntryPayload.Opened);

    // A link drops a frame of more than 4 MiB, and the same batch would be made again.
    [Theory]
    [InlineData(1024 * 1024, 3)]
    [InlineData(EntrySize.BatchBytesMax, 1)]
    public void Entries_ThatAreLarge_GoFewAtATime(int bytes, int atOnce)
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Writes();
        fixture.Has(1, fixture.Last.Value);
        var large = new EntryPayload.Unknown([.. new byte[bytes]]);

        fixture.Does(0, () =>
        {
            for (var count = 0; count < 12; count++)
            {
                fixture.Raft.Propose(large);
            }
        });

        var first = fixture.Sent<Message.AppendEntries>(1)[^1].Entries;
        first.Count.ShouldBe(atOnce);
        fixture.Has(1, first[^1].Index.Value);
        var second = fixture.Sent<Message.AppendEntries>(1)[^1].Entries;
        (second[0].Index, second.Count).ShouldBe((first[^1].Index.Next, atOnce));
    }

    [Fact]
    public void Follower_WithoutAVote_GetsNothingThatIsNotCommitted()
    {
        var cluster = Joined();
        var master = cluster.Master;
        foreach (var voter in Enumerable.Range(0, 3).Where(voter => voter != master))
        {
            cluster.Cut(master, voter);
        }

        cluster.Give(master, new Input.Raised(cluster.Panic(3, master), new DeviceRef(0, 1)));
        cluster.RunUntil(() => Has(cluster, master), 0.4).ShouldBeTrue();
        cluster.Run(0.2);
        Has(cluster, WithoutVote).ShouldBeFalse();
    }

    [Fact]
    public void Follower_WithoutAVote_HasWhatIsCommittedABeatLater()
    {
        var cluster = Joined();
        cluster.Give(1, new Input.Raised(cluster.Panic(3, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(1).Any(), 1).ShouldBeTrue();
        cluster.RunUntil(() => cluster.Status(WithoutVote).State.Incidents.Count == 1, 0.11).ShouldBeTrue();
    }

    // Nobody waits for its copy: it is followed in the rhythm of heartbeats, and a voter in that of the election timeout.
    [Fact]
    public void Follower_WithoutAVote_IsReportedNothingMoreOftenThanHeartbeats_WhenNothingIsNew()
    {
        var cluster = Joined();
        var (master, voter) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Run(3);
        cluster.Effects.Clear();
        cluster.Run(6);
        Reported(WithoutVote).ShouldBeInRange(19, 21);
        Reported(voter).ShouldBeInRange(59, 61);

        int Reported(int node) => Appends(cluster.Of<Effect.Send>(master), node).Count();
    }

    // Its answers say the same each time and are not acknowledged, so it does not find out by itself.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Leader_WhoseFollowersCannotAnswerOnOneRail_GoesOnLeading(int die)
    {
        var cluster = Joined();
        var master = cluster.Master;
        foreach (var node in cluster.Running.Where(node => node != master))
        {
            cluster.CutRailOneWay(node, master, die);
        }

        cluster.Effects.Clear();
        cluster.Run(5);
        cluster.Of<Effect.Note>().ShouldNotContain(note => note.Diagnostic is DiagnosticEvent.RoleChanged);
        cluster.Master.ShouldBe(master);
    }

    [Fact]
    public void Answer_WantsAnAcknowledgement_ExactlyWhereItSaysSomethingNew()
    {
        var cluster = Joined();
        var (master, voter) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Run(3);
        cluster.Effects.Clear();
        cluster.Run(1);
        Answers().ShouldAllBe(answer => answer.Sequence == 0);
        cluster.Give(1, new Input.Raised(cluster.Panic(3, 1), new DeviceRef(0, 1)));
        cluster.Run(1);
        var matched = Answers().Select(answer => ((Message.AppendEntriesReply)answer.Message).Matched).Distinct();
        Answers().Count(answer => answer.Sequence != 0).ShouldBe(matched.Count() - 1);

        List<Frame> Answers() =>
            cluster
                .Of<Effect.Send>(voter)
                .Where(send => send.Link.Peer == new NodeId(master) && send.Frame.Message is Message.AppendEntriesReply)
                .Select(send => send.Frame)
                .ToList();
    }

    // Each would wake a node that has nothing to do.
    [Fact]
    public void Cluster_AtRest_AcknowledgesHardlyAnything()
    {
        var cluster = Joined();
        cluster.Run(3);
        cluster.Effects.Clear();
        cluster.Run(6);
        var frames = cluster.Of<Effect.Send>().Select(send => send.Frame.Message).ToList();
        frames.Count(message => message is Message.LinkAck).ShouldBeLessThan(frames.Count / 20);
    }

    [Fact]
    public void Follower_WithoutAVoteThatWasAway_CatchesUpFasterThanTheBeats()
    {
        var cluster = Joined();
        cluster.Stop(WithoutVote);
        const int Reports = 400;
        for (var report = 0; report < Reports; report++)
        {
            cluster.Give(1, new Input.Raised(LinkChange(cluster, (ulong)report + 1), null));
        }

        cluster.RunUntil(() => cluster.Status(1).State.Incidents.Count == Reports, 5).ShouldBeTrue();
        cluster.Boot[WithoutVote]++;
        cluster.Start(WithoutVote);
        cluster.RunUntil(() => cluster.Status(WithoutVote).State.Incidents.Count == Reports, 1).ShouldBeTrue();
    }

    [Fact]
    public void Voter_WithEntriesOnTheirWayToDisk_AnswersOnceAndOnlyThen()
    {
        var cluster = Joined();
        var voter = Enumerable.Range(0, 3).First(node => node != cluster.Master);
        cluster.Effects.Clear();
        cluster.Give(1, new Input.Raised(cluster.Panic(3, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(1).Any(), 1).ShouldBeTrue();

        var opened = cluster.Disks[voter].Entries.Single(entry => entry.Payload is EntryPayload.Opened).Index;
        var probe = Appends(cluster.Of<Effect.Send>(cluster.Master), voter)
            .Single(append => append.Entries.Any(entry => entry.Index == opened))
            .Probe;
        cluster
            .Of<Effect.Send>(voter)
            .Select(send => send.Frame.Message)
            .OfType<Message.AppendEntriesReply>()
            .Where(reply => reply.Probe == probe)
            .Select(reply => reply.Matched)
            .ShouldBe([opened]);
    }

    [Fact]
    public void Reports_ThatComeTogether_TravelInOneFrame()
    {
        var cluster = Joined();
        var master = cluster.Machines[cluster.Master];
        var voter = Enumerable.Range(0, 3).First(node => node != cluster.Master);
        var effects = new List<Effect>();
        master.Step(cluster.Now, new Input.Raised(LinkChange(cluster, 1), null), effects, isFollowed: true);
        Appends(effects, voter).ShouldBeEmpty();
        master.Step(cluster.Now, new Input.Raised(LinkChange(cluster, 2), null), effects);
        Appends(effects, voter).Single().Entries.Count.ShouldBe(2);
    }

    private static IEnumerable<Message.AppendEntries> Appends(IEnumerable<Effect> effects, int to) =>
        effects
            .OfType<Effect.Send>()
            .Where(send => send.Link.Peer == new NodeId(to))
            .Select(send => send.Frame.Message)
            .OfType<Message.AppendEntries>();

    [Fact]
    public void Outcomes_OfReportsSaidTogether_AreAppendedTogether()
    {
        var cluster = Joined();
        var voter = Enumerable.Range(0, 3).First(node => node != cluster.Master);
        cluster.Effects.Clear();
        const int Reports = 8;
        for (var report = 0; report < Reports; report++)
        {
            cluster.Give(WithoutVote, new Input.Raised(PowerOff(cluster, (ulong)report + 1), new DeviceRef(0, 1)));
        }

        cluster
            .RunUntil(
                () => cluster.Status(WithoutVote).State.Incidents.Values.Count(incident => incident.IsAcked) == Reports,
                1
            )
            .ShouldBeTrue();
        Appends(cluster.Of<Effect.Send>(cluster.Master), voter)
            .Count(append => append.Entries.Any(entry => entry.Payload is EntryPayload.Released))
            .ShouldBe(1);
    }

    [Fact]
    public void NewMaster_ReportsThatWereReleased_AreNotAnsweredAgain()
    {
        var cluster = Joined();
        cluster.Give(WithoutVote, new Input.Raised(PowerOff(cluster, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Running.All(node => IsAcked(cluster, node)), 1).ShouldBeTrue();
        var old = cluster.Master;
        cluster.Effects.Clear();
        cluster.Stop(old);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Run(1);
        cluster.Of<Effect.Send>().ShouldNotContain(send => send.Frame.Message is Message.Answering);
    }

    private static bool IsAcked(MiniCluster cluster, int node) =>
        cluster.Status(node).State.Incidents.Values.Any(incident => incident.IsAcked);

    private static Report PowerOff(MiniCluster cluster, ulong number)
    {
        var report = new EventReport(
            ReportId.ForDevice(
                new NodeId(WithoutVote),
                cluster.BootOf(WithoutVote).Id,
                EventKind.PowerOff,
                number,
                number
            ),
            null,
            null,
            new NodeId(WithoutVote),
            default,
            0,
            Waiter.StockLocal,
            30_000,
            null
        );
        return new Report(report, cluster.Now, cluster.Now + TimeSpan.FromSeconds(30));
    }

    internal static Report LinkChange(MiniCluster cluster, ulong number) =>
        Noted(cluster, EventKind.LinkChange, number);

    internal static Report Noted(MiniCluster cluster, EventKind kind, ulong number)
    {
        var report = new EventReport(
            ReportId.ForDevice(new NodeId(1), cluster.BootOf(1).Id, kind, number, number),
            cluster.Topology[new NodeId(1)].Dies[0].Eid,
            null,
            null,
            default,
            0,
            Waiter.Nobody,
            null,
            null
        );
        return new Report(report, cluster.Now, null);
    }

    // Found by seed 40005500 of 3 nodes: it had stood alone once, and came back when the log had been compacted.
    [Fact]
    public void Snapshot_ForANodeOfALaterTerm_MakesTheLeaderCatchUpWithThatTerm()
    {
        var cluster = new MiniCluster(3, options: new ProtocolOptions { LogEntriesMax = 4 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var (master, away, healthy) = (cluster.Master, (cluster.Master + 1) % 3, (cluster.Master + 2) % 3);
        cluster.Stop(away);
        for (var word = 1ul; word <= 20; word++)
        {
            cluster.Give(master, new Input.Raised(cluster.Panic(healthy, master, word), null));
            cluster.Run(0.1);
        }

        var later = new Term(cluster.Status(master).Term.Value + 5);
        var state = cluster.Disks[away].State;
        cluster
            .Disks[away]
            .Write(
                new DiskWrite(
                    state.HardState with
                    {
                        Term = later,
                        Vote = new Voter(new NodeId(away), state.Disk),
                    },
                    null,
                    [],
                    null,
                    [],
                    []
                )
            );
        cluster.Start(away);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).Term.CompareTo(later) > 0), 5)
            .ShouldBeTrue();
        cluster
            .RunUntil(() => cluster.Running.Select(node => cluster.Status(node).CommitIndex).Distinct().Count() == 1, 5)
            .ShouldBeTrue();
    }
}
