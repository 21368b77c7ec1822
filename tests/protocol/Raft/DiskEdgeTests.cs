using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What consensus builds on its disk: what a restart must find there, and what nobody may be told before it is (B2, S1, S3).</summary>
public class DiskEdgeTests
{
    private static readonly ClusterId Cluster = new(7);

    private static Message.RequestVote Campaigns(int node, int term) =>
        new(new Term(term), RaftFixture.Voter(node).Disk, new LogIndex(5), new Term(1), null, true);

    private static Message.AppendEntries Append(int term, int previous, int previousTerm, params Entry[] entries) =>
        new(
            new Term(term),
            RaftFixture.Voter(1).Disk,
            new LogIndex(previous),
            new Term(previousTerm),
            new LogIndex(5),
            9,
            [.. entries]
        );

    [Fact]
    public void Vote_GivenBeforeARestart_IsKept()
    {
        var fixture = new RaftFixture(hard: new HardState(Cluster, new Term(2), RaftFixture.Voter(1)));
        fixture.Comes(2, Campaigns(2, 2));
        fixture.Sent<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
        fixture.Comes(1, Campaigns(1, 2));
        fixture.Sent<Message.RequestVoteReply>(1).Single().Granted.ShouldBeTrue();
        fixture.Written().ShouldBeEmpty("it is there already");
        fixture.Comes(2, Campaigns(2, 3));
        fixture.Sent<Message.RequestVoteReply>(2).Single().Granted.ShouldBeTrue();
        fixture.Written()[^1].HardState.ShouldBe(new HardState(Cluster, new Term(3), RaftFixture.Voter(2)));
    }

    [Fact]
    public void DiskThatIsOut_SaysNothing_AlsoAfterARestart()
    {
        var fixture = new RaftFixture(hard: new HardState(Cluster, new Term(2), null) { RetiredBy = 1 });
        fixture.Comes(1, Campaigns(1, 3));
        fixture.Comes(1, Append(3, 5, 1));
        (fixture.Sent<Message>().Length, fixture.Raft.Term, fixture.Raft.NextWake).ShouldBe(
            (0, new Term(2), Instant.Never)
        );
    }

    // B2: it belongs to no cluster, so it votes for nobody and takes no log, whoever leads.
    [Fact]
    public void EmptyDisk_TakesNothingBeforeTheBootstrapEntry()
    {
        var bootstrapEntry = new RaftFixture().Raft.BootstrapEntry!;
        var fixture = new RaftFixture(isEmpty: true);
        fixture.Comes(1, Append(4, 0, 0, bootstrapEntry));
        fixture.Comes(
            1,
            new Message.InstallSnapshot(
                new Term(4),
                default,
                new Snapshot(new LogIndex(1), new Term(1), [bootstrapEntry]),
                3
            )
        );
        fixture.Sent<Message.AppendEntriesReply>().ShouldBeEmpty();
        fixture.Comes(2, Campaigns(2, 5));
        fixture.Sent<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
        (fixture.Last, fixture.Raft.Term).ShouldBe((default, new Term(5)));

        fixture.Does(0, () => fixture.Raft.Adopt(bootstrapEntry));
        fixture
            .Written()
            .Single()
            .ShouldSatisfyAllConditions(
                write => write.HardState.ShouldBe(new HardState(Cluster, new Term(5), null)),
                write => write.Append.ShouldBe([bootstrapEntry])
            );
        var other = bootstrapEntry with { Payload = new EntryPayload.Bootstrapped(new ClusterId(8), []) };
        fixture.Does(0, () => fixture.Raft.Adopt(other));
        (fixture.Raft.Cluster, fixture.Raft.Voters.Count).ShouldBe((Cluster, 3));
        fixture.Comes(1, Append(5, 1, 1, RaftFixture.NoOp(2, 5)));
        fixture.Last.ShouldBe(new LogIndex(2));
    }

    [Fact]
    public void EmptyDisk_ThatHeardOfNoTerm_BeginsWithTheFirst()
    {
        var fixture = new RaftFixture(isEmpty: true);
        fixture.Does(0, () => fixture.Raft.Adopt(new RaftFixture().Raft.BootstrapEntry!));
        (fixture.Raft.Term, fixture.Written().Single().HardState!.Term).ShouldBe((new Term(1), new Term(1)));
    }

    // S3: what is on its way to the disk beyond there is not what the log now holds.
    [Fact]
    public void EntriesThatAreReplaced_MakeNothingDurableThatIsNot()
    {
        var fixture = new RaftFixture();
        fixture.IsStalled = true;
        fixture.Comes(1, Append(1, 5, 1, RaftFixture.NoOp(6, 1), RaftFixture.NoOp(7, 1)));
        fixture.Written().Single().TruncateFrom.ShouldBeNull();
        fixture.Comes(1, Append(1, 7, 1, RaftFixture.NoOp(8, 1), RaftFixture.NoOp(9, 1)));
        fixture.Comes(1, Append(1, 7, 1, RaftFixture.NoOp(8, 2)));
        fixture.Written().Single().TruncateFrom.ShouldBe(new LogIndex(8));
        fixture.Comes(1, Append(1, 8, 2));
        Reported().ShouldBe([5]);
        fixture.WritesOne();
        Reported().ShouldBe([7]);
        fixture.WritesOne();
        Reported().ShouldBeEmpty();
        fixture.WritesOne();
        Reported().ShouldBe([8]);

        long[] Reported() => [.. fixture.Sent<Message.AppendEntriesReply>(1).Select(reply => reply.Matched.Value)];
    }

    [Fact]
    public void Leader_OfATermThatIsOver_IsAnsweredAboutNoneOfItsRequests()
    {
        var fixture = new RaftFixture(hard: new HardState(Cluster, new Term(3), null));
        var none = new Message.AppendEntriesReply(new Term(3), RaftFixture.Voter(0).Disk, false, new LogIndex(5), 0);
        fixture.Comes(1, Append(2, 5, 1));
        fixture.Sent<Message.AppendEntriesReply>(1).ShouldBe([none]);
        fixture.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(9), new Term(2), []), 3)
        );
        fixture.Sent<Message.AppendEntriesReply>(1).ShouldBe([none]);
    }

    /// <summary>Leads, and has nothing but a snapshot of what is committed; the last voter and the followers have less.</summary>
    private static RaftFixture Compacted()
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Has(1, 6);
        fixture.Raft.CommittedInMemory.ShouldBe(6);
        fixture.Compact(entry => entry.Payload is EntryPayload.Bootstrapped);
        (fixture.Raft.CommittedInMemory, fixture.Last).ShouldBe((0, new LogIndex(6)));
        fixture.Written().Single().Snapshot!.LastIndex.ShouldBe(new LogIndex(6));
        fixture.Has(1, 6);
        return fixture;
    }

    [Fact]
    public void FollowerBehindTheLog_IsSentASnapshot_AndAnotherOnlyAfterItsTime()
    {
        var fixture = Compacted();
        fixture.Has(3, 4, isAccepted: false);
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Sent<Message.InstallSnapshot>(3).Single().Snapshot.Entries.Count.ShouldBe(1);
        fixture.Sent<Message.AppendEntries>(3).ShouldBeEmpty();
        for (var beat = 0; beat < 9; beat++)
        {
            fixture.Has(1, 6);
            fixture.Has(3, 4, isAccepted: false);
            fixture.Wakes(100, isHeartbeat: true);
            fixture.Sent<Message.InstallSnapshot>(3).ShouldBeEmpty();
            var append = fixture.Sent<Message.AppendEntries>(3).Single();
            (append.PreviousIndex, append.Entries.Count).ShouldBe(
                (new LogIndex(6), 0),
                "it hears its leader meanwhile"
            );
        }

        fixture.Has(3, 4, isAccepted: false);
        fixture.Wakes(100.999, isHeartbeat: true);
        fixture.Sent<Message.InstallSnapshot>(3).ShouldBeEmpty();
        fixture.Wakes(0.001, isHeartbeat: true);
        fixture.Sent<Message.InstallSnapshot>(3).Length.ShouldBe(1, "one entry is a millisecond more than a second");
        fixture.Has(3, 6);
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Sent<Message.AppendEntries>(3).Single().PreviousIndex.ShouldBe(new LogIndex(6));
    }

    [Fact]
    public void FollowerBehindTheLog_ThatDoesNotAnswer_IsSentNoSnapshot()
    {
        var fixture = Compacted();
        fixture.Has(3, 4, isAccepted: false);
        fixture.Has(1, 6, afterMs: 500);
        fixture.Wakes(500.001, isHeartbeat: true);
        fixture.Sent<Message.InstallSnapshot>(3).ShouldBeEmpty();
        fixture.Sent<Message.AppendEntries>(3).Length.ShouldBe(1);
    }

    [Fact]
    public void Leader_IsHeardWhenItsBeatCame_AndTimeThatStoodStillIsNotCounted()
    {
        var fixture = new RaftFixture();
        fixture.Raft.LeaderHeardAt.ShouldBeNull();
        fixture.Leads(1, 1, 5);
        var heard = fixture.Now;
        fixture.Passes(100);
        fixture.Raft.LeaderHeardAt.ShouldBe(heard);
        fixture.Passes(2_000);
        fixture.Raft.OnPaused(TimeSpan.FromMilliseconds(1_900));
        fixture.WakesIn.ShouldBeInRange(300, 400);
        fixture.Comes(2, new Message.PreVote(new Term(2), default, new LogIndex(5), new Term(1), null));
        fixture.Sent<Message.PreVoteReply>(2).Single().Granted.ShouldBeFalse();
        fixture.IsElected();
        fixture.Raft.LeaderHeardAt.ShouldBe(fixture.Now);
        fixture.Passes(5_000);
        fixture.Raft.OnPaused(TimeSpan.FromMilliseconds(5_000));
        fixture.Wakes();
        fixture.Raft.IsLeader.ShouldBeTrue();
    }

    // What it stood for is over with its election, and so is how often it stood in vain.
    [Fact]
    public void Leader_ThatIsOneNoMore_StandsAsAnybodyElse()
    {
        var fixture = new RaftFixture();
        for (var time = 0; time < 3; time++)
        {
            fixture.Wakes(fixture.WakesIn);
        }

        fixture.Leads(2, 1, 5);
        fixture.Reported[2] = RaftFixture.Report(2);
        fixture.Does(200, fixture.Raft.ConsiderFailureReports);
        fixture.IsElected();
        fixture.Comes(1, new Message.AppendEntriesReply(new Term(9), default, false, default, 0));
        fixture.Raft.IsLeader.ShouldBeFalse();
        fixture.WakesIn.ShouldBeInRange(500, 600);
    }
}
