using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When a change of the group may be appended, when it leaves, and to whom, from both sides of each edge (G1, G2).</summary>
public class GroupEdgeTests
{
    private static RaftFixture Leads(int voters = 3)
    {
        var fixture = new RaftFixture(voters);
        fixture.IsElected();
        for (var node = 1; node < voters; node++)
        {
            fixture.Has(node, 6);
        }

        return fixture;
    }

    private static bool Voters(RaftFixture fixture, int node, GroupCause cause = GroupCause.Seated) =>
        Changes(fixture, [.. fixture.Raft.Voters, RaftFixture.Voter(node)], node, cause);

    private static bool Removes(RaftFixture fixture, int node, GroupCause cause = GroupCause.Died) =>
        Changes(fixture, [.. fixture.Raft.Voters.Where(voter => voter.Node.Value != node)], node, cause);

    private static bool Changes(RaftFixture fixture, EquatableArray<Voter> voters, int node, GroupCause cause)
    {
        var isDone = false;
        fixture.Does(0, () => isDone = fixture.Raft.ChangeGroup(voters, RaftFixture.Voter(node), cause));
        return isDone;
    }

    private static string Sent(RaftFixture fixture, int to) =>
        string.Join(
            ' ',
            fixture.Sent<Message.AppendEntries>(to).SelectMany(append => append.Entries).Select(entry => entry.Index)
        );

    [Fact]
    public void Change_IsAppendedByAReadyLeaderOnly_AndOneAtATime()
    {
        var fixture = new RaftFixture();
        Voters(fixture, 3).ShouldBeFalse("it follows");
        fixture.IsElected();
        Voters(fixture, 3).ShouldBeFalse("what came before it is not committed");
        fixture.Has(1, 6);
        Voters(fixture, 3).ShouldBeTrue();
        fixture.Raft.Voters.Count.ShouldBe(4);
        fixture.Raft.CommittedVoters.Count.ShouldBe(3);
        fixture.Raft.OpenChange!.Changed.ShouldBe(RaftFixture.Voter(3));
        Voters(fixture, 4).ShouldBeFalse("one is on its way");
        fixture.Has(1, 7);
        fixture.Raft.OpenChange.ShouldNotBeNull("two of four");
        fixture.Has(3, 7);
        fixture.Raft.OpenChange.ShouldBeNull();
        fixture.Raft.CommittedVoters.Count.ShouldBe(4);
        Voters(fixture, 4).ShouldBeTrue();
    }

    // Nobody has been told of it before it is on the own disk, so its time begins there.
    [Fact]
    public void Change_IsOverdueAfterTheLeastTimeoutSinceItLeft_AndThenItMayBeUndone_Once()
    {
        var fixture = Leads();
        fixture.IsStalled = true;
        Voters(fixture, 3);
        fixture.Wakes(2_000);
        fixture.Raft.IsChangeOverdue.ShouldBeFalse();
        fixture = Leads();
        Voters(fixture, 3);
        fixture.Passes(499.999);
        fixture.Raft.IsChangeOverdue.ShouldBeFalse();
        Removes(fixture, 3, GroupCause.Undone).ShouldBeFalse();
        fixture.Passes(0.001);
        fixture.Raft.IsChangeOverdue.ShouldBeTrue();
        Removes(fixture, 3).ShouldBeFalse();
        Removes(fixture, 3, GroupCause.Undone).ShouldBeTrue();
        fixture.Passes(5_000);
        fixture.Raft.IsChangeOverdue.ShouldBeFalse("an undo is never undone");
    }

    // Three of four are a majority of five, too, and two of any three of them are left: whoever could commit the undo could commit the change.
    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void Change_IsUndoneInAnOddGroupOnly(int voters, bool isUndone)
    {
        var fixture = Leads(voters);
        Voters(fixture, 4).ShouldBeTrue();
        fixture.Passes(5_000);
        fixture.Raft.IsChangeOverdue.ShouldBe(isUndone);
        Removes(fixture, 4, GroupCause.Undone).ShouldBe(isUndone);

        fixture = Leads(voters);
        Removes(fixture, 1).ShouldBeTrue();
        fixture.Passes(5_000);
        fixture.Raft.IsChangeOverdue.ShouldBe(isUndone);
    }

    // Words come and are written all the time: none of them gives an old change more time, and no change takes over that of another.
    [Fact]
    public void TimeOfAChange_BeginsWithItsOwnWrite()
    {
        var fixture = Leads();
        Voters(fixture, 3);
        fixture.Does(400, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Passes(100);
        fixture.Raft.IsChangeOverdue.ShouldBeTrue();
        fixture.Has(1, 8);
        fixture.Has(2, 8);
        fixture.Raft.OpenChange.ShouldBeNull();
        Removes(fixture, 3).ShouldBeTrue();
        fixture.Has(1, 9);
        fixture.Raft.OpenChange.ShouldBeNull();
        fixture.IsStalled = true;
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        Voters(fixture, 4).ShouldBeTrue();
        fixture.WritesOne();
        fixture.Passes(600);
        fixture.Raft.IsChangeOverdue.ShouldBeFalse("it is not on the disk");
        fixture.WritesOne();
        fixture.Passes(500);
        fixture.Raft.IsChangeOverdue.ShouldBeTrue();
    }

    [Fact]
    public void Change_LeavesWhenItIsOnTheOwnDisk_AndWhatComesBehindItWithIt()
    {
        var fixture = Leads();
        fixture.IsStalled = true;
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        Sent(fixture, 1).ShouldBe("7");
        Voters(fixture, 3);
        Sent(fixture, 1).ShouldBe("");
        Sent(fixture, 3).ShouldBe("6 7", "it has a seat by now");
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        Sent(fixture, 1).ShouldBe("");
        fixture.Writes();
        Sent(fixture, 1).ShouldBe("8 9");
        Sent(fixture, 3).ShouldBe("8 9");
    }

    // He would hold the longest log and not stand, and the others would need his vote.
    [Fact]
    public void Removal_IsSentToWhomItRemoves_WhenItIsCommitted()
    {
        var fixture = Leads(voters: 5);
        Removes(fixture, 4).ShouldBeTrue();
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        Sent(fixture, 1).ShouldBe("8");
        Sent(fixture, 4).ShouldBe("");
        fixture.Wakes(100, isHeartbeat: true);
        Sent(fixture, 4).ShouldBe("");
        fixture.Has(1, 8);
        fixture.Raft.OpenChange.ShouldNotBeNull("two of four");
        fixture.Has(2, 8);
        fixture.Raft.OpenChange.ShouldBeNull();
        fixture.Has(4, 6);
        fixture.Wakes(100, isHeartbeat: true);
        Sent(fixture, 4).ShouldBe("7 8");
    }

    [Fact]
    public void Removal_ThatIsUndone_IsSentToWhomItRemovesTogetherWithTheUndo()
    {
        var fixture = Leads(voters: 5);
        Removes(fixture, 4).ShouldBeTrue();
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Passes(500);
        Changes(fixture, fixture.Raft.CommittedVoters, 4, GroupCause.Undone).ShouldBeTrue();
        fixture.Has(4, 6);
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Has(4, 6);
        fixture.Raft.Voters.Count.ShouldBe(5);
        fixture.Has(4, 9);
        fixture.Has(1, 9);
        fixture.Raft.CommitIndex.ShouldBe(new LogIndex(9), "three of five, and he is one of them");
    }

    [Fact]
    public void DiskThatLags_IsNotPrompt()
    {
        var fixture = Leads();
        fixture.Raft.IsDiskPrompt.ShouldBeTrue();
        fixture.IsDiskFull = true;
        fixture.Raft.IsDiskPrompt.ShouldBeFalse();
        fixture.IsDiskFull = false;
        fixture.IsStalled = true;
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Raft.IsDiskPrompt.ShouldBeTrue();
        fixture.Passes(99.999);
        fixture.Raft.IsDiskPrompt.ShouldBeTrue();
        fixture.Passes(0.002);
        fixture.Raft.IsDiskPrompt.ShouldBeFalse();
        fixture.Writes();
        fixture.Raft.IsDiskPrompt.ShouldBeTrue();
    }

    [Fact]
    public void NodeThatNobodyIsLinkedToAnyMore_IsFollowedOnlyWhileItHasAVote()
    {
        var fixture = Leads();
        fixture.Does(0, () => fixture.Raft.Follow([new NodeId(1)]));
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 2]);
        fixture.Raft.AnsweringDisk(new NodeId(3)).ShouldBeNull();
        fixture.Raft.AnsweringDisk(new NodeId(2)).ShouldNotBeNull();
        fixture.Does(0, () => fixture.Raft.Follow([new NodeId(1), new NodeId(3)]));
        fixture.Wakes(0, isHeartbeat: true);
        fixture.Has(3, 6);
        fixture.Does(0, () => fixture.Raft.Follow([new NodeId(1), new NodeId(3)]));
        fixture.Raft.AnsweringDisk(new NodeId(3)).ShouldNotBeNull("nothing has changed for it");
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 2, 3]);
    }

    // B5: no order of arrival explains that it has less than it had when it was asked.
    [Theory]
    [InlineData(6, true, false)]
    [InlineData(5, true, true)]
    [InlineData(5, false, true)]
    [InlineData(7, false, false)]
    public void Disk_ThatHasLessThanItAcknowledged_HasGoneBack(int has, bool isAccepted, bool hasGoneBack)
    {
        var fixture = Leads();
        fixture.Wakes(100);
        fixture.Has(1, has, isAccepted: isAccepted);
        fixture.Raft.HasGoneBack(new NodeId(1)).ShouldBe(hasGoneBack);
        fixture.Raft.HasFsynced(new NodeId(1), new LogIndex(6)).ShouldBe(!hasGoneBack);
        fixture.Raft.IsLive(fixture.Voters[1]).ShouldBe(!hasGoneBack);
        fixture.Facts<DiagnosticEvent.DiskWentBack>().Length.ShouldBe(hasGoneBack ? 1 : 0);
        fixture.Wakes(100);
        fixture.Has(1, 4, isAccepted: false);
        fixture.Facts<DiagnosticEvent.DiskWentBack>().Length.ShouldBe(hasGoneBack ? 0 : 1, "it is told once");
    }

    // It has started anew with less than it had, and was asked for what comes after that: only the next request shows it.
    [Fact]
    public void NodeThatRefusesWhatFollowsItsLog_HasNotCaughtUp()
    {
        var fixture = Leads();
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Wakes(100);
        fixture.Raft.HasFsynced(new NodeId(1), new LogIndex(6)).ShouldBeTrue();
        fixture.Has(1, 0, isAccepted: false);
        fixture.Facts<DiagnosticEvent.DiskWentBack>().ShouldBeEmpty();
        fixture.Raft.HasFsynced(new NodeId(1), new LogIndex(6)).ShouldBeFalse();
        fixture.Has(1, 0, isAccepted: false);
        fixture.Facts<DiagnosticEvent.DiskWentBack>().ShouldNotBeEmpty();
    }

    // It would be given a seat that nobody can sit in.
    [Fact]
    public void NodeThatComesWithAnotherDisk_IsNotTakenForTheOldOne()
    {
        var fixture = Leads();
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Has(3, 6);
        fixture.Does(0, () => fixture.Raft.NoteDisk(new NodeId(3), RaftFixture.Voter(3).Disk));
        fixture.Raft.AnsweringDisk(new NodeId(3)).ShouldBe(RaftFixture.Voter(3).Disk);
        fixture.Does(0, () => fixture.Raft.NoteDisk(new NodeId(3), new DiskId(7)));
        fixture.Raft.AnsweringDisk(new NodeId(3)).ShouldBeNull();
        fixture.Raft.HasFsynced(new NodeId(3), new LogIndex(6)).ShouldBeFalse();
    }

    // Seed 734000000018244: a machine lost power and what its disk had said was written, and had a seat before anybody asked it.
    [Fact]
    public void NodeThatRestarts_HasWhatItsFormerProcessHad_OnceItHasAnswered()
    {
        var fixture = Leads();
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Has(3, 6);
        fixture.Does(0, () => fixture.Raft.NoteRestarted(new NodeId(3)));
        fixture.Raft.AnsweringDisk(new NodeId(3)).ShouldBeNull();
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Has(3, 6);
        fixture.Raft.AnsweringDisk(new NodeId(3)).ShouldBe(RaftFixture.Voter(3).Disk);
    }
}
