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
            RaftFixture.Voter(1).Disk,
            new LogIndex(previous),
            new Term(previousTerm),
            new LogIndex(committed),
            9,
            [.. entries]
        );

    private static Message.AppendEntriesReply Reply(RaftFixture fixture) =>
        fixture.Sent<Message.AppendEntriesReply>(1).ShouldHaveSingleItem();

    /// <summary>Five committed entries of term 1, and two more that are not.</summary>
    private static RaftFixture Follows(ProtocolOptions? options = null)
    {
        var fixture = new RaftFixture(options: options);
        fixture.Leads(2, 1, 5, 0, RaftFixture.NoOp(6, 1), RaftFixture.NoOp(7, 1));
        fixture.Last.ShouldBe(new LogIndex(7));
        return fixture;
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
        int reported
    )
    {
        var fixture = Follows();
        fixture.Comes(1, Append(previous, term, 5));
        var reply = Reply(fixture);
        (reply.Accepted, reply.Matched, reply.Probe).ShouldBe((isTaken, new LogIndex(reported), 9ul));
    }

    [Theory]
    [InlineData(5, 5)]
    [InlineData(6, 6)]
    [InlineData(7, 7)]
    [InlineData(9, 7)]
    public void Commit_GoesAsFarAsThisLeaderHasSeenTheLog(int leadersCommit, int commit)
    {
        var fixture = Follows();
        fixture.Comes(1, Append(7, 1, leadersCommit));
        fixture.Raft.CommitIndex.ShouldBe(new LogIndex(commit));
        fixture
            .Committed.Select(entry => entry.Index.Value)
            .ShouldBe(Enumerable.Range(6, commit - 5).Select(index => (long)index));
    }

    [Fact]
    public void Entries_OfALaterLeader_ReplaceThoseThatAreNotCommitted()
    {
        var fixture = Follows();
        fixture.Comes(1, Append(5, 1, 5, RaftFixture.NoOp(6, 1), RaftFixture.NoOp(7, 2)));
        fixture.Raft.Last.ShouldBe((new Term(2), new LogIndex(7)));
        fixture.Comes(1, Append(5, 1, 5, RaftFixture.NoOp(6, 1)));
        fixture.Last.ShouldBe(new LogIndex(7), "an older frame takes nothing back");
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
            new Message.InstallSnapshot(new Term(2), default, new(new(20), new(2), [RaftFixture.NoOp(index, term)]), 3),
        ];
        foreach (var message in messages)
        {
            var fixture = Follows();
            fixture.Comes(1, message);
            fixture.Raft.WhyRetired.ShouldNotBeNull().ShouldContain("has diverged");
            (fixture.Last, fixture.Raft.IsVoter).ShouldBe((new LogIndex(7), false));
            fixture.Sent<Message.AppendEntriesReply>().ShouldBeEmpty();
        }
    }

    [Theory]
    [InlineData(1000L, false)]
    [InlineData(null, false)]
    [InlineData(1001L, true)]
    public void EntryWithTheSameIndexAndTerm_ButAnotherTime_IsFromAnotherLog(long? unixMs, bool isDiverged)
    {
        var fixture = Follows();
        fixture.Comes(1, Append(7, 1, 8, RaftFixture.NoOp(8, 2) with { UnixMs = 1000 }));
        fixture.Comes(1, Append(8, 2, 8) with { PreviousUnixMs = unixMs });
        fixture.Raft.IsOut.ShouldBe(isDiverged);
    }

    [Fact]
    public void EntryThatSkipsAhead_ReplacesAnUncommittedTail_AndCanBeReplacedItself()
    {
        var fixture = Follows();
        var ahead = RaftFixture.NoOp(1000, 2) with { Skipped = 994 };
        fixture.Comes(1, Append(5, 1, 5, ahead, RaftFixture.NoOp(1001, 2)));
        fixture.Raft.Uncommitted.Select(entry => entry.Index.Value).ShouldBe([1000, 1001]);

        fixture.Comes(2, Append(5, 1, 6, RaftFixture.NoOp(6, 3)) with { Term = new Term(3) });
        (fixture.Last, fixture.Raft.CommitIndex, fixture.Raft.UncommittedCount).ShouldBe(
            (new LogIndex(6), new LogIndex(6), 0)
        );
    }

    [Fact]
    public void Entries_BeyondWhatTheDiskMayLagBehind_AreRefused()
    {
        var fixture = Follows(new ProtocolOptions { UnpersistedMax = 3 });
        fixture.Comes(1, Append(7, 1, 5));
        fixture.IsStalled = true;
        fixture.Comes(1, Append(7, 1, 5, [.. Enumerable.Range(8, 4).Select(index => RaftFixture.NoOp(index, 2))]));
        fixture.Last.ShouldBe(new LogIndex(11));
        fixture.Comes(1, Append(11, 2, 5, RaftFixture.NoOp(12, 2)));
        fixture.Last.ShouldBe(new LogIndex(11));
        (Reply(fixture).Accepted, Reply(fixture).Matched).ShouldBe((false, new LogIndex(11)));
        fixture.Writes();
        fixture.Comes(1, Append(11, 2, 5, RaftFixture.NoOp(12, 2)));
        fixture.Last.ShouldBe(new LogIndex(12));
    }

    [Fact]
    public void Entries_AreReportedOnce_WhenTheyAreOnTheDisk()
    {
        var fixture = Follows();
        fixture.Comes(1, Append(7, 1, 5));
        fixture.IsStalled = true;
        fixture.Comes(1, Append(7, 1, 5, RaftFixture.NoOp(8, 2)));
        fixture.Sent<Message.AppendEntriesReply>().ShouldBeEmpty();
        fixture.Comes(1, Append(8, 2, 5));
        Reply(fixture).Matched.ShouldBe(new LogIndex(7), "a beat is answered with what is there");
        fixture.Writes();
        Reply(fixture).Matched.ShouldBe(new LogIndex(8));
    }

    // Who was held on its way for so long may be no master any more; where nobody could be elected that is heard in time, it counts.
    [Theory]
    [InlineData(499, 0, true)]
    [InlineData(500, 0, false)]
    [InlineData(500, 1, true)]
    public void Beat_ThatWasHeldForTheLeastTimeout_IsNone_IfOthersCouldLead(int heldMs, int unheard, bool counts)
    {
        var fixture = new RaftFixture();
        if (unheard > 0)
        {
            fixture.Unheard.Add(2);
        }

        fixture.Comes(1, Append(5, 1, 5));
        fixture.Comes(1, Append(5, 1, 5) with { Held = TimeSpan.FromMilliseconds(heldMs) }, 400);
        (fixture.WakesIn > 450).ShouldBe(counts);
        fixture.Raft.Leader.ShouldBe(new NodeId(1));
    }

    [Fact]
    public void Snapshot_OfACommittedLog_ReplacesWhatIsHere_AndAnOlderOneDoesNot()
    {
        var fixture = Follows();
        EquatableArray<Entry> bootstrap = [fixture.Raft.BootstrapEntry!];
        fixture.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(5), new Term(1), bootstrap), 3)
        );
        (fixture.Last, fixture.Raft.CommitIndex, Reply(fixture).Matched).ShouldBe(
            (new LogIndex(7), new LogIndex(5), new LogIndex(5))
        );
        fixture.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(6), new Term(1), bootstrap), 4)
        );
        (fixture.Last, fixture.Raft.CommitIndex).ShouldBe((new LogIndex(7), new LogIndex(6)));
        fixture.Sent<Message.AppendEntriesReply>(1)[^1].Matched.ShouldBe(new LogIndex(6));
        fixture.Comes(
            1,
            new Message.InstallSnapshot(new Term(2), default, new Snapshot(new LogIndex(9), new Term(2), bootstrap), 5)
        );
        (fixture.Last, fixture.Raft.CommitIndex).ShouldBe((new LogIndex(9), new LogIndex(9)));
        var reply = fixture.Sent<Message.AppendEntriesReply>(1)[^1];
        (reply.Accepted, reply.Matched, reply.Probe).ShouldBe((true, new LogIndex(9), 5ul));
        fixture.Comes(
            2,
            new Message.InstallSnapshot(new Term(1), default, new Snapshot(new LogIndex(12), new Term(1), bootstrap), 6)
        );
        fixture.Last.ShouldBe(new LogIndex(9), "its term is over");
        fixture.Sent<Message.AppendEntriesReply>(2).Single().Term.ShouldBe(new Term(2));
    }

    // S1: a vote is for the whole term, also when the one that it was for leads.
    [Fact]
    public void Vote_IsKeptWhenItsMasterIsFollowed()
    {
        var fixture = new RaftFixture();
        fixture.Comes(
            1,
            new Message.RequestVote(new Term(2), RaftFixture.Voter(1).Disk, new LogIndex(5), new Term(1), null, true)
        );
        fixture.Sent<Message.RequestVoteReply>(1).Single().Granted.ShouldBeTrue();
        fixture.Leads(1, 2, 5);
        fixture.Written().ShouldBeEmpty();
        fixture.Comes(
            2,
            new Message.RequestVote(new Term(2), RaftFixture.Voter(2).Disk, new LogIndex(9), new Term(1), null, true)
        );
        fixture.Sent<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
    }

    [Fact]
    public void People_AreNotifiedOfEachMasterAndRoleOnce()
    {
        var fixture = new RaftFixture();
        fixture.Leads(1, 1, 5);
        fixture
            .Facts<DiagnosticEvent.MasterChanged>()
            .ShouldBe([new DiagnosticEvent.MasterChanged(new NodeId(1), new Term(1))]);
        fixture.Wakes(fixture.WakesIn);
        fixture.Facts<DiagnosticEvent.MasterChanged>().ShouldBe([new DiagnosticEvent.MasterChanged(null, new Term(1))]);
        fixture.Wakes(fixture.WakesIn);
        fixture.Facts<DiagnosticEvent.MasterChanged>().ShouldBeEmpty("there was none before");
        fixture.Leads(1, 1, 5);
        fixture
            .Facts<DiagnosticEvent.RoleChanged>()
            .ShouldBe([new DiagnosticEvent.RoleChanged(RaftRole.Follower, new Term(1))]);
        fixture.Leads(1, 1, 5);
        fixture.Facts<DiagnosticEvent>().ShouldBeEmpty();
    }

    [Fact]
    public void Voter_ThatFollowsWhomItHasVotedFor_TakesNoNewRole()
    {
        var fixture = new RaftFixture();
        fixture.Comes(
            1,
            new Message.RequestVote(new Term(2), RaftFixture.Voter(1).Disk, fixture.Last, new Term(1), null, false)
        );
        fixture.Facts<DiagnosticEvent.RoleChanged>().ShouldHaveSingleItem();
        fixture.Leads(1, 2, 5);
        fixture.Facts<DiagnosticEvent>().ShouldBe([new DiagnosticEvent.MasterChanged(new NodeId(1), new Term(2))]);
    }

    [Fact]
    public void Master_ThatHandedOverAndIsHandedTheLeadAgain_TakesEntriesAtOnce()
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Has(1, 6);
        fixture.Does(0, () => fixture.Raft.TransferAway().ShouldBeTrue());
        fixture.Leads(1, 3, 6, 50, RaftFixture.NoOp(7, 3));
        fixture.Comes(1, new Message.TimeoutNow(new Term(3), fixture.Now), 50);
        fixture.Comes(1, new Message.RequestVoteReply(new Term(4), RaftFixture.Voter(1).Disk, true));
        fixture.Raft.IsLeader.ShouldBeTrue();
        fixture.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
    }

    // Or whoever asks in vain again and again would keep all others from standing.
    [Fact]
    public void Follower_ThatRefusesItsVoteInALaterTerm_StandsWhenItWouldHave()
    {
        var fixture = new RaftFixture();
        var stands = fixture.Raft.NextWake;
        var asked = new Message.RequestVote(new Term(5), RaftFixture.Voter(1).Disk, default, default, null, false);
        fixture.Comes(1, asked, 50);
        fixture.Sent<Message.RequestVoteReply>(1).ShouldHaveSingleItem().Granted.ShouldBeFalse();
        fixture.Raft.NextWake.ShouldBe(stands);
        fixture.Led.ShouldBeEmpty();
    }

    // It had not heard that the two others elected it again: what it says in the old term counts for nothing.
    [Fact]
    public void Follower_WhoseLeaderLeadsALaterTerm_FollowsItThere()
    {
        var fixture = new RaftFixture();
        fixture.Leads(1, term: 2, committed: 5);
        fixture.Leads(1, term: 3, committed: 5, afterMs: 100);
        fixture.Raft.Term.ShouldBe(new Term(3));
        fixture.Sent<Message.AppendEntriesReply>(1).ShouldHaveSingleItem().Term.ShouldBe(new Term(3));
    }
}
