using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What consensus builds on its disk: what a restart must find there, and what nobody may be told before it is (B2, S1, S3).</summary>
public class DiskEdgeTests
{
    private static readonly ClusterId Cluster = new(7);

    private static Message.RequestVote Stands(int node, int term) =>
        new(new Term(term), RaftBed.Seat(node).Disk, new LogIndex(5), new Term(1), null, true);

    private static Message.AppendEntries Append(int term, int previous, int previousTerm, params Entry[] entries) =>
        new(
            new Term(term),
            RaftBed.Seat(1).Disk,
            new LogIndex(previous),
            new Term(previousTerm),
            new LogIndex(5),
            9,
            [.. entries]
        );

    [Fact]
    public void Vote_GivenBeforeARestart_IsKept()
    {
        var bed = new RaftBed(hard: new HardState(Cluster, new Term(2), RaftBed.Seat(1)));
        bed.Comes(2, Stands(2, 2));
        bed.Said<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
        bed.Comes(1, Stands(1, 2));
        bed.Said<Message.RequestVoteReply>(1).Single().Granted.ShouldBeTrue();
        bed.Written().ShouldBeEmpty("it is there already");
        bed.Comes(2, Stands(2, 3));
        bed.Said<Message.RequestVoteReply>(2).Single().Granted.ShouldBeTrue();
        bed.Written()[^1].HardState.ShouldBe(new HardState(Cluster, new Term(3), RaftBed.Seat(2)));
    }

    [Fact]
    public void DiskThatIsOut_SaysNothing_AlsoAfterARestart()
    {
        var bed = new RaftBed(hard: new HardState(Cluster, new Term(2), null) { RetiredBy = 1 });
        bed.Comes(1, Stands(1, 3));
        bed.Comes(1, Append(3, 5, 1));
        (bed.Said<Message>().Length, bed.Raft.Term, bed.Raft.NextWake).ShouldBe((0, new Term(2), Instant.Never));
    }

    // B2: it belongs to no cluster, so it votes for nobody and takes no log, whoever leads.
    [Fact]
    public void EmptyDisk_TakesNothingBeforeTheFoundingEntry()
    {
        var founding = new RaftBed().Raft.Founding!;
        var bed = new RaftBed(isEmpty: true);
        bed.Comes(1, Append(4, 0, 0, founding));
        bed.Comes(
            1,
            new Message.InstallSnapshot(new Term(4), default, new Snapshot(new LogIndex(1), new Term(1), [founding]), 3)
        );
        bed.Said<Message.AppendEntriesReply>().ShouldBeEmpty();
        bed.Comes(2, Stands(2, 5));
        bed.Said<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
        (bed.Last, bed.Raft.Term).ShouldBe((default, new Term(5)));

        bed.Does(0, () => bed.Raft.Adopt(founding));
        bed.Written()
            .Single()
            .ShouldSatisfyAllConditions(
                write => write.HardState.ShouldBe(new HardState(Cluster, new Term(5), null)),
                write => write.Append.ShouldBe([founding])
            );
        var other = founding with { Payload = new EntryPayload.Founded(new ClusterId(8), []) };
        bed.Does(0, () => bed.Raft.Adopt(other));
        (bed.Raft.Cluster, bed.Raft.Voters.Count).ShouldBe((Cluster, 3));
        bed.Comes(1, Append(5, 1, 1, RaftBed.NoOp(2, 5)));
        bed.Last.ShouldBe(new LogIndex(2));
    }

    [Fact]
    public void EmptyDisk_ThatHeardOfNoTerm_BeginsWithTheFirst()
    {
        var bed = new RaftBed(isEmpty: true);
        bed.Does(0, () => bed.Raft.Adopt(new RaftBed().Raft.Founding!));
        (bed.Raft.Term, bed.Written().Single().HardState!.Term).ShouldBe((new Term(1), new Term(1)));
    }

    // S3: what is on its way to the disk beyond there is not what the log now holds.
    [Fact]
    public void EntriesThatAreReplaced_MakeNothingDurableThatIsNot()
    {
        var bed = new RaftBed();
        bed.IsStalled = true;
        bed.Comes(1, Append(1, 5, 1, RaftBed.NoOp(6, 1), RaftBed.NoOp(7, 1)));
        bed.Written().Single().TruncateFrom.ShouldBeNull();
        bed.Comes(1, Append(1, 7, 1, RaftBed.NoOp(8, 1), RaftBed.NoOp(9, 1)));
        bed.Comes(1, Append(1, 7, 1, RaftBed.NoOp(8, 2)));
        bed.Written().Single().TruncateFrom.ShouldBe(new LogIndex(8));
        bed.Comes(1, Append(1, 8, 2));
        Told().ShouldBe([5]);
        bed.WritesOne();
        Told().ShouldBe([7]);
        bed.WritesOne();
        Told().ShouldBeEmpty();
        bed.WritesOne();
        Told().ShouldBe([8]);

        long[] Told() => [.. bed.Said<Message.AppendEntriesReply>(1).Select(reply => reply.Matched.Value)];
    }

    [Fact]
    public void Leader_OfATermThatIsOver_IsAnsweredAboutNoneOfItsRequests()
    {
        var bed = new RaftBed(hard: new HardState(Cluster, new Term(3), null));
        var none = new Message.AppendEntriesReply(new Term(3), RaftBed.Seat(0).Disk, false, new LogIndex(5), 0);
        bed.Comes(1, Append(2, 5, 1));
        bed.Said<Message.AppendEntriesReply>(1).ShouldBe([none]);
        bed.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(9), new Term(2), []), 3)
        );
        bed.Said<Message.AppendEntriesReply>(1).ShouldBe([none]);
    }

    /// <summary>Leads, and has nothing but a snapshot of what is committed; the last voter and the followers have less.</summary>
    private static RaftBed Compacted()
    {
        var bed = new RaftBed();
        bed.IsElected();
        bed.Has(1, 6);
        bed.Raft.CommittedInMemory.ShouldBe(6);
        bed.Compact(entry => entry.Payload is EntryPayload.Founded);
        (bed.Raft.CommittedInMemory, bed.Last).ShouldBe((0, new LogIndex(6)));
        bed.Written().Single().Snapshot!.LastIndex.ShouldBe(new LogIndex(6));
        bed.Has(1, 6);
        return bed;
    }

    [Fact]
    public void FollowerBehindTheLog_IsSentASnapshot_AndAnotherOnlyAfterItsTime()
    {
        var bed = Compacted();
        bed.Has(3, 4, isAccepted: false);
        bed.Wakes(100, isHeartbeat: true);
        bed.Said<Message.InstallSnapshot>(3).Single().Snapshot.Entries.Count.ShouldBe(1);
        bed.Said<Message.AppendEntries>(3).ShouldBeEmpty();
        for (var beat = 0; beat < 9; beat++)
        {
            bed.Has(1, 6);
            bed.Has(3, 4, isAccepted: false);
            bed.Wakes(100, isHeartbeat: true);
            bed.Said<Message.InstallSnapshot>(3).ShouldBeEmpty();
            var append = bed.Said<Message.AppendEntries>(3).Single();
            (append.PreviousIndex, append.Entries.Count).ShouldBe(
                (new LogIndex(6), 0),
                "it hears its leader meanwhile"
            );
        }

        bed.Has(3, 4, isAccepted: false);
        bed.Wakes(100.999, isHeartbeat: true);
        bed.Said<Message.InstallSnapshot>(3).ShouldBeEmpty();
        bed.Wakes(0.001, isHeartbeat: true);
        bed.Said<Message.InstallSnapshot>(3).Length.ShouldBe(1, "one entry is a millisecond more than a second");
        bed.Has(3, 6);
        bed.Wakes(100, isHeartbeat: true);
        bed.Said<Message.AppendEntries>(3).Single().PreviousIndex.ShouldBe(new LogIndex(6));
    }

    [Fact]
    public void FollowerBehindTheLog_ThatDoesNotAnswer_IsSentNoSnapshot()
    {
        var bed = Compacted();
        bed.Has(3, 4, isAccepted: false);
        bed.Has(1, 6, afterMs: 500);
        bed.Wakes(500.001, isHeartbeat: true);
        bed.Said<Message.InstallSnapshot>(3).ShouldBeEmpty();
        bed.Said<Message.AppendEntries>(3).Length.ShouldBe(1);
    }

    [Fact]
    public void Leader_IsHeardWhenItsBeatCame_AndTimeThatStoodStillIsNotCounted()
    {
        var bed = new RaftBed();
        bed.Raft.LeaderHeardAt.ShouldBeNull();
        bed.Leads(1, 1, 5);
        var heard = bed.Now;
        bed.Passes(100);
        bed.Raft.LeaderHeardAt.ShouldBe(heard);
        bed.Passes(2_000);
        bed.Raft.OnPaused(TimeSpan.FromMilliseconds(1_900));
        bed.WakesIn.ShouldBeInRange(300, 400);
        bed.Comes(2, new Message.PreVote(new Term(2), default, new LogIndex(5), new Term(1), null));
        bed.Said<Message.PreVoteReply>(2).Single().Granted.ShouldBeFalse();
        bed.IsElected();
        bed.Raft.LeaderHeardAt.ShouldBe(bed.Now);
        bed.Passes(5_000);
        bed.Raft.OnPaused(TimeSpan.FromMilliseconds(5_000));
        bed.Wakes();
        bed.Raft.IsLeader.ShouldBeTrue();
    }

    // What it stood for is over with its election, and so is how often it stood in vain.
    [Fact]
    public void Leader_ThatIsOneNoMore_StandsAsAnybodyElse()
    {
        var bed = new RaftBed();
        for (var time = 0; time < 3; time++)
        {
            bed.Wakes(bed.WakesIn);
        }

        bed.Leads(2, 1, 5);
        bed.Told[2] = RaftBed.Word(2);
        bed.Does(200, bed.Raft.ConsiderLastWords);
        bed.IsElected();
        bed.Comes(1, new Message.AppendEntriesReply(new Term(9), default, false, default, 0));
        bed.Raft.IsLeader.ShouldBeFalse();
        bed.WakesIn.ShouldBeInRange(500, 600);
    }
}
