using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When a change of the group may be appended, when it leaves, and to whom, from both sides of each edge (G1, G2).</summary>
public class GroupEdgeTests
{
    private static RaftBed Leads(int voters = 3)
    {
        var bed = new RaftBed(voters);
        bed.IsElected();
        for (var node = 1; node < voters; node++)
        {
            bed.Has(node, 6);
        }

        return bed;
    }

    private static bool Seats(RaftBed bed, int node, GroupCause cause = GroupCause.Seated) =>
        Changes(bed, [.. bed.Raft.Voters, RaftBed.Seat(node)], node, cause);

    private static bool Removes(RaftBed bed, int node, GroupCause cause = GroupCause.Died) =>
        Changes(bed, [.. bed.Raft.Voters.Where(voter => voter.Node.Value != node)], node, cause);

    private static bool Changes(RaftBed bed, EquatableArray<Voter> voters, int node, GroupCause cause)
    {
        var isDone = false;
        bed.Does(0, () => isDone = bed.Raft.ChangeGroup(voters, RaftBed.Seat(node), cause));
        return isDone;
    }

    private static string Sent(RaftBed bed, int to) =>
        string.Join(
            ' ',
            bed.Said<Message.AppendEntries>(to).SelectMany(append => append.Entries).Select(entry => entry.Index)
        );

    [Fact]
    public void Change_IsAppendedByAReadyLeaderOnly_AndOneAtATime()
    {
        var bed = new RaftBed();
        Seats(bed, 3).ShouldBeFalse("it follows");
        bed.IsElected();
        Seats(bed, 3).ShouldBeFalse("what came before it is not committed");
        bed.Has(1, 6);
        Seats(bed, 3).ShouldBeTrue();
        bed.Raft.Voters.Count.ShouldBe(4);
        bed.Raft.CommittedVoters.Count.ShouldBe(3);
        bed.Raft.OpenChange!.Changed.ShouldBe(RaftBed.Seat(3));
        Seats(bed, 4).ShouldBeFalse("one is on its way");
        bed.Has(1, 7);
        bed.Raft.OpenChange.ShouldNotBeNull("two of four");
        bed.Has(3, 7);
        bed.Raft.OpenChange.ShouldBeNull();
        bed.Raft.CommittedVoters.Count.ShouldBe(4);
        Seats(bed, 4).ShouldBeTrue();
    }

    // Nobody has been told of it before it is on the own disk, so its time begins there.
    [Fact]
    public void Change_IsOverdueAfterTheLeastTimeoutSinceItLeft_AndThenItMayBeUndone_Once()
    {
        var bed = Leads();
        bed.IsStalled = true;
        Seats(bed, 3);
        bed.Wakes(2_000);
        bed.Raft.IsChangeOverdue.ShouldBeFalse();
        bed = Leads();
        Seats(bed, 3);
        bed.Passes(499.999);
        bed.Raft.IsChangeOverdue.ShouldBeFalse();
        Removes(bed, 3, GroupCause.Undone).ShouldBeFalse();
        bed.Passes(0.001);
        bed.Raft.IsChangeOverdue.ShouldBeTrue();
        Removes(bed, 3).ShouldBeFalse();
        Removes(bed, 3, GroupCause.Undone).ShouldBeTrue();
        bed.Passes(5_000);
        bed.Raft.IsChangeOverdue.ShouldBeFalse("an undo is never undone");
    }

    // Three of four are a majority of five, too, and two of any three of them are left: whoever could commit the undo could commit the change.
    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void Change_IsUndoneInAnOddGroupOnly(int voters, bool isUndone)
    {
        var bed = Leads(voters);
        Seats(bed, 4).ShouldBeTrue();
        bed.Passes(5_000);
        bed.Raft.IsChangeOverdue.ShouldBe(isUndone);
        Removes(bed, 4, GroupCause.Undone).ShouldBe(isUndone);

        bed = Leads(voters);
        Removes(bed, 1).ShouldBeTrue();
        bed.Passes(5_000);
        bed.Raft.IsChangeOverdue.ShouldBe(isUndone);
    }

    // Words come and are written all the time: none of them gives an old change more time, and no change takes over that of another.
    [Fact]
    public void TimeOfAChange_BeginsWithItsOwnWrite()
    {
        var bed = Leads();
        Seats(bed, 3);
        bed.Does(400, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        bed.Passes(100);
        bed.Raft.IsChangeOverdue.ShouldBeTrue();
        bed.Has(1, 8);
        bed.Has(2, 8);
        bed.Raft.OpenChange.ShouldBeNull();
        Removes(bed, 3).ShouldBeTrue();
        bed.Has(1, 9);
        bed.Raft.OpenChange.ShouldBeNull();
        bed.IsStalled = true;
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        Seats(bed, 4).ShouldBeTrue();
        bed.WritesOne();
        bed.Passes(600);
        bed.Raft.IsChangeOverdue.ShouldBeFalse("it is not on the disk");
        bed.WritesOne();
        bed.Passes(500);
        bed.Raft.IsChangeOverdue.ShouldBeTrue();
    }

    [Fact]
    public void Change_LeavesWhenItIsOnTheOwnDisk_AndWhatComesBehindItWithIt()
    {
        var bed = Leads();
        bed.IsStalled = true;
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        Sent(bed, 1).ShouldBe("7");
        Seats(bed, 3);
        Sent(bed, 1).ShouldBe("");
        Sent(bed, 3).ShouldBe("6 7", "it has a seat by now");
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        Sent(bed, 1).ShouldBe("");
        bed.Writes();
        Sent(bed, 1).ShouldBe("8 9");
        Sent(bed, 3).ShouldBe("8 9");
    }

    // He would hold the longest log and not stand, and the others would need his vote.
    [Fact]
    public void Removal_IsSentToWhomItRemoves_WhenItIsCommitted()
    {
        var bed = Leads(voters: 5);
        Removes(bed, 4).ShouldBeTrue();
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        Sent(bed, 1).ShouldBe("8");
        Sent(bed, 4).ShouldBe("");
        bed.Wakes(100, isHeartbeat: true);
        Sent(bed, 4).ShouldBe("");
        bed.Has(1, 8);
        bed.Raft.OpenChange.ShouldNotBeNull("two of four");
        bed.Has(2, 8);
        bed.Raft.OpenChange.ShouldBeNull();
        bed.Has(4, 6);
        bed.Wakes(100, isHeartbeat: true);
        Sent(bed, 4).ShouldBe("7 8");
    }

    [Fact]
    public void Removal_ThatIsUndone_IsSentToWhomItRemovesTogetherWithTheUndo()
    {
        var bed = Leads(voters: 5);
        Removes(bed, 4).ShouldBeTrue();
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        bed.Passes(500);
        Changes(bed, bed.Raft.CommittedVoters, 4, GroupCause.Undone).ShouldBeTrue();
        bed.Has(4, 6);
        bed.Wakes(100, isHeartbeat: true);
        bed.Has(4, 6);
        bed.Raft.Voters.Count.ShouldBe(5);
        bed.Has(4, 9);
        bed.Has(1, 9);
        bed.Raft.CommitIndex.ShouldBe(new LogIndex(9), "three of five, and he is one of them");
    }

    [Fact]
    public void DiskThatLags_IsNotPrompt()
    {
        var bed = Leads();
        bed.Raft.IsDiskPrompt.ShouldBeTrue();
        bed.IsDiskFull = true;
        bed.Raft.IsDiskPrompt.ShouldBeFalse();
        bed.IsDiskFull = false;
        bed.IsStalled = true;
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        bed.Raft.IsDiskPrompt.ShouldBeTrue();
        bed.Passes(99.999);
        bed.Raft.IsDiskPrompt.ShouldBeTrue();
        bed.Passes(0.002);
        bed.Raft.IsDiskPrompt.ShouldBeFalse();
        bed.Writes();
        bed.Raft.IsDiskPrompt.ShouldBeTrue();
    }

    [Fact]
    public void NodeThatNobodyIsLinkedToAnyMore_IsFollowedOnlyWhileItHasASeat()
    {
        var bed = Leads();
        bed.Does(0, () => bed.Raft.Follow([new NodeId(1)]));
        bed.Wakes(100, isHeartbeat: true);
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 2]);
        bed.Raft.AnsweringDisk(new NodeId(3)).ShouldBeNull();
        bed.Raft.AnsweringDisk(new NodeId(2)).ShouldNotBeNull();
        bed.Does(0, () => bed.Raft.Follow([new NodeId(1), new NodeId(3)]));
        bed.Wakes(0, isHeartbeat: true);
        bed.Has(3, 6);
        bed.Does(0, () => bed.Raft.Follow([new NodeId(1), new NodeId(3)]));
        bed.Raft.AnsweringDisk(new NodeId(3)).ShouldNotBeNull("nothing has changed for it");
        bed.Wakes(100, isHeartbeat: true);
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 2, 3]);
    }

    // B5: no order of arrival explains that it has less than it had when it was asked.
    [Theory]
    [InlineData(6, true, false)]
    [InlineData(5, true, true)]
    [InlineData(5, false, true)]
    [InlineData(7, false, false)]
    public void Disk_ThatHasLessThanItAcknowledged_HasGoneBack(int has, bool isAccepted, bool hasGoneBack)
    {
        var bed = Leads();
        bed.Wakes(100);
        bed.Has(1, has, isAccepted: isAccepted);
        bed.Raft.HasGoneBack(new NodeId(1)).ShouldBe(hasGoneBack);
        bed.Raft.HasFsynced(new NodeId(1), new LogIndex(6)).ShouldBe(!hasGoneBack);
        bed.Raft.IsLive(bed.Voters[1]).ShouldBe(!hasGoneBack);
        bed.Facts<Fact.DiskWentBack>().Length.ShouldBe(hasGoneBack ? 1 : 0);
        bed.Wakes(100);
        bed.Has(1, 4, isAccepted: false);
        bed.Facts<Fact.DiskWentBack>().Length.ShouldBe(hasGoneBack ? 0 : 1, "it is told once");
    }

    // It has started anew with less than it had, and was asked for what comes after that: only the next request shows it.
    [Fact]
    public void NodeThatRefusesWhatFollowsItsLog_HasNotCaughtUp()
    {
        var bed = Leads();
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        bed.Wakes(100);
        bed.Raft.HasFsynced(new NodeId(1), new LogIndex(6)).ShouldBeTrue();
        bed.Has(1, 0, isAccepted: false);
        bed.Facts<Fact.DiskWentBack>().ShouldBeEmpty();
        bed.Raft.HasFsynced(new NodeId(1), new LogIndex(6)).ShouldBeFalse();
        bed.Has(1, 0, isAccepted: false);
        bed.Facts<Fact.DiskWentBack>().ShouldNotBeEmpty();
    }

    // It would be given a seat that nobody can sit in.
    [Fact]
    public void NodeThatComesWithAnotherDisk_IsNotTakenForTheOldOne()
    {
        var bed = Leads();
        bed.Wakes(100, isHeartbeat: true);
        bed.Has(3, 6);
        bed.Does(0, () => bed.Raft.NoteDisk(new NodeId(3), RaftBed.Seat(3).Disk));
        bed.Raft.AnsweringDisk(new NodeId(3)).ShouldBe(RaftBed.Seat(3).Disk);
        bed.Does(0, () => bed.Raft.NoteDisk(new NodeId(3), new DiskId(7)));
        bed.Raft.AnsweringDisk(new NodeId(3)).ShouldBeNull();
        bed.Raft.HasFsynced(new NodeId(3), new LogIndex(6)).ShouldBeFalse();
    }

    // Seed 734000000018244: a machine lost power and what its disk had said was written, and had a seat before anybody asked it.
    [Fact]
    public void NodeThatStartsAnew_HasWhatItsFormerProcessHad_OnceItHasAnswered()
    {
        var bed = Leads();
        bed.Wakes(100, isHeartbeat: true);
        bed.Has(3, 6);
        bed.Does(0, () => bed.Raft.NoteStartedAnew(new NodeId(3)));
        bed.Raft.AnsweringDisk(new NodeId(3)).ShouldBeNull();
        bed.Wakes(100, isHeartbeat: true);
        bed.Has(3, 6);
        bed.Raft.AnsweringDisk(new NodeId(3)).ShouldBe(RaftBed.Seat(3).Disk);
    }
}
