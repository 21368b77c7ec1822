using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whom a master gives a seat, and from whom it takes one, beat by beat (G3 to G6, B4).</summary>
public class MembershipControllerTests
{
    private readonly MembershipFixture fixture = new();

    [Theory]
    [InlineData(new[] { 1, 2, 3, 4 }, 5)]
    [InlineData(new[] { 1, 2, 3 }, 3)]
    [InlineData(new[] { 1, 2 }, 3)]
    [InlineData(new[] { 1, 3, 4 }, 3)]
    [InlineData(new[] { 1, 3, 4, 5 }, 5)]
    public void Voters_AreFive_ElseTheLargestOddNumberOfLiveNodes(int[] answering, int voterCount)
    {
        fixture.Beats(12, answering);
        fixture.Voters.Length.ShouldBe(voterCount);
    }

    [Fact]
    public void Follower_WhoseRemovalFromTheTopologyIsAppended_GetsNoVote()
    {
        fixture.Beats(12, 1, 2);
        var without = new EntryPayload.TopologyChanged(
            1,
            [],
            "",
            [new FormerNode(new NodeId(3), "n03")],
            new("anna", "", 0)
        );
        fixture.Master.Does(0, () => fixture.Master.Raft.Propose(without).ShouldBeTrue());
        fixture.BeatsWithoutCommit(4, 1, 2, 3, 4, 5);
        fixture.Voters.ShouldBe([0, 1, 2, 4]);
    }

    [Fact]
    public void Follower_ThatIsNotHeard_OrIsReportedFailing_HasNoVote()
    {
        fixture.Master.Unheard.Add(3);
        fixture.Beats(12, 1, 2, 3, 4);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Master.Unheard.Clear();
        fixture.IsReportedFailing(3);
        fixture.Beats(12, 1, 2, 3, 4);
        fixture.Voters.ShouldBe([0, 1, 2]);
    }

    [Fact]
    public void Drill_TakesNoVote_AndKeepsNobodyFromOne()
    {
        Array.ForEach([1, 3], node => fixture.IsReportedFailing(node, ReportOrigin.Drill));
        fixture.Silent.Add(1);
        fixture.Beats(12, 1, 2, 3, 4);
        fixture.Voters.ShouldBe([0, 1, 2, 3, 4]);
    }

    // It may be back with the disk of another cluster, and was heard a moment ago with its own.
    [Fact]
    public void Follower_ToWhichNoLinkIsUp_HasNoVote()
    {
        fixture.Unlinked.UnionWith([3, 4]);
        fixture.Beats(12, 1, 2, 3, 4);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Unlinked.Clear();
        fixture.Beats(12, 1, 2, 3, 4);
        fixture.Voters.ShouldBe([0, 1, 2, 3, 4]);
    }

    // The word was about a life that nobody could tell: of the present one there is only silence, which takes no seat.
    [Fact]
    public void Voter_ThatIsSilent_KeepsItsVote_WhereTheOpenIncidentIsOnAnotherBoot()
    {
        var joined = new EntryPayload.Joined(new NodeId(2), MasterFixture.BootOf(2), RaftFixture.Voter(2).Disk);
        fixture.Master.Does(0, () => fixture.Master.Raft.Propose(joined).ShouldBeTrue());
        fixture.Beats(5, 1, 2);
        fixture.IsReportedFailing(2);
        fixture.Silent.Add(2);
        fixture.Beats(12, 1);
        MembershipFixture.Correlate(fixture.Master.Committed).OpenFatal(new NodeId(2)).ShouldNotBeNull();
        fixture.Voters.ShouldBe([0, 1, 2]);
    }

    // It answered a moment ago. If it comes back without its disk, the last of the two commits nothing any more.
    [Fact]
    public void DeadVoter_BesideOneWhoseAgentHasJustEnded_KeepsItsVoteUntilThatIsBack()
    {
        fixture.Diskless.Add(2);
        fixture.Beats(5, 1, 2);
        fixture.IsReportedFailing(2);
        fixture.Silent.Add(2);
        fixture.AgentsDown.Add(1);
        fixture.Beats(12, 1);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.AgentsDown.Clear();
        fixture.Beats(12, 1);
        fixture.Voters.ShouldBe([0, 1]);
    }

    // Once the master stops, the one that is left could not elect itself, and the dead one may be back by then.
    [Fact]
    public void DeadVoter_BesideAMasterWhoseOwnDiskIsLost_KeepsItsVote()
    {
        fixture.Diskless.Add(2);
        var lost = new EntryPayload.DiskLost(new NodeId(0), RaftFixture.Voter(0).Disk, RaftFixture.Voter(0).Disk);
        fixture.Master.Does(0, () => fixture.Master.Raft.Propose(lost).ShouldBeTrue());
        fixture.Beats(5, 1, 2);
        fixture.IsReportedFailing(2);
        fixture.Silent.Add(2);
        fixture.Beats(12, 1);
        fixture.Voters.ShouldBe([0, 1, 2]);
    }

    // It has no vote, and nobody else can take its seat.
    [Fact]
    public void Master_WhoseOwnDiskIsLost_HandsOver()
    {
        fixture.Beats(5, 1, 2);
        fixture.Master.Raft.IsTransferring.ShouldBeFalse();
        fixture.Master.Lost.Add(RaftFixture.Voter(0));
        fixture.Beats(1, 1, 2);
        fixture.Master.Raft.IsTransferring.ShouldBeTrue();
    }

    // The other one needs its own vote alone, and would lead beside a majority of the three.
    [Fact]
    public void Master_OfTwoWhoseOwnDiskIsLost_PromotesNobody_AndHandsOverEvenToWhoIsToStop()
    {
        fixture.Beats(10, 1, 2);
        fixture.IsToStop(2);
        fixture.Beats(3, 1, 2);
        fixture.Master.Lost.Add(RaftFixture.Voter(0));
        fixture.Master.Reported[1] = RaftFixture.Report(1);
        fixture.Beats(12, 1, 3, 4);
        fixture.Voters.ShouldBe([0, 1]);

        fixture.Master.Reported.Clear();
        fixture.Master.Stopping.Add(1);
        fixture.Beats(1, 1, 3, 4);
        fixture.Master.Raft.IsTransferring.ShouldBeTrue();
    }

    // It gives no vote to whom it hands over to, and with the dead one's missing too there would be no master at all.
    [Fact]
    public void Master_WhoseOwnDiskIsLost_BesideADeadVoter_LeadsOnUntilTheOthersCanElect()
    {
        fixture.Beats(5, 1, 2);
        fixture.Beats(5, 1);
        fixture.Master.Lost.Add(RaftFixture.Voter(0));
        fixture.CountOf(12, () => fixture.Master.Sent<Message.TimeoutNow>().Length, 1).ShouldBe(0);
        fixture
            .Master.Raft.WhyNoSuccessor(RaftFixture.Voter(1))
            .ShouldNotBeNull()
            .ShouldContain("the master cannot vote because its disk was declared lost");
        fixture.Beats(2, 1, 2);
        fixture.Master.Raft.IsTransferring.ShouldBeTrue();
    }

    [Fact]
    public void DisklessVoter_IsRemoved_OnceItIsToldToDieAndSilent()
    {
        fixture.Diskless.Add(2);
        fixture.Beats(5, 1, 2);
        fixture.IsReportedFailing(2);
        fixture.Beats(5, 1);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Silent.Add(2);
        fixture.Beats(1, 1);
        fixture.Voters.ShouldBe([0, 1]);
        fixture
            .Master.Facts<DiagnosticEvent.GroupChanging>()
            .ShouldHaveSingleItem()
            .Change.Cause.ShouldBe(GroupCause.Died);
    }

    // Nothing that it has told of its log can be counted on (B4, B5).
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follower_WhoseDiskIsLostByTheLog_OrWentBack_HasNoVote(bool isLost)
    {
        fixture.Master.Unheard.Add(3);
        fixture.Beats(5, 1, 2, 3);
        if (isLost)
        {
            var lost = new EntryPayload.DiskLost(new NodeId(3), RaftFixture.Voter(3).Disk, default);
            fixture.Master.Does(0, () => fixture.Master.Raft.Propose(lost).ShouldBeTrue());
        }
        else
        {
            fixture.Master.Wakes(100, isHeartbeat: true);
            fixture.Master.Has(3, 2);
        }

        fixture.Master.Unheard.Clear();
        fixture.Beats(12, 1, 2, 3, 4, 5);
        fixture.Voters.ShouldBe([0, 1, 2, 4, 5]);
    }

    // Whoever could take the seat answers heartbeats only, also to a master that has led before.
    [Fact]
    public void Voter_ThatIsToStop_KeepsItsVote_WhileANewMasterCannotKnowItsSuccessors()
    {
        fixture.Beats(10, 1, 2);
        fixture.LeadsAgain();
        fixture.IsToStop(2);
        fixture.Beats(6, 1, 2);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Beats(1, 1, 2);
        fixture.Voters.ShouldBe([0, 1]);
    }

    [Fact]
    public void Voter_ThatIsToStop_WaitsForNobodyWhoMayNotSit()
    {
        fixture.Beats(10, 1, 2, 3);
        var lost = new EntryPayload.DiskLost(new NodeId(3), RaftFixture.Voter(3).Disk, default);
        fixture.Master.Does(0, () => fixture.Master.Raft.Propose(lost).ShouldBeTrue());
        fixture.IsToStop(2);
        fixture.Beats(12, 1, 2, 3);
        fixture.Voters.ShouldBe([0, 1]);
    }

    // The others cannot do without it, as one of them is dead and nobody has said so; with the follower in its place they can.
    [Fact]
    public void Voter_ThatIsToStop_BesideADeadOne_GoesWhenAFollowerSitsInItsPlace()
    {
        fixture.Beats(10, 1, 2, 3);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Beats(10, 1, 3);
        fixture.IsToStop(1);
        fixture.Beats(12, 1, 3);
        fixture.Voters.ShouldBe([0, 2, 3]);
        fixture.Beats(12, 2, 3);
        fixture.Voters.ShouldBe([0, 2, 3], "and nobody else has a seat for it");
    }

    // People look at whoever is master.
    [Fact]
    public void Change_ThatDoesNotCome_IsReportedOnceByEachMaster()
    {
        fixture.Beats(5, 1, 2);
        fixture.IsReportedFailing(2);
        fixture.CountOf(50, Reported).ShouldBe(1);
        fixture.LeadsAgain();
        fixture.CountOf(50, Reported).ShouldBe(1);

        int Reported() => fixture.Master.Facts<DiagnosticEvent.GroupChangeWaits>().Length;
    }

    // It takes no entries while it hands over, and a word may come.
    [Fact]
    public void Master_ThatIsToStop_AndWhomNobodyRelieves_HandsOverAgainAfterFiveSeconds()
    {
        fixture.Beats(5, 1, 2);
        fixture.IsToStop(0);
        fixture.CountOf(50, Handovers).ShouldBe(1);
        fixture.CountOf(1, Handovers).ShouldBe(1);

        int Handovers() => fixture.Master.Sent<Message.TimeoutNow>().Length;
    }

    [Fact]
    public void Master_WhoseHandoversTakeOverFiveSeconds_TakesEntriesBetweenThem()
    {
        var slow = new MembershipFixture(
            new() { ElectionTimeoutMin = TimeSpan.FromSeconds(6), ElectionTimeoutMax = TimeSpan.FromSeconds(8) }
        );
        slow.Beats(5, 1, 2);
        slow.IsToStop(0);
        slow.CountOf(100, () => slow.Master.Raft.IsTransferring ? 0 : 1).ShouldBe(40);
    }

    [Fact]
    public void Voter_WhoseStopIsTakenBackByWhatIsAppended_KeepsItsVote()
    {
        fixture.Beats(10, 1, 2);
        fixture.IsToStop(2);
        fixture.Master.Has(1, fixture.Master.Last.Value);
        fixture.IsToStop(2, isOff: true);
        fixture.BeatsWithoutCommit(1, 1, 2);
        fixture.Voters.ShouldBe([0, 1, 2]);
    }

    // Of two, only the removal could commit it.
    [Fact]
    public void Voter_WhoseStopIsTakenBackWhenItHasStopped_LosesItsVote()
    {
        fixture.Beats(10, 1, 2);
        fixture.IsToStop(2);
        fixture.Beats(3, 1, 2);
        fixture.IsToStop(1);
        fixture.Master.Has(1, fixture.Master.Last.Value);
        fixture.IsToStop(1, isOff: true);
        fixture.Silent.Add(1);
        fixture.Master.Unheard.Add(1);
        fixture.Beats(6);
        fixture.Voters.ShouldBe([0]);
    }

    [Fact]
    public void Stop_IsNotDone_WhileItsRemovalIsUndoneByWhatIsAppended()
    {
        fixture.Beats(10, 1, 2);
        var stop = fixture.IsToStop(2);
        fixture.Beats(1, 1, 2);
        var removal = fixture.Master.Last.Value;
        fixture.Voters.ShouldBe([0, 1]);
        fixture.BeatsWithoutCommit(6, 1, 2);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Master.Has(1, removal);
        fixture.Master.Raft.CommittedVoters.Count.ShouldBe(2);
        fixture.Membership.IsTrue(stop).ShouldBeFalse();
    }

    [Fact]
    public void Stop_IsNotDone_WhileItIsTakenBackByWhatIsAppended()
    {
        fixture.Beats(10, 1, 2);
        var stop = fixture.IsToStop(2);
        fixture.Beats(3, 1, 2);
        fixture.Membership.IsTrue(stop).ShouldBeTrue();
        fixture.IsToStop(2, isOff: true);
        fixture.Membership.IsTrue(stop).ShouldBeFalse();
    }

    [Fact]
    public void Voter_WithoutAReportOnIt_KeepsItsVote()
    {
        fixture.Silent.Add(2);
        fixture.Beats(30, 1);
        fixture.Voters.ShouldBe([0, 1, 2]);
    }

    // Its own word counts, and only while it answers with the disk that it names.
    [Fact]
    public void Voter_ThatTellsOfAnotherDisk_HasLostTheOneOfItsVote()
    {
        var other = new DiskId(999);
        fixture.Beats(5, 1, 2);
        fixture.Master.Does(0, () => fixture.Membership.OnPresence(new NodeId(2), other));
        fixture.Beats(3, 1, 2);
        IsLost().ShouldBeFalse();
        for (var beat = 0; beat < 3; beat++)
        {
            fixture.Master.Wakes(100, isHeartbeat: true);
            fixture.Master.Has(2, 0, disk: other);
            fixture.Master.Does(0, fixture.Membership.Wake);
        }

        IsLost().ShouldBeTrue();

        bool IsLost() =>
            MembershipFixture
                .Correlate([.. fixture.Master.Committed, .. fixture.Master.Raft.Uncommitted])
                .Group.IsLost(RaftFixture.Voter(2));
    }

    // With one more of them a majority would be further away (G6).
    [Fact]
    public void Follower_HasNoVote_WhileTheVotersThatAnswerAreNoMajority()
    {
        fixture.Master.Unheard.UnionWith([3, 4, 5, 6]);
        fixture.Beats(5, 1, 2);
        fixture.Beats(4, 3, 4, 5, 6);
        fixture.Master.Unheard.Clear();
        fixture.Beats(2, 3, 4, 5, 6);
        fixture.Voters.ShouldBe([0, 1, 2]);
        fixture.Beats(2, 1, 2, 3, 4, 5, 6);
        fixture.Voters.Length.ShouldBeGreaterThan(3);
    }

    // Said so long ago, it says nothing of the disk that answers now.
    [Fact]
    public void Report_OfAnotherDisk_CountsForFourSeconds()
    {
        var other = new DiskId(999);
        fixture.Beats(5, 1, 2);
        fixture.Master.Does(0, () => fixture.Membership.OnPresence(new NodeId(2), other));
        fixture.Beats(39, 1, 2);
        for (var beat = 0; beat < 3; beat++)
        {
            fixture.Master.Wakes(100, isHeartbeat: true);
            fixture.Master.Has(2, 0, disk: other);
            fixture.Master.Has(1, fixture.Master.Last.Value);
            fixture.Master.Does(0, fixture.Membership.Wake);
        }

        MembershipFixture
            .Correlate([.. fixture.Master.Committed, .. fixture.Master.Raft.Uncommitted])
            .Group.IsLost(RaftFixture.Voter(2))
            .ShouldBeFalse();
    }
}
