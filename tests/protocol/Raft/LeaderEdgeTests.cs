using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a leader sends to whom and when, and how long it is one, from both sides of each edge (protocol.md 5).</summary>
public class LeaderEdgeTests
{
    /// <summary>Leads in term 2; entry 6 is its first, and the voters named have it.</summary>
    private static RaftBed Leads(int voters = 3, ProtocolOptions? options = null, params int[] have)
    {
        var bed = new RaftBed(voters, options: options);
        bed.IsElected();
        foreach (var node in have)
        {
            bed.Has(node, 6);
        }

        return bed;
    }

    private static void Proposes(RaftBed bed, int entries = 1, double afterMs = 0) => bed.Does(afterMs, () =>
        {
            for (var entry = 0; entry < entries; entry++)
            {
                bed.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
            }
        });

    private static string Sent(RaftBed bed, int to) =>
        string.Join(
            ' ',
            bed.Said<Message.AppendEntries>(to)
                .Select(append => $"{append.PreviousIndex}+{append.Entries.Count}c{append.CommitIndex}")
        );

    [Fact]
    public void FirstEntry_OfATerm_MakesItsLeaderReady()
    {
        var bed = Leads();
        (bed.Last, bed.Raft.IsReady, bed.Committed.Count).ShouldBe((new LogIndex(6), false, 0));
        bed.WakesIn.ShouldBe(100, "its entry has gone out, and its first beat comes behind it");
        bed.Has(1, 5);
        bed.Raft.IsReady.ShouldBeFalse();
        bed.Has(1, 6);
        (bed.Raft.IsReady, bed.Raft.CommitIndex).ShouldBe((true, new LogIndex(6)));
        bed.Committed.ShouldBe([RaftBed.NoOp(6, 2)]);
    }

    [Fact]
    public void Beat_GoesToVotersEachTenthOfASecond_AndToOthersWithTheHeartbeats()
    {
        var bed = Leads(have: [1, 2, 3, 4]);
        bed.Wakes(100);
        bed.Has(3, 6);
        bed.Has(4, 6);
        bed.Wakes(99.999);
        bed.Asked<Message.AppendEntries>().ShouldBeEmpty();
        bed.WakesIn.ShouldBe(0.001, 0.0001);
        bed.Wakes(0.001);
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 2]);
        bed.Wakes(50, isHeartbeat: true);
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 2, 3, 4]);
        bed.WakesIn.ShouldBe(100, "from then on");
    }

    // Nobody waits for its copy; but what is committed it shall have with the next beat.
    [Fact]
    public void Follower_WithoutAVote_IsSentWhatIsCommitted_WithTheNextBeat()
    {
        var bed = Leads(have: [1, 2]);
        bed.Wakes(100);
        Sent(bed, 3).ShouldBe("5+1c6");
        bed.Has(3, 6);
        bed.Wakes(100);
        Sent(bed, 3).ShouldBe("");
        Proposes(bed);
        Sent(bed, 1).ShouldBe("6+1c6");
        Sent(bed, 3).ShouldBe("");
        bed.Wakes(100);
        Sent(bed, 3).ShouldBe("", "it is not committed");
        bed.Wakes(0, isHeartbeat: true);
        Sent(bed, 3).ShouldBe("6+0c6");
        bed.Has(1, 7);
        Sent(bed, 3).ShouldBe("");
        bed.Wakes(100);
        Sent(bed, 3).ShouldBe("6+1c7");
    }

    [Theory]
    [InlineData(63, "")]
    [InlineData(64, "5+64c69")]
    public void Follower_WithoutAVoteThatIsFarBehind_IsSentABatchAtOnce(int entries, string sent)
    {
        var bed = Leads(have: [1, 2]);
        Proposes(bed, entries - 1);
        bed.Has(1, 5 + entries);
        Sent(bed, 3).ShouldBe(sent);
    }

    [Fact]
    public void Entries_TravelInBatches_AndNextIsWhatComesBehindThem()
    {
        var bed = Leads(have: [1, 2]);
        Proposes(bed, 100);
        Sent(bed, 1).ShouldBe("6+64c6 70+36c6", "the second one leaves with the write");
        bed.Has(1, 106);
        bed.Raft.CommitIndex.ShouldBe(new LogIndex(106));
    }

    // What it has not answered for it may not have: it is tried with beats, and not with all that there is.
    [Theory]
    [InlineData(1_000, "6+1c6")]
    [InlineData(1_001, "")]
    public void Voter_ThatHasNotAnsweredForTenBeats_IsSentNoEntries(int afterMs, string sent)
    {
        var bed = Leads(have: [1, 2]);
        bed.Has(2, 6, afterMs);
        Proposes(bed);
        Sent(bed, 1).ShouldBe(sent);
        Sent(bed, 2).ShouldBe("6+1c6");
        bed.Wakes(0, isHeartbeat: true);
        Sent(bed, 1).ShouldBe(sent.Length > 0 ? "7+0c6" : "6+0c6");
    }

    [Theory]
    [InlineData(5, "5+2c6")]
    [InlineData(3, "3+4c6")]
    [InlineData(7, "")]
    public void Voter_ThatRefuses_IsSentWhatComesBehindItsOwnLog(int has, string sent)
    {
        var bed = Leads(have: [2]);
        Proposes(bed);
        bed.Has(1, has, isAccepted: false);
        Sent(bed, 1).ShouldBe(sent);
        bed.Has(1, has, isAccepted: false);
        Sent(bed, 1).ShouldBe("", "the same place again: with the beats, and not with each answer");
    }

    [Fact]
    public void Voter_ThatRefusesLessThanItHasTaken_IsSentWhatComesBehindThat()
    {
        var bed = Leads(have: [1, 2]);
        Proposes(bed);
        bed.Comes(1, new Message.AppendEntriesReply(new Term(2), RaftBed.Seat(1).Disk, false, new LogIndex(2), 0));
        Sent(bed, 1).ShouldBe("6+1c6");
    }

    [Fact]
    public void Answer_OfAnotherTermOrToWhoLeadsNot_ChangesNothing()
    {
        var bed = Leads();
        bed.Comes(1, new Message.AppendEntriesReply(new Term(1), RaftBed.Seat(1).Disk, true, new LogIndex(6), 1));
        bed.Raft.CommitIndex.ShouldBe(new LogIndex(5));
        bed.Comes(1, new Message.AppendEntriesReply(new Term(3), RaftBed.Seat(1).Disk, false, default, 1));
        (bed.Raft.IsLeader, bed.Raft.Term, bed.Raft.Leader).ShouldBe((false, new Term(3), null));
        bed.Led.ShouldBe([true, false]);
        bed.Has(1, 6);
        bed.Raft.CommitIndex.ShouldBe(new LogIndex(5));
    }

    // A majority that is not heard may have elected another one by now.
    [Theory]
    [InlineData(3, 0, 800)]
    [InlineData(3, 1, 1_050)]
    [InlineData(5, 1, 800)]
    [InlineData(5, 2, 1_050)]
    [InlineData(4, 1, 800)]
    [InlineData(4, 2, 1_050)]
    public void Leader_ThatHearsNoMajority_IsNoneAfterTheTimeout(int voters, int answered, int untilMs)
    {
        var bed = Leads(voters, have: [.. Enumerable.Range(1, answered)]);
        for (var ms = 0; ms < untilMs - 50; ms += 50)
        {
            bed.Wakes(50);
            bed.Raft.IsLeader.ShouldBeTrue($"after {ms} ms");
        }

        bed.Wakes(49.999);
        bed.Raft.IsLeader.ShouldBeTrue();
        bed.Wakes(0.001);
        bed.Raft.IsLeader.ShouldBeFalse();
        bed.Asked<Message.AppendEntries>().ShouldBeEmpty("its beat was due, and it has stepped down");
        bed.Raft.Leader.ShouldBeNull();
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }

    [Fact]
    public void Leader_OfTwoThatHoldsAWordOnTheOther_LeadsOn()
    {
        var bed = Leads(voters: 2);
        bed.Told[1] = RaftBed.Word(1);
        bed.Wakes(800);
        bed.Raft.IsLeader.ShouldBeTrue();
        bed.Wakes(249.999);
        bed.Told.Clear();
        bed.Told[0] = RaftBed.Word(0);
        bed.Wakes(0.001);
        bed.Raft.IsLeader.ShouldBeFalse("a word on itself is none on the other");

        bed = Leads(voters: 3);
        bed.Told[1] = RaftBed.Word(1);
        bed.Told[2] = RaftBed.Word(2);
        bed.Wakes(800);
        bed.Raft.IsLeader.ShouldBeFalse("the two others could lead without it");
    }

    [Theory]
    [InlineData(3, 499.999, 2, false)]
    [InlineData(3, 500, 2, true)]
    [InlineData(3, 500, 1, false)]
    [InlineData(4, 500, 3, true)]
    [InlineData(4, 500, 2, false)]
    [InlineData(5, 500, 3, true)]
    public void Leader_WhoseDiskStandsStill_HandsOverToOneOfAMajorityThatHasAll(
        int voters,
        double afterMs,
        int have,
        bool handsOver
    )
    {
        var bed = Leads(voters, have: [.. Enumerable.Range(1, voters - 1)]);
        bed.IsStalled = true;
        Proposes(bed);
        for (var node = 1; node < voters; node++)
        {
            bed.Has(node, node <= have ? 7 : 6);
        }

        bed.Passes(afterMs - 200);
        for (var node = 1; node < voters; node++)
        {
            bed.Has(node, node <= have ? 7 : 6);
        }

        bed.Wakes(200);
        bed.Asked<Message.TimeoutNow>().ShouldBe(handsOver ? [1] : []);
        bed.Raft.IsTransferring.ShouldBe(handsOver);
        bed.Wakes(handsOver ? 1 : 0);
        bed.Asked<Message.TimeoutNow>().ShouldBeEmpty("once, and then it waits what comes of it");
    }

    [Fact]
    public void Leader_TakesNoMoreThanItsDiskMayLagBehind()
    {
        var bed = Leads(options: new ProtocolOptions { UnpersistedMax = 3 }, have: [1, 2]);
        bed.IsStalled = true;
        Proposes(bed, 4);
        bed.Raft.Propose(new EntryPayload.NoOp()).ShouldBeFalse();
        bed.Last.ShouldBe(new LogIndex(10));
        bed.Writes();
        bed.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
    }

    [Fact]
    public void Handover_GoesToTheFirstInSeatOrderThatCanLead()
    {
        var bed = Leads(voters: 5, have: [1, 2, 3]);
        bed.Told[1] = RaftBed.Word(1);
        bed.Does(0, () => bed.Raft.TransferAway().ShouldBeTrue());
        bed.Asked<Message.TimeoutNow>().ShouldBe([2]);
        bed.Said<Message.TimeoutNow>().ShouldBe([new Message.TimeoutNow(new Term(2), bed.Now)]);
        bed.Raft.Propose(new EntryPayload.NoOp()).ShouldBeFalse();
        bed.Does(0, () => bed.Raft.TransferAway(new NodeId(3)).ShouldBeFalse("two would stand against each other"));
        bed.Asked<Message.TimeoutNow>().ShouldBeEmpty();
        bed.Passes(499.999);
        bed.Raft.IsTransferring.ShouldBeTrue();
        bed.Passes(0.001);
        bed.Raft.IsTransferring.ShouldBeFalse();
        bed.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
    }

    [Fact]
    public void Handover_ToWhomNoRoadLeads_IsNotBegun_AndGoesToTheNext()
    {
        var bed = Leads(voters: 5, have: [1, 2]);
        bed.LosesLinks(1);
        bed.Does(0, () => bed.Raft.TransferAway(new NodeId(1)).ShouldBeFalse());
        bed.Raft.IsTransferring.ShouldBeFalse();
        bed.Does(0, () => bed.Raft.TransferAway().ShouldBeTrue());
        bed.Asked<Message.TimeoutNow>().ShouldBe([2]);
    }

    [Fact]
    public void Handover_ToWhoIsWished_GoesToNobodyElse()
    {
        var bed = Leads(voters: 5, have: [1, 2, 3]);
        bed.Does(0, () => bed.Raft.TransferAway(new NodeId(4)).ShouldBeFalse());
        bed.Does(0, () => bed.Raft.TransferAway(new NodeId(0)).ShouldBeFalse());
        bed.Asked<Message.TimeoutNow>().ShouldBeEmpty();
        bed.Does(0, () => bed.Raft.TransferAway(new NodeId(3)).ShouldBeTrue());
        bed.Asked<Message.TimeoutNow>().ShouldBe([3]);
        new RaftBed().Raft.TransferAway().ShouldBeFalse("it leads not");
    }

    [Fact]
    public void Successor_IsOneThatAnswersHasAllAndIsThereToStay()
    {
        var bed = Leads(have: [1]);
        Why(1).ShouldBeNull();
        Why(2).ShouldBe("it has not responded with the disk id that it votes under");
        bed.Has(2, 6, disk: new DiskId(77));
        Why(2).ShouldBe("it has not responded with the disk id that it votes under");
        bed.Told[1] = RaftBed.Word(1);
        Why(1).ShouldBe("it is reported to be going down");
        bed.Told.Clear();
        bed.Stopping.Add(1);
        Why(1).ShouldBe("it is being drained or removed");
        bed.Stopping.Clear();
        Proposes(bed);
        Why(1).ShouldBe("it is not caught up: its log ends at entry 6, the master's at 7");
        bed.Raft.WhyNoSuccessor(bed.Voters[1], isCaughtUp: true).ShouldBeNull();
        bed.Has(1, 7);
        bed.Passes(300);
        Why(1).ShouldBeNull();
        bed.Passes(0.001);
        Why(1).ShouldBe("it does not answer the master");

        string? Why(int node) => bed.Raft.WhyNoSuccessor(bed.Voters[node]);
    }

    [Fact]
    public void Voter_IsLiveForThreeBeats_AndANodeAnswersForALittleLonger()
    {
        var bed = Leads(have: [1]);
        var disk = RaftBed.Seat(1).Disk;
        Are(1).ShouldBe((true, disk));
        Are(0).ShouldBe((true, RaftBed.Seat(0).Disk));
        Are(2).ShouldBe((false, null));
        bed.Raft.IsLive(new Voter(new NodeId(1), new DiskId(77))).ShouldBeFalse();
        bed.Raft.IsLive(new Voter(new NodeId(0), new DiskId(77))).ShouldBeFalse();
        bed.Passes(300);
        Are(1).ShouldBe((true, disk));
        bed.Passes(0.001);
        Are(1).ShouldBe((false, disk));
        bed.Passes(299.999);
        Are(1).ShouldBe((false, disk));
        bed.Passes(0.001);
        Are(1).ShouldBe((false, null));

        (bool, DiskId?) Are(int node) => (bed.Raft.IsLive(bed.Voters[node]), bed.Raft.AnsweringDisk(new NodeId(node)));
    }

    // What was committed then would have been in its log: only who has led since then can say so.
    [Fact]
    public void Leader_HasLedAtAnInstant_IfAMajorityHasAnsweredALaterBeat()
    {
        var bed = Leads(voters: 5, have: [1, 2]);
        var elected = bed.Now;
        bed.Raft.HasLedAt(elected - TimeSpan.FromMilliseconds(1)).ShouldBeTrue();
        bed.Raft.HasLedAt(elected).ShouldBeFalse();
        bed.Wakes(100);
        bed.Has(1, 6);
        bed.Raft.HasLedAt(elected).ShouldBeFalse("two of five");
        bed.Has(2, 6);
        bed.Raft.HasLedAt(elected).ShouldBeTrue();
        bed.Raft.HasLedAt(bed.Now).ShouldBeFalse();
    }

    // Whoever went on leads now, and the log of this one may be cut.
    [Fact]
    public void Leader_ThatLearnsOfARecovery_LeadsNoMore()
    {
        var bed = new RaftBed();
        bed.IsElected();
        var mark = new RecoveryMark(1, new Term(9), new LogIndex(99), RaftBed.Seat(3), []);
        bed.Does(0, () => bed.Raft.Learn([mark]).ShouldBeNull());
        bed.Raft.IsLeader.ShouldBeFalse();
        bed.Led.ShouldBe([true, false]);
    }

    // A later master has committed entries of an early term; the survivor's log has, in their place, those of a term between (Raft, figure 8).
    [Theory]
    [InlineData(4, true)]
    [InlineData(9, false)]
    public void Recovery_ThatHasNotKeptWhatALaterTermCommitted_PutsOutWhoKnowsIt(long keptUpTo, bool isKnownAtOnce)
    {
        var bed = new RaftBed();
        var mark = new RecoveryMark(1, new Term(2), new LogIndex(keptUpTo), RaftBed.Seat(3), []);
        bed.Does(0, () => (bed.Raft.Learn([mark]) is not null).ShouldBe(isKnownAtOnce));
        bed.Comes(
            3,
            new Message.AppendEntries(
                new Term(1_000_003),
                RaftBed.Seat(3).Disk,
                new LogIndex(5),
                new Term(2),
                new LogIndex(10),
                1,
                []
            )
        );
        bed.Raft.WhyRetired.ShouldNotBeNull().ShouldContain("discarded entries that it had committed");
    }

    // Nobody was ever told that it stands, so nothing is lost with it, and no disk is to be emptied for it.
    [Fact]
    public void Recovery_ThatHasNotKeptWhatWasNeverCommitted_PutsNobodyOut()
    {
        var bed = new RaftBed();
        bed.IsElected();
        bed.Raft.LastIndex.ShouldBe(new LogIndex(6));
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(5), RaftBed.Seat(3), []);
        bed.Does(0, () => bed.Raft.Learn([mark]).ShouldBeNull());
        bed.Raft.LastIndex.ShouldBe(new LogIndex(5));
    }

    [Fact]
    public void Entries_ThatAreOnTheirWay_AreNotSentAgainForAnAnswerToThoseBefore()
    {
        var bed = new RaftBed();
        bed.IsElected();
        bed.Has(1, 6);
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        bed.Does(0, () => bed.Raft.Propose(new EntryPayload.NoOp()));
        bed.Said<Message.AppendEntries>(1).Single().Entries.ShouldHaveSingleItem().Index.ShouldBe(new LogIndex(8));
        bed.Has(1, 7);
        bed.Said<Message.AppendEntries>(1).ShouldBeEmpty();
    }
}
