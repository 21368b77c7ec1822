using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a voter tells of its disk, what it takes for committed, and what a leader counts (S3; protocol.md 5).</summary>
public class FollowerLogTests
{
    private static LogIndex[] Reported(VoterFixture fixture) =>
        [.. fixture.Sent<Message.AppendEntriesReply>().Where(reply => reply.Accepted).Select(reply => reply.Matched)];

    // Where the new leader has other entries at those places, these would be taken for them.
    [Fact]
    public void Entries_OfTheLeaderBefore_AreNeitherReportedNorCommittedByTheBeatsOfTheNext()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(2, fixture.Term));
        Reported(fixture).ShouldBe([fixture.Beyond(2)]);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Beyond(2));
        Reported(fixture).ShouldBe([fixture.Last.Index]);
        fixture.Now.CommitIndex.ShouldBe(fixture.Last.Index);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Beyond(2), fixture.More(2, fixture.Later()));
        Reported(fixture).ShouldBe([fixture.Beyond(2)]);
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(2));
        fixture.Disk.Entries[^1].Term.ShouldBe(fixture.Later());
    }

    [Fact]
    public void Write_OfAnEntryThatWasReplacedMeanwhile_IsNoneOfTheNewOne()
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Stall(fixture.Self);
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(2, fixture.Term));
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        var term = fixture.Writes()[^1];
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index, fixture.More(2, fixture.Later()));
        fixture.Wrote(term);
        Reported(fixture).ShouldAllBe(matched => matched == fixture.Last.Index);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        Reported(fixture).ShouldBe([fixture.Last.Index]);
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        Reported(fixture)[^1].ShouldBe(fixture.Beyond(2));
    }

    [Fact]
    public void Entry_ThatReplacesOneOnTheDisk_IsReportedWhenItIsThere()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(2, fixture.Term));
        Reported(fixture).ShouldBe([fixture.Beyond(2)]);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        fixture.Cluster.Stall(fixture.Self);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index, fixture.More(2, fixture.Later()));
        Reported(fixture).ShouldBeEmpty();
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        Reported(fixture).ShouldBe([fixture.Last.Index]);
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        Reported(fixture)[^1].ShouldBe(fixture.Beyond(2));
    }

    // Neither what was on the disk before it nor what was on its way there is what the snapshot stands for.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Snapshot_OfAnotherLog_IsReportedWhenItIsOnTheDisk(bool isOnItsWay)
    {
        var fixture = new VoterFixture();
        if (isOnItsWay)
        {
            fixture.Cluster.Stall(fixture.Self);
        }

        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(2, fixture.Term));
        var before = fixture.Writes()[^1];
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        var term = fixture.Writes()[^1];
        fixture.Cluster.Stall(fixture.Self);
        var snapshot = new Snapshot(
            fixture.Beyond(2),
            fixture.Later(),
            [.. fixture.Disk.Entries.TakeWhile(entry => entry.Index.CompareTo(fixture.Last.Index) <= 0)]
        );
        fixture.Comes(
            fixture.Other,
            new Message.InstallSnapshot(fixture.Later(), fixture.DiskOf(fixture.Other), snapshot, 9_000_000)
        );
        fixture.Wrote(isOnItsWay ? before : term);
        fixture.Wrote(term);
        Reported(fixture).ShouldAllBe(matched => matched.CompareTo(fixture.Last.Index) <= 0);
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        Reported(fixture)[^1].ShouldBe(fixture.Beyond(2));
    }

    // A copy that took another road, and comes when the entries after it have.
    [Fact]
    public void Snapshot_OfLessThanIsCommitted_TakesNothingBack()
    {
        var fixture = new VoterFixture();
        var snapshot = new Snapshot(fixture.Last.Index, fixture.Last.Term, [.. fixture.Disk.Entries]);
        fixture.Leads(fixture.Master, fixture.Term, fixture.Beyond(2), fixture.More(2, fixture.Term));
        fixture.Comes(
            fixture.Master,
            new Message.InstallSnapshot(fixture.Term, fixture.DiskOf(fixture.Master), snapshot, 9_000_000)
        );
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(2));
        Reported(fixture).ShouldBe([fixture.Beyond(2)]);
    }

    [Fact]
    public void Answer_ThatWaitedForTheDisk_IsNotSaidOnceItsTermIsOver()
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Stall(fixture.Self);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        var term = fixture.Writes()[^1];
        fixture.Leads(fixture.Master, fixture.Later(2), fixture.Last.Index);
        fixture.Wrote(term);
        fixture.Sent<Message.AppendEntriesReply>().ShouldBeEmpty();
    }

    // Figure 8 of the Raft paper: another leader might still replace them.
    [Fact]
    public void Leader_CommitsEntriesOfAnEarlierTermOnlyWithOneOfItsOwn()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(2, fixture.Term));
        fixture.IsElected();
        Acknowledges(fixture, fixture.DiskOf(fixture.Other), fixture.Beyond(2));
        fixture.Now.CommitIndex.ShouldBe(fixture.Last.Index);
        Acknowledges(fixture, fixture.DiskOf(fixture.Other), fixture.Beyond(3));
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(3));
    }

    [Fact]
    public void Leader_CountsNoCopyOnAnotherDiskThanTheVoters()
    {
        var fixture = new VoterFixture();
        fixture.IsElected();
        Acknowledges(fixture, new DiskId(77), fixture.Beyond(1));
        fixture.Now.CommitIndex.ShouldBe(fixture.Last.Index);
        Acknowledges(fixture, fixture.DiskOf(fixture.Other), fixture.Beyond(1));
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(1));
    }

    [Fact]
    public void Leader_CountsNoAcknowledgementOfAnEarlierTerm()
    {
        var fixture = new VoterFixture();
        fixture.IsElected();
        fixture.Comes(
            fixture.Other,
            new Message.AppendEntriesReply(fixture.Term, fixture.DiskOf(fixture.Other), true, fixture.Beyond(1), 1)
        );
        fixture.Now.CommitIndex.ShouldBe(fixture.Last.Index);
    }

    // A follower alone has it: were the leader's own copy counted before it is on its disk, one disk would be a majority.
    [Fact]
    public void Leader_WhoseOwnDiskStandsStill_CountsItselfNot()
    {
        var fixture = new VoterFixture();
        fixture.IsElected();
        Acknowledges(fixture, fixture.DiskOf(fixture.Other), fixture.Beyond(1));
        fixture.Cluster.Stall(fixture.Self);
        fixture.Cluster.Give(
            fixture.Self,
            new Input.Raised(fixture.Cluster.Panic(fixture.Master, fixture.Self), new DeviceRef(0, 1))
        );
        fixture.Cluster.Run(0.01);
        fixture.Now.LastIndex.ShouldBe(fixture.Beyond(2));
        Acknowledges(fixture, fixture.DiskOf(fixture.Other), fixture.Beyond(2));
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(1));
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(2));
    }

    private static void Acknowledges(VoterFixture fixture, DiskId disk, LogIndex upTo) =>
        fixture.Comes(fixture.Other, new Message.AppendEntriesReply(fixture.Later(), disk, true, upTo, 1));

    [Fact]
    public void Leader_ThatIsOver_IsToldTheLaterTerm()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index);
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(1, fixture.Term));
        var reply = fixture.Sent<Message.AppendEntriesReply>().ShouldHaveSingleItem();
        (reply.Accepted, reply.Term).ShouldBe((false, fixture.Later()));
        fixture.Now.LastIndex.ShouldBe(fixture.Last.Index);
        fixture.Now.Master.ShouldBe(new NodeId(fixture.Other));
    }

    // What was committed while the frame was on its way may stand in a snapshot by now, and its place is not to be looked up.
    [Fact]
    public void Frame_ThatBuildsOnWhatIsCommitted_IsTaken()
    {
        var fixture = new VoterFixture();
        var older = fixture.Disk.Entries[^3];
        fixture.Comes(
            fixture.Master,
            new Message.AppendEntries(
                fixture.Term,
                fixture.DiskOf(fixture.Master),
                older.Index,
                older.Term,
                fixture.Beyond(1),
                5_000_000,
                [fixture.Disk.Entries[^2], fixture.Last, .. fixture.More(1, fixture.Term)]
            )
        );
        Reported(fixture).ShouldBe([fixture.Beyond(1)]);
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(1));
    }

    // It is on its disk: were it not told, the leader would send all of it again and again.
    [Fact]
    public void Snapshot_OfEntriesOfATermThatIsOver_SaysTheirTerm()
    {
        var fixture = new VoterFixture(new ProtocolOptions { LogEntriesMax = 20 });
        var entries = fixture.More(30, fixture.Term);
        fixture.Leads(fixture.Other, fixture.Later(), entries[^1].Index, entries);
        fixture.Now.Term.ShouldBe(fixture.Later());
        var snapshot = fixture.Disk.State.Snapshot.ShouldNotBeNull();
        snapshot.LastIndex.ShouldBe(entries[^1].Index);
        snapshot.LastTerm.ShouldBe(fixture.Term);
    }

    [Fact]
    public void Snapshot_ThatIsOlderThanTheLog_IsAnsweredWithWhatIsThere()
    {
        var fixture = new VoterFixture();
        var snapshot = new Snapshot(fixture.Last.Index, fixture.Last.Term, [.. fixture.Disk.Entries]);
        fixture.Comes(
            fixture.Master,
            new Message.InstallSnapshot(fixture.Term, fixture.DiskOf(fixture.Master), snapshot, 9_000_000)
        );
        Reported(fixture).ShouldBe([fixture.Last.Index]);
    }

    // A later leader's entries come behind it, and the disk must not hold those of the earlier one there.
    [Fact]
    public void Snapshot_OfAnotherLog_LeavesNothingOfTheOldOneOnTheDisk()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(3, fixture.Term));
        var kept = fixture.Disk.Entries.TakeWhile(entry => entry.Index.CompareTo(fixture.Last.Index) <= 0).ToArray();
        fixture.Comes(
            fixture.Other,
            new Message.InstallSnapshot(
                fixture.Later(),
                fixture.DiskOf(fixture.Other),
                new Snapshot(fixture.Beyond(2), fixture.Later(), [.. kept]),
                9_000_000
            )
        );
        fixture.Disk.Entries.ShouldBeEmpty();
        fixture.Now.LastIndex.ShouldBe(fixture.Beyond(2));
    }

    // It would be the end of every promise, so the process ends instead.
    [Theory]
    [InlineData(4)]
    [InlineData(5)]
    public void Entry_ThatIsCommittedHere_IsDroppedForNobody(int at)
    {
        var fixture = new RaftFixture(self: 1);
        var other = new Message.AppendEntries(
            new Term(2),
            RaftFixture.Voter(0).Disk,
            new LogIndex(at - 1),
            new Term(1),
            new LogIndex(5),
            1,
            [RaftFixture.NoOp(at, 2)]
        );
        fixture.Comes(0, other);
        (fixture.Raft.Last, fixture.Raft.RetiredBy).ShouldBe(((new Term(1), new LogIndex(5)), HardState.Diverged));
    }
}
