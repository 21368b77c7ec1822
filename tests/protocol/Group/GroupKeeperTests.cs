using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whom a master gives a seat, and from whom it takes one, beat by beat (G3 to G6, B4).</summary>
public class GroupKeeperTests
{
    private readonly KeeperBed bed = new();

    [Theory]
    [InlineData(new[] { 1, 2, 3, 4 }, 5)]
    [InlineData(new[] { 1, 2, 3 }, 3)]
    [InlineData(new[] { 1, 2 }, 3)]
    [InlineData(new[] { 1, 3, 4 }, 3)]
    [InlineData(new[] { 1, 3, 4, 5 }, 5)]
    public void Seats_AreFive_ElseTheLargestOddNumberOfLiveNodes(int[] answering, int seats)
    {
        bed.Beats(12, answering);
        bed.Seats.Length.ShouldBe(seats);
    }

    [Fact]
    public void Follower_WhoseRemovalFromTheMapIsAppended_GetsNoSeat()
    {
        bed.Beats(12, 1, 2);
        var without = new EntryPayload.MapChanged(
            1,
            [],
            "",
            [new FormerNode(new NodeId(3), "n03")],
            new("anna", "", 0)
        );
        bed.Master.Does(0, () => bed.Master.Raft.Propose(without).ShouldBeTrue());
        bed.BeatsWithoutCommit(4, 1, 2, 3, 4, 5);
        bed.Seats.ShouldBe([0, 1, 2, 4]);
    }

    [Fact]
    public void Follower_ThatIsNotHeard_OrIsToldToDie_HasNoSeat()
    {
        bed.Master.Unheard.Add(3);
        bed.Beats(12, 1, 2, 3, 4);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Master.Unheard.Clear();
        bed.IsToldToDie(3);
        bed.Beats(12, 1, 2, 3, 4);
        bed.Seats.ShouldBe([0, 1, 2]);
    }

    [Fact]
    public void Drill_TakesNoSeat_AndKeepsNobodyFromOne()
    {
        Array.ForEach([1, 3], node => bed.IsToldToDie(node, ReportDoor.Drill));
        bed.Silent.Add(1);
        bed.Beats(12, 1, 2, 3, 4);
        bed.Seats.ShouldBe([0, 1, 2, 3, 4]);
    }

    // It may be back with the disk of another cluster, and was heard a moment ago with its own.
    [Fact]
    public void Follower_ToWhichNoLinkIsUp_HasNoSeat()
    {
        bed.Unlinked.UnionWith([3, 4]);
        bed.Beats(12, 1, 2, 3, 4);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Unlinked.Clear();
        bed.Beats(12, 1, 2, 3, 4);
        bed.Seats.ShouldBe([0, 1, 2, 3, 4]);
    }

    // The word was about a life that nobody could tell: of the present one there is only silence, which takes no seat.
    [Fact]
    public void Voter_ThatIsSilent_KeepsItsSeat_WhereTheOpenClaimIsOnAnotherLife()
    {
        var joined = new EntryPayload.Joined(new NodeId(2), MasterBed.LifeOf(2), RaftBed.Seat(2).Disk);
        bed.Master.Does(0, () => bed.Master.Raft.Propose(joined).ShouldBeTrue());
        bed.Beats(5, 1, 2);
        bed.IsToldToDie(2);
        bed.Silent.Add(2);
        bed.Beats(12, 1);
        KeeperBed.Fold(bed.Master.Committed).OpenFatal(new NodeId(2)).ShouldNotBeNull();
        bed.Seats.ShouldBe([0, 1, 2]);
    }

    // It answered a moment ago. If it comes back without its disk, the last of the two commits nothing any more.
    [Fact]
    public void DeadVoter_BesideOneWhoseAgentHasJustEnded_KeepsItsSeatUntilThatIsBack()
    {
        bed.Diskless.Add(2);
        bed.Beats(5, 1, 2);
        bed.IsToldToDie(2);
        bed.Silent.Add(2);
        bed.AgentsDown.Add(1);
        bed.Beats(12, 1);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.AgentsDown.Clear();
        bed.Beats(12, 1);
        bed.Seats.ShouldBe([0, 1]);
    }

    // Once the master stops, the one that is left could not elect itself, and the dead one may be back by then.
    [Fact]
    public void DeadVoter_BesideAMasterWhoseOwnDiskIsLost_KeepsItsSeat()
    {
        bed.Diskless.Add(2);
        var lost = new EntryPayload.DiskLost(new NodeId(0), RaftBed.Seat(0).Disk, RaftBed.Seat(0).Disk);
        bed.Master.Does(0, () => bed.Master.Raft.Propose(lost).ShouldBeTrue());
        bed.Beats(5, 1, 2);
        bed.IsToldToDie(2);
        bed.Silent.Add(2);
        bed.Beats(12, 1);
        bed.Seats.ShouldBe([0, 1, 2]);
    }

    // It has no vote, and nobody else can take its seat.
    [Fact]
    public void Master_WhoseOwnDiskIsLost_HandsOver()
    {
        bed.Beats(5, 1, 2);
        bed.Master.Raft.IsTransferring.ShouldBeFalse();
        bed.Master.Lost.Add(RaftBed.Seat(0));
        bed.Beats(1, 1, 2);
        bed.Master.Raft.IsTransferring.ShouldBeTrue();
    }

    // The other one needs its own vote alone, and would lead beside a majority of the three.
    [Fact]
    public void Master_OfTwoWhoseOwnDiskIsLost_SeatsNobody_AndHandsOverEvenToWhoIsToStop()
    {
        bed.Beats(10, 1, 2);
        bed.IsToStop(2);
        bed.Beats(3, 1, 2);
        bed.Master.Lost.Add(RaftBed.Seat(0));
        bed.Master.Told[1] = RaftBed.Word(1);
        bed.Beats(12, 1, 3, 4);
        bed.Seats.ShouldBe([0, 1]);

        bed.Master.Told.Clear();
        bed.Master.Stopping.Add(1);
        bed.Beats(1, 1, 3, 4);
        bed.Master.Raft.IsTransferring.ShouldBeTrue();
    }

    // It gives no vote to whom it hands over to, and with the dead one's missing too there would be no master at all.
    [Fact]
    public void Master_WhoseOwnDiskIsLost_BesideADeadVoter_LeadsOnUntilTheOthersCanElect()
    {
        bed.Beats(5, 1, 2);
        bed.Beats(5, 1);
        bed.Master.Lost.Add(RaftBed.Seat(0));
        bed.CountOf(12, () => bed.Master.Said<Message.TimeoutNow>().Length, 1).ShouldBe(0);
        bed.Master.Raft.WhyNoSuccessor(RaftBed.Seat(1))
            .ShouldNotBeNull()
            .ShouldContain("the master cannot vote because its disk was declared lost");
        bed.Beats(2, 1, 2);
        bed.Master.Raft.IsTransferring.ShouldBeTrue();
    }

    [Fact]
    public void DisklessVoter_IsRemoved_OnceItIsToldToDieAndSilent()
    {
        bed.Diskless.Add(2);
        bed.Beats(5, 1, 2);
        bed.IsToldToDie(2);
        bed.Beats(5, 1);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Silent.Add(2);
        bed.Beats(1, 1);
        bed.Seats.ShouldBe([0, 1]);
        bed.Master.Facts<Fact.GroupChanging>().ShouldHaveSingleItem().Change.Cause.ShouldBe(GroupCause.Died);
    }

    // Nothing that it has told of its log can be counted on (B4, B5).
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follower_WhoseDiskIsLostByTheLog_OrWentBack_HasNoSeat(bool isLost)
    {
        bed.Master.Unheard.Add(3);
        bed.Beats(5, 1, 2, 3);
        if (isLost)
        {
            var lost = new EntryPayload.DiskLost(new NodeId(3), RaftBed.Seat(3).Disk, default);
            bed.Master.Does(0, () => bed.Master.Raft.Propose(lost).ShouldBeTrue());
        }
        else
        {
            bed.Master.Wakes(100, isHeartbeat: true);
            bed.Master.Has(3, 2);
        }

        bed.Master.Unheard.Clear();
        bed.Beats(12, 1, 2, 3, 4, 5);
        bed.Seats.ShouldBe([0, 1, 2, 4, 5]);
    }

    // Whoever could take the seat answers heartbeats only, also to a master that has led before.
    [Fact]
    public void Voter_ThatIsToStop_KeepsItsSeat_WhileANewMasterCannotKnowItsSuccessors()
    {
        bed.Beats(10, 1, 2);
        bed.LeadsAnew();
        bed.IsToStop(2);
        bed.Beats(6, 1, 2);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Beats(1, 1, 2);
        bed.Seats.ShouldBe([0, 1]);
    }

    [Fact]
    public void Voter_ThatIsToStop_WaitsForNobodyWhoMayNotSit()
    {
        bed.Beats(10, 1, 2, 3);
        var lost = new EntryPayload.DiskLost(new NodeId(3), RaftBed.Seat(3).Disk, default);
        bed.Master.Does(0, () => bed.Master.Raft.Propose(lost).ShouldBeTrue());
        bed.IsToStop(2);
        bed.Beats(12, 1, 2, 3);
        bed.Seats.ShouldBe([0, 1]);
    }

    // The others cannot do without it, as one of them is dead and nobody has said so; with the follower in its place they can.
    [Fact]
    public void Voter_ThatIsToStop_BesideADeadOne_GoesWhenAFollowerSitsInItsPlace()
    {
        bed.Beats(10, 1, 2, 3);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Beats(10, 1, 3);
        bed.IsToStop(1);
        bed.Beats(12, 1, 3);
        bed.Seats.ShouldBe([0, 2, 3]);
        bed.Beats(12, 2, 3);
        bed.Seats.ShouldBe([0, 2, 3], "and nobody else has a seat for it");
    }

    // People look at whoever is master.
    [Fact]
    public void Change_ThatDoesNotCome_IsToldOnceByEachMaster()
    {
        bed.Beats(5, 1, 2);
        bed.IsToldToDie(2);
        bed.CountOf(50, Told).ShouldBe(1);
        bed.LeadsAnew();
        bed.CountOf(50, Told).ShouldBe(1);

        int Told() => bed.Master.Facts<Fact.GroupChangeWaits>().Length;
    }

    // It takes no entries while it hands over, and a word may come.
    [Fact]
    public void Master_ThatIsToStop_AndWhomNobodyRelieves_HandsOverAgainAfterFiveSeconds()
    {
        bed.Beats(5, 1, 2);
        bed.IsToStop(0);
        bed.CountOf(50, Handovers).ShouldBe(1);
        bed.CountOf(1, Handovers).ShouldBe(1);

        int Handovers() => bed.Master.Said<Message.TimeoutNow>().Length;
    }

    [Fact]
    public void Master_WhoseHandoversTakeOverFiveSeconds_TakesEntriesBetweenThem()
    {
        var slow = new KeeperBed(
            new() { ElectionTimeoutMin = TimeSpan.FromSeconds(6), ElectionTimeoutMax = TimeSpan.FromSeconds(8) }
        );
        slow.Beats(5, 1, 2);
        slow.IsToStop(0);
        slow.CountOf(100, () => slow.Master.Raft.IsTransferring ? 0 : 1).ShouldBe(40);
    }

    [Fact]
    public void Voter_WhoseStopIsTakenBackByWhatIsAppended_KeepsItsSeat()
    {
        bed.Beats(10, 1, 2);
        bed.IsToStop(2);
        bed.Master.Has(1, bed.Master.Last.Value);
        bed.IsToStop(2, isOff: true);
        bed.BeatsWithoutCommit(1, 1, 2);
        bed.Seats.ShouldBe([0, 1, 2]);
    }

    // Of two, only the removal could commit it.
    [Fact]
    public void Voter_WhoseStopIsTakenBackWhenItHasStopped_LosesItsSeat()
    {
        bed.Beats(10, 1, 2);
        bed.IsToStop(2);
        bed.Beats(3, 1, 2);
        bed.IsToStop(1);
        bed.Master.Has(1, bed.Master.Last.Value);
        bed.IsToStop(1, isOff: true);
        bed.Silent.Add(1);
        bed.Master.Unheard.Add(1);
        bed.Beats(6);
        bed.Seats.ShouldBe([0]);
    }

    [Fact]
    public void Stop_IsNotDone_WhileItsRemovalIsUndoneByWhatIsAppended()
    {
        bed.Beats(10, 1, 2);
        var stop = bed.IsToStop(2);
        bed.Beats(1, 1, 2);
        var removal = bed.Master.Last.Value;
        bed.Seats.ShouldBe([0, 1]);
        bed.BeatsWithoutCommit(6, 1, 2);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Master.Has(1, removal);
        bed.Master.Raft.CommittedVoters.Count.ShouldBe(2);
        bed.Keeper.IsTrue(stop).ShouldBeFalse();
    }

    [Fact]
    public void Stop_IsNotDone_WhileItIsTakenBackByWhatIsAppended()
    {
        bed.Beats(10, 1, 2);
        var stop = bed.IsToStop(2);
        bed.Beats(3, 1, 2);
        bed.Keeper.IsTrue(stop).ShouldBeTrue();
        bed.IsToStop(2, isOff: true);
        bed.Keeper.IsTrue(stop).ShouldBeFalse();
    }

    [Fact]
    public void Voter_WithoutAWordOnIt_KeepsItsSeat()
    {
        bed.Silent.Add(2);
        bed.Beats(30, 1);
        bed.Seats.ShouldBe([0, 1, 2]);
    }

    // Its own word counts, and only while it answers with the disk that it names.
    [Fact]
    public void Voter_ThatTellsOfAnotherDisk_HasLostTheOneOfItsSeat()
    {
        var other = new DiskId(999);
        bed.Beats(5, 1, 2);
        bed.Master.Does(0, () => bed.Keeper.OnPresence(new NodeId(2), other));
        bed.Beats(3, 1, 2);
        IsLost().ShouldBeFalse();
        for (var beat = 0; beat < 3; beat++)
        {
            bed.Master.Wakes(100, isHeartbeat: true);
            bed.Master.Has(2, 0, disk: other);
            bed.Master.Does(0, bed.Keeper.Wake);
        }

        IsLost().ShouldBeTrue();

        bool IsLost() =>
            KeeperBed.Fold([.. bed.Master.Committed, .. bed.Master.Raft.Uncommitted]).Group.IsLost(RaftBed.Seat(2));
    }

    // With one more of them a majority would be further away (G6).
    [Fact]
    public void Follower_HasNoSeat_WhileTheVotersThatAnswerAreNoMajority()
    {
        bed.Master.Unheard.UnionWith([3, 4, 5, 6]);
        bed.Beats(5, 1, 2);
        bed.Beats(4, 3, 4, 5, 6);
        bed.Master.Unheard.Clear();
        bed.Beats(2, 3, 4, 5, 6);
        bed.Seats.ShouldBe([0, 1, 2]);
        bed.Beats(2, 1, 2, 3, 4, 5, 6);
        bed.Seats.Length.ShouldBeGreaterThan(3);
    }

    // Said so long ago, it says nothing of the disk that answers now.
    [Fact]
    public void Word_OfAnotherDisk_CountsForFourSeconds()
    {
        var other = new DiskId(999);
        bed.Beats(5, 1, 2);
        bed.Master.Does(0, () => bed.Keeper.OnPresence(new NodeId(2), other));
        bed.Beats(39, 1, 2);
        for (var beat = 0; beat < 3; beat++)
        {
            bed.Master.Wakes(100, isHeartbeat: true);
            bed.Master.Has(2, 0, disk: other);
            bed.Master.Has(1, bed.Master.Last.Value);
            bed.Master.Does(0, bed.Keeper.Wake);
        }

        KeeperBed
            .Fold([.. bed.Master.Committed, .. bed.Master.Raft.Uncommitted])
            .Group.IsLost(RaftBed.Seat(2))
            .ShouldBeFalse();
    }
}
