using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What goes on for longer than any simulated life: it has a limit, and that costs no death (S12).</summary>
public class LongStormTests
{
    private const int Victim = 4;

    [Theory]
    [InlineData(EventKind.MemoryFault)]
    [InlineData(EventKind.OutOfMemory)]
    public void Death_HeldWhileThousandsOfFaultsCome_IsNotPushedOut(EventKind kind)
    {
        var fixture = new MasterFixture();
        fixture.Joins(Victim);
        fixture.IsDiskSlow = true;
        Storm(fixture, from: 0, reports: fixture.Options.UnpersistedMax + 1);
        var panic = fixture.Report(Victim);
        fixture.Hears(panic);
        Storm(fixture, from: 2_000, reports: 4_200, kind);
        fixture.Appended.FindByReport(panic.Id).ShouldBeNull("the log has no room");

        fixture.DiskCatchesUp();
        fixture.State.FindByReport(panic.Id).ShouldNotBeNull();
    }

    [Fact]
    public void Death_HeldWhileThousandsOfFaultsAreWaitedFor_IsNotPushedOut()
    {
        var fixture = new MasterFixture();
        fixture.Joins(Victim);
        fixture.IsDiskSlow = true;
        Storm(fixture, from: 0, reports: fixture.Options.UnpersistedMax + 1);
        var panic = fixture.Report(Victim);
        fixture.Hears(panic);
        for (ulong msgid = 2_000; msgid < 6_200; msgid++)
        {
            fixture.Hears(fixture.Report(3, 3, msgid, kind: EventKind.MemoryFault));
        }

        fixture.DiskCatchesUp();
        fixture.State.FindByReport(panic.Id).ShouldNotBeNull();
    }

    [Fact]
    public void Answer_OwedWhileThousandsOfFaultsCome_LeavesInTime()
    {
        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromSeconds(30), true, false, false);
        var fixture = new MasterFixture(new EntryPayload.HandlerDeclared(fence));
        fixture.Joins(2, 1, "fence");
        fixture.Joins(Victim);
        var panic = fixture.Report(Victim);
        fixture.Hears(panic);
        fixture.Sent<Message.Answering>().ShouldBeEmpty();

        Storm(fixture, from: 0, reports: 4_200);
        fixture.Does((panic.AckBy - fixture.Now).TotalMilliseconds);
        fixture.Sent<Message.Answering>().ShouldContain(answer => answer.Report == panic.Id);
    }

    // Their disks are full, and they answer all the same.
    [Theory]
    [InlineData(EventKind.MemoryFault)]
    [InlineData(EventKind.OutOfMemory)]
    public void Master_WhoseVotersTakeNothing_AppendsFaultsUpToALimit_AndDeathsStill(EventKind kind)
    {
        var cluster = GroupTests.Joined(3, 3);
        var master = cluster.Master;
        int[] others = [(master + 1) % 3, (master + 2) % 3];
        Array.ForEach(others, cluster.Stall);
        for (ulong msgid = 0; msgid < 4_500; msgid++)
        {
            var report = cluster.Panic(master, master, msgid);
            cluster.Give(master, new Input.Raised(AsFault(report, kind), null));
            cluster.Run(msgid % 500 == 499 ? 0.02 : 0);
        }

        var panic = cluster.Panic(others[0], others[1]);
        cluster.Give(others[1], new Input.Raised(panic, null));
        cluster.Run(0.1);
        var appended = cluster.Disks[master].Entries;
        appended.Count.ShouldBeInRange(4_096, 4_200);
        appended[^1].Payload.ShouldBeOfType<EntryPayload.Opened>().Report.ShouldBe(panic.Event);
    }

    // It would be fenced once more, while somebody has his hands in it.
    [Fact]
    public void Silence_ThatAnOperatorHasClosed_IsNotReportedAgainWhenOthersAreForgotten()
    {
        var fixture = new MasterFixture();
        fixture.Joins(Victim);
        fixture.Silent.Add(Victim);
        fixture.Does(1_000);
        var silence = fixture.Incident.Id;
        fixture.Does(0, () =>
            fixture.Master.OnProposal(new EntryPayload.Closed(silence, CloseReason.Operator, "anna"))
        );
        for (var boot = 1; boot <= 4; boot++)
        {
            fixture.Joins(3, boot);
            fixture.Hears(fixture.Report(3, msgid: (ulong)boot), afterMs: 5_000);
        }

        var kept = fixture.State.Retain(closedMax: 2).State;
        fixture.Master.Forget(
            fixture.State,
            [.. fixture.State.Incidents.Values.Where(one => !kept.Incidents.ContainsKey(one.Id))]
        );
        fixture.State = kept;
        fixture.Does(1_000);
        fixture
            .State.Incidents.Values.Where(one => one.Victim.Value == Victim)
            .ShouldHaveSingleItem()
            .Id.ShouldBe(silence);
        fixture.State.Incidents.Values.Count(one => one.Victim.Value == 3 && !one.IsOpen).ShouldBe(2);

        fixture.Joins(Victim, boot: 2);
        fixture.State.Retain(closedMax: 2).State.Incidents.ShouldNotContainKey(silence, "it has lived since");
    }

    [Fact]
    public void Follower_WhoseDiskIsFull_HoldsFewSnapshots_AndTakesTheNextOnceItWrites()
    {
        var fixture = new RaftFixture(self: 1) { IsStalled = true };
        Enumerable.Range(1, 20).Count(Takes).ShouldBe(8);
        fixture.Raft.Leader.ShouldBe(new NodeId(0));
        fixture.Writes();
        Takes(21).ShouldBeTrue();

        bool Takes(int number)
        {
            var snapshot = new Snapshot(new LogIndex(100 * number), new Term(1), [fixture.Raft.BootstrapEntry!]);
            fixture.Comes(
                0,
                new Message.InstallSnapshot(new Term(1), RaftFixture.Voter(0).Disk, snapshot, (ulong)number)
            );
            return fixture.Written().Any(write => write.Snapshot is not null);
        }
    }

    // It asks nobody first, so nothing but its own disk can hold it back.
    [Fact]
    public void OnlyVoter_WhoseDiskIsFull_StandsOnce_AndLeadsWhenItWrites()
    {
        var fixture = new RaftFixture(voters: 1) { IsStalled = true };
        for (var round = 0; round < 10; round++)
        {
            fixture.Wakes(fixture.WakesIn);
        }

        fixture.Writes();
        (fixture.Raft.IsReady, fixture.Raft.Term).ShouldBe((true, new Term(2)));
    }

    // The entry that fills the log may be a death, and a snapshot takes its time.
    [Fact]
    public void Follower_WithoutAVote_ThatKeepsUp_IsSentNoSnapshot()
    {
        var cluster = new MiniCluster(7, 5, options: new ProtocolOptions { LogEntriesMax = 8 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 7))
            .ShouldBeTrue();
        cluster.Run(1);
        cluster.Effects.Clear();
        for (ulong msgid = 0; msgid < 40; msgid++)
        {
            cluster.Give(3, new Input.Raised(AsFault(cluster.Panic(3, 3, msgid)), null));
            cluster.Run(0.03);
        }

        cluster.RunUntil(() => cluster.Status(6).State.Incidents.Count == 40, 1).ShouldBeTrue();
        cluster.Of<Effect.Persist>(cluster.Master).ShouldContain(persist => persist.Write.Snapshot != null);
        cluster.Of<Effect.Restored>().ShouldBeEmpty();
    }

    // One message is lost, and all that were behind it are refused.
    [Fact]
    public void Refusals_OfWhatLeftBeforeTheLogWasSentAgain_HaveNothingSent()
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Has(1, 6);
        var probes = new List<ulong>();
        for (var entry = 0; entry < 4; entry++)
        {
            fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
            probes.Add(fixture.Sent<Message.AppendEntries>(1).Single().Probe);
        }

        Refuses(probes[1]).ShouldBe(4);
        fixture.Has(1, 7);
        Refuses(probes[2]).ShouldBe(0);
        Refuses(probes[3] + 100).ShouldBe(3, "this one is about what was sent again");

        int Refuses(ulong probe)
        {
            fixture.Comes(
                1,
                new Message.AppendEntriesReply(fixture.Raft.Term, RaftFixture.Voter(1).Disk, false, new(6), probe)
            );
            return fixture.Sent<Message.AppendEntries>(1).Sum(append => append.Entries.Count);
        }
    }

    [Fact]
    public void Entries_ThatAreSentAgain_LeaveAFewRequestsAtATime()
    {
        var fixture = new RaftFixture(log: 1_000);
        fixture.IsElected();
        fixture.Has(1, 5, isAccepted: false);
        var requests = fixture.Sent<Message.AppendEntries>(1).ToList();
        for (var step = 0; step < 12; step++)
        {
            fixture.Does(0, static () => { });
            requests.AddRange(fixture.Sent<Message.AppendEntries>(1));
        }

        requests.Count.ShouldBe(8);
        var first = requests[0];
        fixture.Comes(
            1,
            new Message.AppendEntriesReply(
                fixture.Raft.Term,
                RaftFixture.Voter(1).Disk,
                true,
                first.Entries[^1].Index,
                first.Probe
            )
        );
        fixture
            .Sent<Message.AppendEntries>(1)
            .ShouldHaveSingleItem()
            .PreviousIndex.ShouldBe(requests[^1].Entries[^1].Index);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LargeSnapshot_WhoseLinkOrTakerEnds_IsSentAgainAfterASecond(bool hasEnded)
    {
        var fixture = new RaftFixture(log: 5_000);
        fixture.IsElected();
        fixture.Has(1, fixture.Last.Value);
        fixture.Compact(static _ => true);
        fixture.Has(2, 5, isAccepted: false);
        fixture.Sent<Message.InstallSnapshot>(2).ShouldHaveSingleItem();
        if (hasEnded)
        {
            fixture.Does(10, () => fixture.Raft.NoteCutOff(new NodeId(2)));
        }

        fixture.Has(2, 5, afterMs: 1_000, isAccepted: false);
        fixture.Sent<Message.InstallSnapshot>(2).Length.ShouldBe(hasEnded ? 1 : 0);
    }

    // A lack of memory has a window also where no task waits.
    private static Report AsFault(Report report, EventKind kind = EventKind.MemoryFault)
    {
        var eventReport = report.Event with { Id = report.Id with { Kind = kind }, Waiter = Waiter.Nobody };
        return kind == EventKind.OutOfMemory
            ? report with
            {
                Event = eventReport,
            }
            : new Report(eventReport with { WindowMs = null }, report.RaisedAt, null);
    }

    private static void Storm(MasterFixture fixture, int from, int reports, EventKind kind = EventKind.MemoryFault)
    {
        for (var msgid = from; msgid < from + reports; msgid++)
        {
            fixture.Hears(AsFault(fixture.Report(3, 3, (ulong)msgid), kind));
        }
    }
}
