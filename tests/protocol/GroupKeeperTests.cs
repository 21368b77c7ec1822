using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whom a master gives a seat, and from whom it takes one, beat by beat (G3 to G6, B4).</summary>
public class GroupKeeperTests
{
    private readonly RaftBed bed;
    private readonly GroupKeeper keeper;
    private readonly HashSet<int> silent = [];
    private readonly HashSet<int> unlinked = [];
    private readonly HashSet<int> agentsDown = [];

    public GroupKeeperTests()
        : this(new ProtocolOptions()) { }

    private GroupKeeperTests(ProtocolOptions options)
    {
        bed = new RaftBed(voters: 3, nodes: 7, options: options);
        var map = new MapInForce(new NodeId(0), new MiniCluster(7, 1, dies: 1).Topology);
        keeper = new GroupKeeper(new NodeId(0), map, bed.Options, bed.Outlet, bed.Raft)
        {
            Book = () => Fold(bed.Committed),
            Appended = () => Fold([.. bed.Committed, .. bed.Raft.Uncommitted]),
            IsHeard = node => !bed.Unheard.Contains(node.Value),
            IsLinked = node => !unlinked.Contains(node.Value),
            IsAgentDown = node => agentsDown.Contains(node.Value),
            ToldLife = static _ => null,
            IsSilentHere = node => silent.Contains(node.Value),
            IsSilentAt = (_, node) => silent.Contains(node.Value),
        };
        bed.IsElected();
    }

    private int[] Seats => [.. bed.Raft.Voters.Select(voter => voter.Node.Value).Order()];

    private static IncidentBook Fold(IEnumerable<Entry> entries) =>
        entries.Aggregate(IncidentBook.Empty, (book, entry) => book.Apply(entry, default));

    /// <summary>These answer the master's beats, and have all that it has.</summary>
    private void Beats(int times, params int[] answering) => Beats(times, answering, () => bed.Last);

    /// <summary>These answer, and have only what is committed.</summary>
    private void BeatsWithoutCommit(int times, params int[] answering) =>
        Beats(times, answering, () => bed.Raft.CommitIndex);

    private void Beats(int times, int[] answering, Func<LogIndex> upTo)
    {
        for (var beat = 0; beat < times; beat++)
        {
            bed.Wakes(100, isHeartbeat: true);
            Array.ForEach(answering, node => bed.Has(node, upTo().Value));
            bed.Does(0, keeper.Wake);
        }
    }

    private void IsToldToDie(int node, ReportDoor door = ReportDoor.Device)
    {
        var words = RaftBed.Word(node).Words;
        words = words with { Id = words.Id with { Door = door } };
        var opened = new EntryPayload.Opened(new NodeId(node), default, 0, words.Kind, words, 0, null, []);
        bed.Does(0, () => bed.Raft.Propose(opened).ShouldBeTrue());
    }

    [Theory]
    [InlineData(new[] { 1, 2, 3, 4 }, 5)]
    [InlineData(new[] { 1, 2, 3 }, 3)]
    [InlineData(new[] { 1, 2 }, 3)]
    [InlineData(new[] { 1, 3, 4 }, 3)]
    [InlineData(new[] { 1, 3, 4, 5 }, 5)]
    public void Seats_AreFive_ElseTheLargestOddNumberOfLiveNodes(int[] answering, int seats)
    {
        Beats(12, answering);
        Seats.Length.ShouldBe(seats);
    }

    [Fact]
    public void Follower_WhoseRemovalFromTheMapIsAppended_GetsNoSeat()
    {
        Beats(12, 1, 2);
        var without = new EntryPayload.MapChanged(
            1,
            [],
            "",
            [new FormerNode(new NodeId(3), "n03")],
            new("anna", "", 0)
        );
        bed.Does(0, () => bed.Raft.Propose(without).ShouldBeTrue());
        BeatsWithoutCommit(4, 1, 2, 3, 4, 5);
        Seats.ShouldBe([0, 1, 2, 4]);
    }

    [Fact]
    public void Follower_ThatIsNotHeard_OrIsToldToDie_HasNoSeat()
    {
        bed.Unheard.Add(3);
        Beats(12, 1, 2, 3, 4);
        Seats.ShouldBe([0, 1, 2]);
        bed.Unheard.Clear();
        IsToldToDie(3);
        Beats(12, 1, 2, 3, 4);
        Seats.ShouldBe([0, 1, 2]);
    }

    [Fact]
    public void Drill_TakesNoSeat_AndKeepsNobodyFromOne()
    {
        Array.ForEach([1, 3], node => IsToldToDie(node, ReportDoor.Drill));
        silent.Add(1);
        Beats(12, 1, 2, 3, 4);
        Seats.ShouldBe([0, 1, 2, 3, 4]);
    }

    // It may be back with the disk of another cluster, and was heard a moment ago with its own.
    [Fact]
    public void Follower_ToWhichNoLinkIsUp_HasNoSeat()
    {
        unlinked.UnionWith([3, 4]);
        Beats(12, 1, 2, 3, 4);
        Seats.ShouldBe([0, 1, 2]);
        unlinked.Clear();
        Beats(12, 1, 2, 3, 4);
        Seats.ShouldBe([0, 1, 2, 3, 4]);
    }

    // The word was about a life that nobody could tell: of the present one there is only silence, which takes no seat.
    [Fact]
    public void Voter_ThatIsSilent_KeepsItsSeat_WhereTheOpenClaimIsOnAnotherLife()
    {
        var joined = new EntryPayload.Joined(new NodeId(2), MasterBed.LifeOf(2), RaftBed.Seat(2).Disk);
        bed.Does(0, () => bed.Raft.Propose(joined).ShouldBeTrue());
        Beats(5, 1, 2);
        IsToldToDie(2);
        silent.Add(2);
        Beats(12, 1);
        Fold(bed.Committed).OpenFatal(new NodeId(2)).ShouldNotBeNull();
        Seats.ShouldBe([0, 1, 2]);
    }

    // It answered a moment ago. If it comes back without its disk, the last of the two commits nothing any more.
    [Fact]
    public void DeadVoter_BesideOneWhoseAgentHasJustEnded_KeepsItsSeatUntilThatIsBack()
    {
        Beats(5, 1, 2);
        IsToldToDie(2);
        silent.Add(2);
        agentsDown.Add(1);
        Beats(12, 1);
        Seats.ShouldBe([0, 1, 2]);
        agentsDown.Clear();
        Beats(12, 1);
        Seats.ShouldBe([0, 1]);
    }

    // Once the master stops, the one that is left could not elect itself, and the dead one may be back by then.
    [Fact]
    public void DeadVoter_BesideAMasterWhoseOwnDiskIsLost_KeepsItsSeat()
    {
        var lost = new EntryPayload.DiskLost(new NodeId(0), RaftBed.Seat(0).Disk, RaftBed.Seat(0).Disk);
        bed.Does(0, () => bed.Raft.Propose(lost).ShouldBeTrue());
        Beats(5, 1, 2);
        IsToldToDie(2);
        silent.Add(2);
        Beats(12, 1);
        Seats.ShouldBe([0, 1, 2]);
    }

    // It has no vote, and nobody else can take its seat.
    [Fact]
    public void Master_WhoseOwnDiskIsLost_HandsOver()
    {
        Beats(5, 1, 2);
        bed.Raft.IsTransferring.ShouldBeFalse();
        bed.Lost.Add(RaftBed.Seat(0));
        Beats(1, 1, 2);
        bed.Raft.IsTransferring.ShouldBeTrue();
    }

    // The other one needs its own vote alone, and would lead beside a majority of the three.
    [Fact]
    public void Master_OfTwoWhoseOwnDiskIsLost_SeatsNobody_AndHandsOverEvenToWhoIsToStop()
    {
        Beats(10, 1, 2);
        IsToStop(2);
        Beats(3, 1, 2);
        bed.Lost.Add(RaftBed.Seat(0));
        bed.Told[1] = RaftBed.Word(1);
        Beats(12, 1, 3, 4);
        Seats.ShouldBe([0, 1]);

        bed.Told.Clear();
        bed.Stopping.Add(1);
        Beats(1, 1, 3, 4);
        bed.Raft.IsTransferring.ShouldBeTrue();
    }

    // It gives no vote to whom it hands over to, and with the dead one's missing too there would be no master at all.
    [Fact]
    public void Master_WhoseOwnDiskIsLost_BesideADeadVoter_LeadsOnUntilTheOthersCanElect()
    {
        Beats(5, 1, 2);
        Beats(5, 1);
        bed.Lost.Add(RaftBed.Seat(0));
        CountOf(12, () => bed.Said<Message.TimeoutNow>().Length, 1).ShouldBe(0);
        bed.Raft.WhyNoSuccessor(RaftBed.Seat(1)).ShouldNotBeNull().ShouldContain("the master's own disk is lost");
        Beats(2, 1, 2);
        bed.Raft.IsTransferring.ShouldBeTrue();
    }

    [Fact]
    public void Voter_IsRemoved_OnceItIsToldToDieAndSilent()
    {
        Beats(5, 1, 2);
        IsToldToDie(2);
        Beats(5, 1);
        Seats.ShouldBe([0, 1, 2]);
        silent.Add(2);
        Beats(1, 1);
        Seats.ShouldBe([0, 1]);
        bed.Facts<Fact.GroupChanging>().ShouldHaveSingleItem().Change.Cause.ShouldBe(GroupCause.Died);
    }

    // Nothing that it has told of its log can be counted on (B4, B5).
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follower_WhoseDiskIsLostByTheLog_OrWentBack_HasNoSeat(bool isLost)
    {
        bed.Unheard.Add(3);
        Beats(5, 1, 2, 3);
        if (isLost)
        {
            var lost = new EntryPayload.DiskLost(new NodeId(3), RaftBed.Seat(3).Disk, default);
            bed.Does(0, () => bed.Raft.Propose(lost).ShouldBeTrue());
        }
        else
        {
            bed.Wakes(100, isHeartbeat: true);
            bed.Has(3, 2);
        }

        bed.Unheard.Clear();
        Beats(12, 1, 2, 3, 4, 5);
        Seats.ShouldBe([0, 1, 2, 4, 5]);
    }

    // Whoever could take the seat answers heartbeats only, also to a master that has led before.
    [Fact]
    public void Voter_ThatIsToStop_KeepsItsSeat_WhileANewMasterCannotKnowItsSuccessors()
    {
        Beats(10, 1, 2);
        LeadsAnew();
        IsToStop(2);
        Beats(6, 1, 2);
        Seats.ShouldBe([0, 1, 2]);
        Beats(1, 1, 2);
        Seats.ShouldBe([0, 1]);
    }

    [Fact]
    public void Voter_ThatIsToStop_WaitsForNobodyWhoMayNotSit()
    {
        Beats(10, 1, 2, 3);
        var lost = new EntryPayload.DiskLost(new NodeId(3), RaftBed.Seat(3).Disk, default);
        bed.Does(0, () => bed.Raft.Propose(lost).ShouldBeTrue());
        IsToStop(2);
        Beats(12, 1, 2, 3);
        Seats.ShouldBe([0, 1]);
    }

    // The others cannot do without it, as one of them is dead and nobody has said so; with the follower in its place they can.
    [Fact]
    public void Voter_ThatIsToStop_BesideADeadOne_GoesWhenAFollowerSitsInItsPlace()
    {
        Beats(10, 1, 2, 3);
        Seats.ShouldBe([0, 1, 2]);
        Beats(10, 1, 3);
        IsToStop(1);
        Beats(12, 1, 3);
        Seats.ShouldBe([0, 2, 3]);
        Beats(12, 2, 3);
        Seats.ShouldBe([0, 2, 3], "and nobody else has a seat for it");
    }

    // People look at whoever is master.
    [Fact]
    public void Change_ThatDoesNotCome_IsToldOnceByEachMaster()
    {
        Beats(5, 1, 2);
        IsToldToDie(2);
        CountOf(50, Told).ShouldBe(1);
        LeadsAnew();
        CountOf(50, Told).ShouldBe(1);

        int Told() => bed.Facts<Fact.GroupChangeWaits>().Length;
    }

    // It takes no entries while it hands over, and a word may come.
    [Fact]
    public void Master_ThatIsToStop_AndWhomNobodyRelieves_HandsOverAgainAfterFiveSeconds()
    {
        Beats(5, 1, 2);
        IsToStop(0);
        CountOf(50, Handovers).ShouldBe(1);
        CountOf(1, Handovers).ShouldBe(1);

        int Handovers() => bed.Said<Message.TimeoutNow>().Length;
    }

    [Fact]
    public void Master_WhoseHandoversTakeOverFiveSeconds_TakesEntriesBetweenThem()
    {
        var slow = new GroupKeeperTests(
            new() { ElectionTimeoutMin = TimeSpan.FromSeconds(6), ElectionTimeoutMax = TimeSpan.FromSeconds(8) }
        );
        slow.Beats(5, 1, 2);
        slow.IsToStop(0);
        slow.CountOf(100, () => slow.bed.Raft.IsTransferring ? 0 : 1).ShouldBe(40);
    }

    /// <summary>What was seen behind so many beats.</summary>
    private int CountOf(int beats, Func<int> seen, params int[] answering) =>
        Enumerable
            .Range(0, beats)
            .Sum(_ =>
            {
                Beats(1, answering.Length > 0 ? answering : [1, 2]);
                return seen();
            });

    /// <summary>Another has been master for a moment.</summary>
    private void LeadsAnew()
    {
        bed.Leads(1, (int)bed.Raft.Term.Value + 1, committed: 0);
        bed.Does(0, keeper.Wake);
        bed.IsElected();
        bed.Has(1, bed.Last.Value);
    }

    private EntryPayload.StopPlanned IsToStop(int node, bool isOff = false)
    {
        var stop = new EntryPayload.StopPlanned(new NodeId(node), default, isOff, new Warrant("anna", "", 0));
        bed.Does(0, () => bed.Raft.Propose(stop).ShouldBeTrue());
        return stop;
    }

    [Fact]
    public void Voter_WhoseStopIsTakenBackByWhatIsAppended_KeepsItsSeat()
    {
        Beats(10, 1, 2);
        IsToStop(2);
        bed.Has(1, bed.Last.Value);
        IsToStop(2, isOff: true);
        BeatsWithoutCommit(1, 1, 2);
        Seats.ShouldBe([0, 1, 2]);
    }

    // Of two, only the removal could commit it.
    [Fact]
    public void Voter_WhoseStopIsTakenBackWhenItHasStopped_LosesItsSeat()
    {
        Beats(10, 1, 2);
        IsToStop(2);
        Beats(3, 1, 2);
        IsToStop(1);
        bed.Has(1, bed.Last.Value);
        IsToStop(1, isOff: true);
        silent.Add(1);
        bed.Unheard.Add(1);
        Beats(6);
        Seats.ShouldBe([0]);
    }

    [Fact]
    public void Stop_IsNotDone_WhileItsRemovalIsUndoneByWhatIsAppended()
    {
        Beats(10, 1, 2);
        var stop = IsToStop(2);
        Beats(1, 1, 2);
        var removal = bed.Last.Value;
        Seats.ShouldBe([0, 1]);
        BeatsWithoutCommit(6, 1, 2);
        Seats.ShouldBe([0, 1, 2]);
        bed.Has(1, removal);
        bed.Raft.CommittedVoters.Count.ShouldBe(2);
        keeper.IsTrue(stop).ShouldBeFalse();
    }

    [Fact]
    public void Stop_IsNotDone_WhileItIsTakenBackByWhatIsAppended()
    {
        Beats(10, 1, 2);
        var stop = IsToStop(2);
        Beats(3, 1, 2);
        keeper.IsTrue(stop).ShouldBeTrue();
        IsToStop(2, isOff: true);
        keeper.IsTrue(stop).ShouldBeFalse();
    }

    [Fact]
    public void Voter_WithoutAWordOnIt_KeepsItsSeat()
    {
        silent.Add(2);
        Beats(30, 1);
        Seats.ShouldBe([0, 1, 2]);
    }

    // Its own word counts, and only while it answers with the disk that it names.
    [Fact]
    public void Voter_ThatTellsOfAnotherDisk_HasLostTheOneOfItsSeat()
    {
        var other = new DiskId(999);
        Beats(5, 1, 2);
        bed.Does(0, () => keeper.OnPresence(new NodeId(2), other));
        Beats(3, 1, 2);
        IsLost().ShouldBeFalse();
        for (var beat = 0; beat < 3; beat++)
        {
            bed.Wakes(100, isHeartbeat: true);
            bed.Has(2, 0, disk: other);
            bed.Does(0, keeper.Wake);
        }

        IsLost().ShouldBeTrue();

        bool IsLost() => Fold([.. bed.Committed, .. bed.Raft.Uncommitted]).Group.IsLost(RaftBed.Seat(2));
    }

    // With one more of them a majority would be further away (G6).
    [Fact]
    public void Follower_HasNoSeat_WhileTheVotersThatAnswerAreNoMajority()
    {
        bed.Unheard.UnionWith([3, 4, 5, 6]);
        Beats(5, 1, 2);
        Beats(4, 3, 4, 5, 6);
        bed.Unheard.Clear();
        Beats(2, 3, 4, 5, 6);
        Seats.ShouldBe([0, 1, 2]);
        Beats(2, 1, 2, 3, 4, 5, 6);
        Seats.Length.ShouldBeGreaterThan(3);
    }

    // Said so long ago, it says nothing of the disk that answers now.
    [Fact]
    public void Word_OfAnotherDisk_CountsForFourSeconds()
    {
        var other = new DiskId(999);
        Beats(5, 1, 2);
        bed.Does(0, () => keeper.OnPresence(new NodeId(2), other));
        Beats(39, 1, 2);
        for (var beat = 0; beat < 3; beat++)
        {
            bed.Wakes(100, isHeartbeat: true);
            bed.Has(2, 0, disk: other);
            bed.Has(1, bed.Last.Value);
            bed.Does(0, keeper.Wake);
        }

        Fold([.. bed.Committed, .. bed.Raft.Uncommitted]).Group.IsLost(RaftBed.Seat(2)).ShouldBeFalse();
    }
}
