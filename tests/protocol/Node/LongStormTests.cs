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
        var bed = new MasterBed();
        bed.Joins(Victim);
        bed.IsDiskSlow = true;
        Storm(bed, from: 0, words: bed.Options.UnpersistedMax + 1);
        var panic = bed.Word(Victim);
        bed.Hears(panic);
        Storm(bed, from: 2_000, words: 4_200, kind);
        bed.Appended.FindByReport(panic.Id).ShouldBeNull("the log has no room");

        bed.DiskCatchesUp();
        bed.Book.FindByReport(panic.Id).ShouldNotBeNull();
    }

    [Fact]
    public void Death_HeldWhileThousandsOfFaultsAreWaitedFor_IsNotPushedOut()
    {
        var bed = new MasterBed();
        bed.Joins(Victim);
        bed.IsDiskSlow = true;
        Storm(bed, from: 0, words: bed.Options.UnpersistedMax + 1);
        var panic = bed.Word(Victim);
        bed.Hears(panic);
        for (ulong msgid = 2_000; msgid < 6_200; msgid++)
        {
            bed.Hears(bed.Word(3, 3, msgid, kind: EventKind.MemoryFault));
        }

        bed.DiskCatchesUp();
        bed.Book.FindByReport(panic.Id).ShouldNotBeNull();
    }

    [Fact]
    public void Answer_OwedWhileThousandsOfFaultsCome_LeavesInTime()
    {
        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromSeconds(30), true, false, false);
        var bed = new MasterBed(new EntryPayload.HandlerDeclared(fence));
        bed.Joins(2, 1, "fence");
        bed.Joins(Victim);
        var panic = bed.Word(Victim);
        bed.Hears(panic);
        bed.Said<Message.Answering>().ShouldBeEmpty();

        Storm(bed, from: 0, words: 4_200);
        bed.Does((panic.AckBy - bed.Now).TotalMilliseconds);
        bed.Said<Message.Answering>().ShouldContain(answer => answer.Report == panic.Id);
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
            var word = cluster.Panic(master, master, msgid);
            cluster.Give(master, new Input.Raised(AsFault(word, kind), null));
            cluster.Run(msgid % 500 == 499 ? 0.02 : 0);
        }

        var panic = cluster.Panic(others[0], others[1]);
        cluster.Give(others[1], new Input.Raised(panic, null));
        cluster.Run(0.1);
        var appended = cluster.Disks[master].Entries;
        appended.Count.ShouldBeInRange(4_096, 4_200);
        appended[^1].Payload.ShouldBeOfType<EntryPayload.Opened>().Words.ShouldBe(panic.Words);
    }

    // It would be fenced once more, while somebody has his hands in it.
    [Fact]
    public void Silence_ThatAnOperatorHasClosed_IsNotToldAgainWhenOthersAreForgotten()
    {
        var bed = new MasterBed();
        bed.Joins(Victim);
        bed.Silent.Add(Victim);
        bed.Does(1_000);
        var silence = bed.Incident.Id;
        bed.Does(0, () => bed.Master.OnWish(new EntryPayload.Closed(silence, CloseReason.Operator, "anna")));
        for (var boot = 1; boot <= 4; boot++)
        {
            bed.Joins(3, boot);
            bed.Hears(bed.Word(3, msgid: (ulong)boot), afterMs: 5_000);
        }

        var kept = bed.Book.Retain(closedMax: 2).Book;
        bed.Master.Forget(bed.Book, [.. bed.Book.Incidents.Values.Where(one => !kept.Incidents.ContainsKey(one.Id))]);
        bed.Book = kept;
        bed.Does(1_000);
        bed.Book.Incidents.Values.Where(one => one.Victim.Value == Victim).ShouldHaveSingleItem().Id.ShouldBe(silence);
        bed.Book.Incidents.Values.Count(one => one.Victim.Value == 3 && !one.IsOpen).ShouldBe(2);

        bed.Joins(Victim, boot: 2);
        bed.Book.Retain(closedMax: 2).Book.Incidents.ShouldNotContainKey(silence, "it has lived since");
    }

    [Fact]
    public void Follower_WhoseDiskIsFull_HoldsFewSnapshots_AndTakesTheNextOnceItWrites()
    {
        var bed = new RaftBed(self: 1) { IsStalled = true };
        Enumerable.Range(1, 20).Count(Takes).ShouldBe(8);
        bed.Raft.Leader.ShouldBe(new NodeId(0));
        bed.Writes();
        Takes(21).ShouldBeTrue();

        bool Takes(int number)
        {
            var snapshot = new Snapshot(new LogIndex(100 * number), new Term(1), [bed.Raft.Founding!]);
            bed.Comes(0, new Message.InstallSnapshot(new Term(1), RaftBed.Seat(0).Disk, snapshot, (ulong)number));
            return bed.Written().Any(write => write.Snapshot is not null);
        }
    }

    // It asks nobody first, so nothing but its own disk can hold it back.
    [Fact]
    public void OnlyVoter_WhoseDiskIsFull_StandsOnce_AndLeadsWhenItWrites()
    {
        var bed = new RaftBed(voters: 1) { IsStalled = true };
        for (var round = 0; round < 10; round++)
        {
            bed.Wakes(bed.WakesIn);
        }

        bed.Writes();
        (bed.Raft.IsReady, bed.Raft.Term).ShouldBe((true, new Term(2)));
    }

    // The entry that fills the log may be a death, and a snapshot takes its time.
    [Fact]
    public void Follower_WithoutAVote_ThatKeepsUp_IsSentNoSnapshot()
    {
        var cluster = new MiniCluster(7, 5, options: new ProtocolOptions { LogEntriesMax = 8 });
        cluster.RunUntil(() => cluster.Running.All(node => cluster.Status(node).Book.Lives.Count == 7)).ShouldBeTrue();
        cluster.Run(1);
        cluster.Effects.Clear();
        for (ulong msgid = 0; msgid < 40; msgid++)
        {
            cluster.Give(3, new Input.Raised(AsFault(cluster.Panic(3, 3, msgid)), null));
            cluster.Run(0.03);
        }

        cluster.RunUntil(() => cluster.Status(6).Book.Incidents.Count == 40, 1).ShouldBeTrue();
        cluster.Of<Effect.Persist>(cluster.Master).ShouldContain(persist => persist.Write.Snapshot != null);
        cluster.Of<Effect.Restored>().ShouldBeEmpty();
    }

    // One message is lost, and all that were behind it are refused.
    [Fact]
    public void Refusals_OfWhatLeftBeforeTheLogWasSentAgain_HaveNothingSent()
    {
        var bed = new RaftBed();
        bed.IsElected();
        bed.Has(1, 6);
        var probes = new List<ulong>();
        for (var entry = 0; entry < 4; entry++)
        {
            bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
            probes.Add(bed.Said<Message.AppendEntries>(1).Single().Probe);
        }

        Refuses(probes[1]).ShouldBe(4);
        bed.Has(1, 7);
        Refuses(probes[2]).ShouldBe(0);
        Refuses(probes[3] + 100).ShouldBe(3, "this one is about what was sent again");

        int Refuses(ulong probe)
        {
            bed.Comes(1, new Message.AppendEntriesReply(bed.Raft.Term, RaftBed.Seat(1).Disk, false, new(6), probe));
            return bed.Said<Message.AppendEntries>(1).Sum(append => append.Entries.Count);
        }
    }

    [Fact]
    public void Entries_ThatAreSentAgain_LeaveAFewRequestsAtATime()
    {
        var bed = new RaftBed(log: 1_000);
        bed.IsElected();
        bed.Has(1, 5, isAccepted: false);
        var requests = bed.Said<Message.AppendEntries>(1).ToList();
        for (var step = 0; step < 12; step++)
        {
            bed.Does(0, static () => { });
            requests.AddRange(bed.Said<Message.AppendEntries>(1));
        }

        requests.Count.ShouldBe(8);
        var first = requests[0];
        bed.Comes(
            1,
            new Message.AppendEntriesReply(
                bed.Raft.Term,
                RaftBed.Seat(1).Disk,
                true,
                first.Entries[^1].Index,
                first.Probe
            )
        );
        bed.Said<Message.AppendEntries>(1)
            .ShouldHaveSingleItem()
            .PreviousIndex.ShouldBe(requests[^1].Entries[^1].Index);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void LargeSnapshot_WhoseLinkOrTakerEnds_IsSentAgainAfterASecond(bool hasEnded)
    {
        var bed = new RaftBed(log: 5_000);
        bed.IsElected();
        bed.Has(1, bed.Last.Value);
        bed.Compact(static _ => true);
        bed.Has(2, 5, isAccepted: false);
        bed.Said<Message.InstallSnapshot>(2).ShouldHaveSingleItem();
        if (hasEnded)
        {
            bed.Does(10, () => bed.Raft.NoteCutOff(new NodeId(2)));
        }

        bed.Has(2, 5, afterMs: 1_000, isAccepted: false);
        bed.Said<Message.InstallSnapshot>(2).Length.ShouldBe(hasEnded ? 1 : 0);
    }

    // A lack of memory has a window also where no task waits.
    private static Report AsFault(Report word, EventKind kind = EventKind.MemoryFault)
    {
        var words = word.Words with { Id = word.Id with { Kind = kind }, Waiter = Waiter.Nobody };
        return kind == EventKind.OutOfMemory
            ? word with
            {
                Words = words,
            }
            : new Report(words with { WindowMs = null }, word.RaisedAt, null);
    }

    private static void Storm(MasterBed bed, int from, int words, EventKind kind = EventKind.MemoryFault)
    {
        for (var msgid = from; msgid < from + words; msgid++)
        {
            bed.Hears(AsFault(bed.Word(3, 3, (ulong)msgid), kind));
        }
    }
}
