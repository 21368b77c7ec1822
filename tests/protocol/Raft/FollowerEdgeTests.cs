using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a follower takes, refuses and answers, from both sides of each edge (protocol.md 5).</summary>
public class FollowerEdgeTests
{
    private static Message.AppendEntries Append(
        int previous,
        int previousTerm,
        int committed,
        params Entry[] entries
    ) =>
        new(
            new Term(2),
            RaftBed.Seat(1).Disk,
            new LogIndex(previous),
            new Term(previousTerm),
            new LogIndex(committed),
            9,
            [.. entries]
        );

    private static Message.AppendEntriesReply Reply(RaftBed bed) =>
        bed.Said<Message.AppendEntriesReply>(1).ShouldHaveSingleItem();

    /// <summary>Five committed entries of term 1, and two more that are not.</summary>
    private static RaftBed Follows(ProtocolOptions? options = null)
    {
        var bed = new RaftBed(options: options);
        bed.Leads(2, 1, 5, 0, RaftBed.NoOp(6, 1), RaftBed.NoOp(7, 1));
        bed.Last.ShouldBe(new LogIndex(7));
        return bed;
    }

    // Where the logs part is looked for from what is surely the same.
    [Theory]
    [InlineData(7, 1, true, 7)]
    [InlineData(7, 2, false, 5)]
    [InlineData(6, 2, false, 5)]
    [InlineData(8, 1, false, 7)]
    [InlineData(5, 1, true, 5)]
    [InlineData(4, 1, true, 4)]
    public void Request_ThatBuildsOnWhatIsNotThere_IsRefusedWithWhereToBegin(
        int previous,
        int term,
        bool isTaken,
        int told
    )
    {
        var bed = Follows();
        bed.Comes(1, Append(previous, term, 5));
        var reply = Reply(bed);
        (reply.Accepted, reply.Matched, reply.Probe).ShouldBe((isTaken, new LogIndex(told), 9ul));
    }

    [Theory]
    [InlineData(5, 5)]
    [InlineData(6, 6)]
    [InlineData(7, 7)]
    [InlineData(9, 7)]
    public void Commit_GoesAsFarAsThisLeaderHasSeenTheLog(int leadersCommit, int commit)
    {
        var bed = Follows();
        bed.Comes(1, Append(7, 1, leadersCommit));
        bed.Raft.CommitIndex.ShouldBe(new LogIndex(commit));
        bed.Committed.Select(entry => entry.Index.Value)
            .ShouldBe(Enumerable.Range(6, commit - 5).Select(index => (long)index));
    }

    [Fact]
    public void Entries_OfALaterLeader_ReplaceThoseThatAreNotCommitted()
    {
        var bed = Follows();
        bed.Comes(1, Append(5, 1, 5, RaftBed.NoOp(6, 1), RaftBed.NoOp(7, 2)));
        bed.Raft.Last.ShouldBe((new Term(2), new LogIndex(7)));
        bed.Comes(1, Append(5, 1, 5, RaftBed.NoOp(6, 1)));
        bed.Last.ShouldBe(new LogIndex(7), "an older frame takes nothing back");
    }

    // Entries up to 5 are committed here, in term 1.
    [Theory]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    [InlineData(9, 0)]
    public void LeaderWhoseLogContradictsACommittedEntry_RetiresThisDisk(int index, int term)
    {
        Message[] messages =
        [
            Append(index, term, 5),
            new Message.InstallSnapshot(new Term(2), default, new(new(20), new(2), [RaftBed.NoOp(index, term)]), 3),
        ];
        foreach (var message in messages)
        {
            var bed = Follows();
            bed.Comes(1, message);
            bed.Raft.WhyRetired.ShouldNotBeNull().ShouldContain("has diverged");
            (bed.Last, bed.Raft.IsVoter).ShouldBe((new LogIndex(7), false));
            bed.Said<Message.AppendEntriesReply>().ShouldBeEmpty();
        }
    }

    [Theory]
    [InlineData(1000L, false)]
    [InlineData(null, false)]
    [InlineData(1001L, true)]
    public void EntryWithTheSameIndexAndTerm_ButAnotherTime_IsFromAnotherLog(long? unixMs, bool isDiverged)
    {
        var bed = Follows();
        bed.Comes(1, Append(7, 1, 8, RaftBed.NoOp(8, 2) with { UnixMs = 1000 }));
        bed.Comes(1, Append(8, 2, 8) with { PreviousUnixMs = unixMs });
        bed.Raft.IsOut.ShouldBe(isDiverged);
    }

    [Fact]
    public void EntryThatSkipsAhead_ReplacesAnUncommittedTail_AndCanBeReplacedItself()
    {
        var bed = Follows();
        var ahead = RaftBed.NoOp(1000, 2) with { Skipped = 994 };
        bed.Comes(1, Append(5, 1, 5, ahead, RaftBed.NoOp(1001, 2)));
        bed.Raft.Uncommitted.Select(entry => entry.Index.Value).ShouldBe([1000, 1001]);

        bed.Comes(2, Append(5, 1, 6, RaftBed.NoOp(6, 3)) with { Term = new Term(3) });
        (bed.Last, bed.Raft.CommitIndex, bed.Raft.UncommittedCount).ShouldBe((new LogIndex(6), new LogIndex(6), 0));
    }

    [Fact]
    public void Entries_BeyondWhatTheDiskMayLagBehind_AreRefused()
    {
        var bed = Follows(new ProtocolOptions { UnpersistedMax = 3 });
        bed.Comes(1, Append(7, 1, 5));
        bed.IsStalled = true;
        bed.Comes(1, Append(7, 1, 5, [.. Enumerable.Range(8, 4).Select(index => RaftBed.NoOp(index, 2))]));
        bed.Last.ShouldBe(new LogIndex(11));
        bed.Comes(1, Append(11, 2, 5, RaftBed.NoOp(12, 2)));
        bed.Last.ShouldBe(new LogIndex(11));
        (Reply(bed).Accepted, Reply(bed).Matched).ShouldBe((false, new LogIndex(11)));
        bed.Writes();
        bed.Comes(1, Append(11, 2, 5, RaftBed.NoOp(12, 2)));
        bed.Last.ShouldBe(new LogIndex(12));
    }

    [Fact]
    public void Entries_AreToldOnce_WhenTheyAreOnTheDisk()
    {
        var bed = Follows();
        bed.Comes(1, Append(7, 1, 5));
        bed.IsStalled = true;
        bed.Comes(1, Append(7, 1, 5, RaftBed.NoOp(8, 2)));
        bed.Said<Message.AppendEntriesReply>().ShouldBeEmpty();
        bed.Comes(1, Append(8, 2, 5));
        Reply(bed).Matched.ShouldBe(new LogIndex(7), "a beat is answered with what is there");
        bed.Writes();
        Reply(bed).Matched.ShouldBe(new LogIndex(8));
    }

    // Who was held on its way for so long may be no master any more; where nobody could be elected that is heard in time, it counts.
    [Theory]
    [InlineData(499, 0, true)]
    [InlineData(500, 0, false)]
    [InlineData(500, 1, true)]
    public void Beat_ThatWasHeldForTheLeastTimeout_IsNone_IfOthersCouldLead(int heldMs, int unheard, bool counts)
    {
        var bed = new RaftBed();
        if (unheard > 0)
        {
            bed.Unheard.Add(2);
        }

        bed.Comes(1, Append(5, 1, 5));
        bed.Comes(1, Append(5, 1, 5) with { Held = TimeSpan.FromMilliseconds(heldMs) }, 400);
        (bed.WakesIn > 450).ShouldBe(counts);
        bed.Raft.Leader.ShouldBe(new NodeId(1));
    }

    [Fact]
    public void Snapshot_OfACommittedLog_ReplacesWhatIsHere_AndAnOlderOneDoesNot()
    {
        var bed = Follows();
        EquatableArray<Entry> founding = [bed.Raft.Founding!];
        bed.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(5), new Term(1), founding), 3)
        );
        (bed.Last, bed.Raft.CommitIndex, Reply(bed).Matched).ShouldBe(
            (new LogIndex(7), new LogIndex(5), new LogIndex(5))
        );
        bed.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(6), new Term(1), founding), 4)
        );
        (bed.Last, bed.Raft.CommitIndex).ShouldBe((new LogIndex(7), new LogIndex(6)));
        bed.Said<Message.AppendEntriesReply>(1)[^1].Matched.ShouldBe(new LogIndex(6));
        bed.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(9), new Term(2), founding), 5)
        );
        (bed.Last, bed.Raft.CommitIndex).ShouldBe((new LogIndex(9), new LogIndex(9)));
        var reply = bed.Said<Message.AppendEntriesReply>(1)[^1];
        (reply.Accepted, reply.Matched, reply.Probe).ShouldBe((true, new LogIndex(9), 5ul));
        bed.Comes(
            2,
            new Message.InstallSnapshot(new Term(1), default, new Snapshot(new LogIndex(12), new Term(1), founding), 6)
        );
        bed.Last.ShouldBe(new LogIndex(9), "its term is over");
        bed.Said<Message.AppendEntriesReply>(2).Single().Term.ShouldBe(new Term(2));
    }

    // S1: a vote is for the whole term, also when the one that it was for leads.
    [Fact]
    public void Vote_IsKeptWhenItsMasterIsFollowed()
    {
        var bed = new RaftBed();
        bed.Comes(
            1,
            new Message.RequestVote(new Term(2), RaftBed.Seat(1).Disk, new LogIndex(5), new Term(1), null, true)
        );
        bed.Said<Message.RequestVoteReply>(1).Single().Granted.ShouldBeTrue();
        bed.Leads(1, 2, 5);
        bed.Written().ShouldBeEmpty();
        bed.Comes(
            2,
            new Message.RequestVote(new Term(2), RaftBed.Seat(2).Disk, new LogIndex(9), new Term(1), null, true)
        );
        bed.Said<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
    }

    [Fact]
    public void People_AreToldOfEachMasterAndRoleOnce()
    {
        var bed = new RaftBed();
        bed.Leads(1, 1, 5);
        bed.Facts<Fact.MasterChanged>().ShouldBe([new Fact.MasterChanged(new NodeId(1), new Term(1))]);
        bed.Wakes(bed.WakesIn);
        bed.Facts<Fact.MasterChanged>().ShouldBe([new Fact.MasterChanged(null, new Term(1))]);
        bed.Wakes(bed.WakesIn);
        bed.Facts<Fact.MasterChanged>().ShouldBeEmpty("there was none before");
        bed.Leads(1, 1, 5);
        bed.Facts<Fact.RoleChanged>().ShouldBe([new Fact.RoleChanged(RaftRole.Follower, new Term(1))]);
        bed.Leads(1, 1, 5);
        bed.Facts<Fact>().ShouldBeEmpty();
    }

    [Fact]
    public void Voter_ThatFollowsWhomItHasVotedFor_TakesNoNewRole()
    {
        var bed = new RaftBed();
        bed.Comes(1, new Message.RequestVote(new Term(2), RaftBed.Seat(1).Disk, bed.Last, new Term(1), null, false));
        bed.Facts<Fact.RoleChanged>().ShouldHaveSingleItem();
        bed.Leads(1, 2, 5);
        bed.Facts<Fact>().ShouldBe([new Fact.MasterChanged(new NodeId(1), new Term(2))]);
    }

    [Fact]
    public void Master_ThatHandedOverAndIsHandedTheLeadAgain_TakesEntriesAtOnce()
    {
        var bed = new RaftBed();
        bed.IsElected();
        bed.Has(1, 6);
        bed.Does(0, () => bed.Raft.TransferAway().ShouldBeTrue());
        bed.Leads(1, 3, 6, 50, RaftBed.NoOp(7, 3));
        bed.Comes(1, new Message.TimeoutNow(new Term(3), bed.Now), 50);
        bed.Comes(1, new Message.RequestVoteReply(new Term(4), RaftBed.Seat(1).Disk, true));
        bed.Raft.IsLeader.ShouldBeTrue();
        bed.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
    }

    // Or whoever asks in vain again and again would keep all others from standing.
    [Fact]
    public void Follower_ThatRefusesItsVoteInALaterTerm_StandsWhenItWouldHave()
    {
        var bed = new RaftBed();
        var stands = bed.Raft.NextWake;
        var asked = new Message.RequestVote(new Term(5), RaftBed.Seat(1).Disk, default, default, null, false);
        bed.Comes(1, asked, 50);
        bed.Said<Message.RequestVoteReply>(1).ShouldHaveSingleItem().Granted.ShouldBeFalse();
        bed.Raft.NextWake.ShouldBe(stands);
        bed.Led.ShouldBeEmpty();
    }

    // It had not heard that the two others elected it again: what it says in the old term counts for nothing.
    [Fact]
    public void Follower_WhoseLeaderLeadsALaterTerm_FollowsItThere()
    {
        var bed = new RaftBed();
        bed.Leads(1, term: 2, committed: 5);
        bed.Leads(1, term: 3, committed: 5, afterMs: 100);
        bed.Raft.Term.ShouldBe(new Term(3));
        bed.Said<Message.AppendEntriesReply>(1).ShouldHaveSingleItem().Term.ShouldBe(new Term(3));
    }
}
