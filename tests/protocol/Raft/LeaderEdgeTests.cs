using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a leader sends to whom and when, and how long it is one, from both sides of each edge (protocol.md 5).</summary>
public class LeaderEdgeTests
{
    /// <summary>Leads in term 2; entry 6 is its first, and the voters named have it.</summary>
    private static RaftFixture Leads(int voters = 3, ProtocolOptions? options = null, params int[] have)
    {
        var fixture = new RaftFixture(voters, options: options);
        fixture.IsElected();
        foreach (var node in have)
        {
            fixture.Has(node, 6);
        }

        return fixture;
    }

    private static void Proposes(RaftFixture fixture, int entries = 1, double afterMs = 0) =>
        fixture.Does(afterMs, () =>
        {
            for (var entry = 0; entry < entries; entry++)
            {
                fixture.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
            }
        });

    private static string Sent(RaftFixture fixture, int to) =>
        string.Join(
            ' ',
            fixture
                .Sent<Message.AppendEntries>(to)
                .Select(append => $"{append.PreviousIndex}+{append.Entries.Count}c{append.CommitIndex}")
        );

    [Fact]
    public void FirstEntry_OfATerm_MakesItsLeaderReady()
    {
        var fixture = Leads();
        (fixture.Last, fixture.Raft.IsReady, fixture.Committed.Count).ShouldBe((new LogIndex(6), false, 0));
        fixture.WakesIn.ShouldBe(100, "its entry has gone out, and its first beat comes behind it");
        fixture.Has(1, 5);
        fixture.Raft.IsReady.ShouldBeFalse();
        fixture.Has(1, 6);
        (fixture.Raft.IsReady, fixture.Raft.CommitIndex).ShouldBe((true, new LogIndex(6)));
        fixture.Committed.ShouldBe([RaftFixture.NoOp(6, 2)]);
    }

    [Fact]
    public void Beat_GoesToVotersEachTenthOfASecond_AndToOthersWithTheHeartbeats()
    {
        var fixture = Leads(have: [1, 2, 3, 4]);
        fixture.Wakes(100);
        fixture.Has(3, 6);
        fixture.Has(4, 6);
        fixture.Wakes(99.999);
        fixture.Asked<Message.AppendEntries>().ShouldBeEmpty();
        fixture.WakesIn.ShouldBe(0.001, 0.0001);
        fixture.Wakes(0.001);
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 2]);
        fixture.Wakes(50, isHeartbeat: true);
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 2, 3, 4]);
        fixture.WakesIn.ShouldBe(100, "from then on");
    }

    // Nobody waits for its copy; but what is committed it shall have with the next beat.
    [Fact]
    public void Follower_WithoutAVote_IsSentWhatIsCommitted_WithTheNextBeat()
    {
        var fixture = Leads(have: [1, 2]);
        fixture.Wakes(100);
        Sent(fixture, 3).ShouldBe("5+1c6");
        fixture.Has(3, 6);
        fixture.Wakes(100);
        Sent(fixture, 3).ShouldBe("");
        Proposes(fixture);
        Sent(fixture, 1).ShouldBe("6+1c6");
        Sent(fixture, 3).ShouldBe("");
        fixture.Wakes(100);
        Sent(fixture, 3).ShouldBe("", "it is not committed");
        fixture.Wakes(0, isHeartbeat: true);
        Sent(fixture, 3).ShouldBe("6+0c6");
        fixture.Has(1, 7);
        Sent(fixture, 3).ShouldBe("");
        fixture.Wakes(100);
        Sent(fixture, 3).ShouldBe("6+1c7");
    }

    [Theory]
    [InlineData(63, "")]
    [InlineData(64, "5+64c69")]
    public void Follower_WithoutAVoteThatIsFarBehind_IsSentABatchAtOnce(int entries, string sent)
    {
        var fixture = Leads(have: [1, 2]);
        Proposes(fixture, entries - 1);
        fixture.Has(1, 5 + entries);
        Sent(fixture, 3).ShouldBe(sent);
    }

    [Fact]
    public void Entries_TravelInBatches_AndNextIsWhatComesBehindThem()
    {
        var fixture = Leads(have: [1, 2]);
        Proposes(fixture, 100);
        Sent(fixture, 1).ShouldBe("6+64c6 70+36c6", "the second one leaves with the write");
        fixture.Has(1, 106);
        fixture.Raft.CommitIndex.ShouldBe(new LogIndex(106));
    }

    // What it has not answered for it may not have: it is tried with beats, and not with all that there is.
    [Theory]
    [InlineData(1_000, "6+1c6")]
    [InlineData(1_001, "")]
    public void Voter_ThatHasNotAnsweredForTenBeats_IsSentNoEntries(int afterMs, string sent)
    {
        var fixture = Leads(have: [1, 2]);
        fixture.Has(2, 6, afterMs);
        Proposes(fixture);
        Sent(fixture, 1).ShouldBe(sent);
        Sent(fixture, 2).ShouldBe("6+1c6");
        fixture.Wakes(0, isHeartbeat: true);
        Sent(fixture, 1).ShouldBe(sent.Length > 0 ? "7+0c6" : "6+0c6");
    }

    [Theory]
    [InlineData(5, "5+2c6")]
    [InlineData(3, "3+4c6")]
    [InlineData(7, "")]
    public void Voter_ThatRefuses_IsSentWhatComesBehindItsOwnLog(int has, string sent)
    {
        var fixture = Leads(have: [2]);
        Proposes(fixture);
        fixture.Has(1, has, isAccepted: false);
        Sent(fixture, 1).ShouldBe(sent);
        fixture.Has(1, has, isAccepted: false);
        Sent(fixture, 1).ShouldBe("", "the same place again: with the beats, and not with each answer");
    }

    [Fact]
    public void Voter_ThatRefusesLessThanItHasTaken_IsSentWhatComesBehindThat()
    {
        var fixture = Leads(have: [1, 2]);
        Proposes(fixture);
        fixture.Comes(
            1,
            new Message.AppendEntriesReply(new Term(2), RaftFixture.Voter(1).Disk, false, new LogIndex(2), 0)
        );
        Sent(fixture, 1).ShouldBe("6+1c6");
    }

    [Fact]
    public void Answer_OfAnotherTermOrToWhoLeadsNot_ChangesNothing()
    {
        var fixture = Leads();
        fixture.Comes(
            1,
            new Message.AppendEntriesReply(new Term(1), RaftFixture.Voter(1).Disk, true, new LogIndex(6), 1)
        );
        fixture.Raft.CommitIndex.ShouldBe(new LogIndex(5));
        fixture.Comes(1, new Message.AppendEntriesReply(new Term(3), RaftFixture.Voter(1).Disk, false, default, 1));
        (fixture.Raft.IsLeader, fixture.Raft.Term, fixture.Raft.Leader).ShouldBe((false, new Term(3), null));
        fixture.Led.ShouldBe([true, false]);
        fixture.Has(1, 6);
        fixture.Raft.CommitIndex.ShouldBe(new LogIndex(5));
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
        var fixture = Leads(voters, have: [.. Enumerable.Range(1, answered)]);
        for (var ms = 0; ms < untilMs - 50; ms += 50)
        {
            fixture.Wakes(50);
            fixture.Raft.IsLeader.ShouldBeTrue($"after {ms} ms");
        }

        fixture.Wakes(49.999);
        fixture.Raft.IsLeader.ShouldBeTrue();
        fixture.Wakes(0.001);
        fixture.Raft.IsLeader.ShouldBeFalse();
        fixture.Asked<Message.AppendEntries>().ShouldBeEmpty("its beat was due, and it has stepped down");
        fixture.Raft.Leader.ShouldBeNull();
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }

    [Fact]
    public void Leader_OfTwoThatHoldsAReportOnTheOther_LeadsOn()
    {
        var fixture = Leads(voters: 2);
        fixture.Reported[1] = RaftFixture.Report(1);
        fixture.Wakes(800);
        fixture.Raft.IsLeader.ShouldBeTrue();
        fixture.Wakes(249.999);
        fixture.Reported.Clear();
        fixture.Reported[0] = RaftFixture.Report(0);
        fixture.Wakes(0.001);
        fixture.Raft.IsLeader.ShouldBeFalse("a word on itself is none on the other");

        fixture = Leads(voters: 3);
        fixture.Reported[1] = RaftFixture.Report(1);
        fixture.Reported[2] = RaftFixture.Report(2);
        fixture.Wakes(800);
        fixture.Raft.IsLeader.ShouldBeFalse("the two others could lead without it");
    }

    [Theory]
    [InlineData(3, 1999.999, 2, false)]
    [InlineData(3, 2000, 2, true)]
    [InlineData(3, 2000, 1, false)]
    [InlineData(4, 2000, 3, true)]
    [InlineData(4, 2000, 2, false)]
    [InlineData(5, 2000, 3, true)]
    [InlineData(3, 499.999, 2, false, true)]
    [InlineData(3, 500, 2, true, true)]
    public void Leader_WhoseDiskStandsStill_HandsOverToOneOfAMajorityThatHasAll(
        int voters,
        double afterMs,
        int have,
        bool handsOver,
        bool isFull = false
    )
    {
        var fixture = Leads(voters, have: [.. Enumerable.Range(1, voters - 1)]);
        (fixture.IsStalled, fixture.IsDiskFull) = (true, isFull);
        Proposes(fixture);
        for (var node = 1; node < voters; node++)
        {
            fixture.Has(node, node <= have ? 7 : 6);
        }

        fixture.Passes(afterMs - 200);
        for (var node = 1; node < voters; node++)
        {
            fixture.Has(node, node <= have ? 7 : 6);
        }

        fixture.Wakes(200);
        fixture.Asked<Message.TimeoutNow>().ShouldBe(handsOver ? [1] : []);
        fixture
            .Facts<DiagnosticEvent.HandingOver>()
            .ShouldBe(handsOver ? [new(new NodeId(1), HandoverReason.DiskStalled)] : []);
        fixture.Raft.IsTransferring.ShouldBe(handsOver);
        fixture.Wakes(handsOver ? 1 : 0);
        fixture.Asked<Message.TimeoutNow>().ShouldBeEmpty("once, and then it waits what comes of it");
    }

    [Fact]
    public void Leader_ThatWasPaused_DoesNotBlameItsDisk()
    {
        var fixture = Leads(have: [1, 2]);
        fixture.IsStalled = true;
        Proposes(fixture);
        fixture.Does(3000, () => fixture.Raft.OnPaused(TimeSpan.FromSeconds(3)));
        fixture.Has(1, 7);
        fixture.Has(2, 7);
        fixture.Wakes();
        fixture.Raft.IsTransferring.ShouldBeFalse();
    }

    [Theory]
    [InlineData(HandoverReason.Requested)]
    [InlineData(HandoverReason.GoingDown)]
    [InlineData(HandoverReason.LeavingVoters)]
    public void Handover_NotesItsReason(HandoverReason reason)
    {
        var fixture = Leads(have: [1, 2]);
        if (reason == HandoverReason.GoingDown)
        {
            fixture.Reported[0] = RaftFixture.Report(0);
        }

        fixture.Does(0, () =>
            _ =
                reason == HandoverReason.LeavingVoters
                    ? fixture.Raft.TransferAway()
                    : ((IReplicatedLog)fixture.Raft).TransferAway()
        );
        fixture.Facts<DiagnosticEvent.HandingOver>().ShouldBe([new(new NodeId(1), reason)]);
    }

    [Fact]
    public void Leader_TakesNoMoreThanItsDiskMayLagBehind()
    {
        var fixture = Leads(options: new ProtocolOptions { UnpersistedMax = 3 }, have: [1, 2]);
        fixture.IsStalled = true;
        Proposes(fixture, 4);
        fixture.Raft.Propose(new EntryPayload.NoOp()).ShouldBeFalse();
        fixture.Last.ShouldBe(new LogIndex(10));
        fixture.Writes();
        fixture.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
    }

    [Fact]
    public void Handover_GoesToTheFirstInVoterOrderThatCanLead()
    {
        var fixture = Leads(voters: 5, have: [1, 2, 3]);
        fixture.Reported[1] = RaftFixture.Report(1);
        fixture.Does(0, () => fixture.Raft.TransferAway().ShouldBeTrue());
        fixture.Asked<Message.TimeoutNow>().ShouldBe([2]);
        fixture.Sent<Message.TimeoutNow>().ShouldBe([new Message.TimeoutNow(new Term(2), fixture.Now)]);
        fixture.Raft.Propose(new EntryPayload.NoOp()).ShouldBeFalse();
        fixture.Does(0, () =>
            fixture.Raft.TransferAway(new NodeId(3)).ShouldBeFalse("two would stand against each other")
        );
        fixture.Asked<Message.TimeoutNow>().ShouldBeEmpty();
        fixture.Passes(499.999);
        fixture.Raft.IsTransferring.ShouldBeTrue();
        fixture.Passes(0.001);
        fixture.Raft.IsTransferring.ShouldBeFalse();
        fixture.Raft.Propose(new EntryPayload.NoOp()).ShouldBeTrue();
    }

    [Fact]
    public void Handover_ToWhomNoRouteLeads_IsNotBegun_AndGoesToTheNext()
    {
        var fixture = Leads(voters: 5, have: [1, 2]);
        fixture.LosesLinks(1);
        fixture.Does(0, () => fixture.Raft.TransferAway(new NodeId(1)).ShouldBeFalse());
        fixture.Raft.IsTransferring.ShouldBeFalse();
        fixture.Does(0, () => fixture.Raft.TransferAway().ShouldBeTrue());
        fixture.Asked<Message.TimeoutNow>().ShouldBe([2]);
    }

    [Fact]
    public void Handover_ToWhoIsRequested_GoesToNobodyElse()
    {
        var fixture = Leads(voters: 5, have: [1, 2, 3]);
        fixture.Does(0, () => fixture.Raft.TransferAway(new NodeId(4)).ShouldBeFalse());
        fixture.Does(0, () => fixture.Raft.TransferAway(new NodeId(0)).ShouldBeFalse());
        fixture.Asked<Message.TimeoutNow>().ShouldBeEmpty();
        fixture.Does(0, () => fixture.Raft.TransferAway(new NodeId(3)).ShouldBeTrue());
        fixture.Asked<Message.TimeoutNow>().ShouldBe([3]);
        new RaftFixture().Raft.TransferAway().ShouldBeFalse("it leads not");
    }

    [Fact]
    public void Successor_IsOneThatAnswersHasAllAndIsThereToStay()
    {
        var fixture = Leads(have: [1]);
        Why(1).ShouldBeNull();
        Why(2).ShouldBe("it has not responded with the disk id that it votes under");
        fixture.Has(2, 6, disk: new DiskId(77));
        Why(2).ShouldBe("it has not responded with the disk id that it votes under");
        fixture.Reported[1] = RaftFixture.Report(1);
        Why(1).ShouldBe("it is reported to be going down");
        fixture.Reported.Clear();
        fixture.Stopping.Add(1);
        Why(1).ShouldBe("it is being drained or removed");
        fixture.Stopping.Clear();
        Proposes(fixture);
        Why(1).ShouldBe("it is not caught up: its log ends at entry 6, the master's at 7");
        fixture.Raft.WhyNoSuccessor(fixture.Voters[1], isCaughtUp: true).ShouldBeNull();
        fixture.Has(1, 7);
        fixture.Passes(300);
        Why(1).ShouldBeNull();
        fixture.Passes(0.001);
        Why(1).ShouldBe("it does not answer the master");

        string? Why(int node) => fixture.Raft.WhyNoSuccessor(fixture.Voters[node]);
    }

    [Fact]
    public void Voter_IsLiveForThreeBeats_AndANodeAnswersForALittleLonger()
    {
        var fixture = Leads(have: [1]);
        var disk = RaftFixture.Voter(1).Disk;
        Are(1).ShouldBe((true, disk));
        Are(0).ShouldBe((true, RaftFixture.Voter(0).Disk));
        Are(2).ShouldBe((false, null));
        fixture.Raft.IsLive(new Voter(new NodeId(1), new DiskId(77))).ShouldBeFalse();
        fixture.Raft.IsLive(new Voter(new NodeId(0), new DiskId(77))).ShouldBeFalse();
        fixture.Passes(300);
        Are(1).ShouldBe((true, disk));
        fixture.Passes(0.001);
        Are(1).ShouldBe((false, disk));
        fixture.Passes(299.999);
        Are(1).ShouldBe((false, disk));
        fixture.Passes(0.001);
        Are(1).ShouldBe((false, null));

        (bool, DiskId?) Are(int node) =>
            (fixture.Raft.IsLive(fixture.Voters[node]), fixture.Raft.AnsweringDisk(new NodeId(node)));
    }

    // What was committed then would have been in its log: only who has led since then can say so.
    [Fact]
    public void Leader_HasLedAtAnInstant_IfAMajorityHasAnsweredALaterBeat()
    {
        var fixture = Leads(voters: 5, have: [1, 2]);
        var elected = fixture.Now;
        fixture.Raft.HasLedAt(elected - TimeSpan.FromMilliseconds(1)).ShouldBeTrue();
        fixture.Raft.HasLedAt(elected).ShouldBeFalse();
        fixture.Wakes(100);
        fixture.Has(1, 6);
        fixture.Raft.HasLedAt(elected).ShouldBeFalse("two of five");
        fixture.Has(2, 6);
        fixture.Raft.HasLedAt(elected).ShouldBeTrue();
        fixture.Raft.HasLedAt(fixture.Now).ShouldBeFalse();
    }

    // Whoever went on leads now, and the log of this one may be cut.
    [Fact]
    public void Leader_ThatLearnsOfARecovery_LeadsNoMore()
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        var mark = new RecoveryMark(1, new Term(9), new LogIndex(99), RaftFixture.Voter(3), []);
        fixture.Does(0, () => fixture.Raft.Learn([mark]).ShouldBeNull());
        fixture.Raft.IsLeader.ShouldBeFalse();
        fixture.Led.ShouldBe([true, false]);
    }

    // A later master has committed entries of an early term; the survivor's log has, in their place, those of a term between (Raft, figure 8).
    [Theory]
    [InlineData(4, true)]
    [InlineData(9, false)]
    public void Recovery_ThatHasNotKeptWhatALaterTermCommitted_PutsOutWhoKnowsIt(long keptUpTo, bool isKnownAtOnce)
    {
        var fixture = new RaftFixture();
        var mark = new RecoveryMark(1, new Term(2), new LogIndex(keptUpTo), RaftFixture.Voter(3), []);
        fixture.Does(0, () => (fixture.Raft.Learn([mark]) is not null).ShouldBe(isKnownAtOnce));
        fixture.Comes(
            3,
            new Message.AppendEntries(
                new Term(1_000_003),
                RaftFixture.Voter(3).Disk,
                new LogIndex(5),
                new Term(2),
                new LogIndex(10),
                1,
                []
            )
        );
        fixture.Raft.WhyRetired.ShouldNotBeNull().ShouldContain("discarded entries that it had committed");
    }

    // Nobody was ever told that it stands, so nothing is lost with it, and no disk is to be emptied for it.
    [Fact]
    public void Recovery_ThatHasNotKeptWhatWasNeverCommitted_PutsNobodyOut()
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Raft.LastIndex.ShouldBe(new LogIndex(6));
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(5), RaftFixture.Voter(3), []);
        fixture.Does(0, () => fixture.Raft.Learn([mark]).ShouldBeNull());
        fixture.Raft.LastIndex.ShouldBe(new LogIndex(5));
    }

    [Fact]
    public void Entries_ThatAreOnTheirWay_AreNotSentAgainForAnAnswerToThoseBefore()
    {
        var fixture = new RaftFixture();
        fixture.IsElected();
        fixture.Has(1, 6);
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Does(0, () => fixture.Raft.Propose(new EntryPayload.NoOp()));
        fixture.Sent<Message.AppendEntries>(1).Single().Entries.ShouldHaveSingleItem().Index.ShouldBe(new LogIndex(8));
        fixture.Has(1, 7);
        fixture.Sent<Message.AppendEntries>(1).ShouldBeEmpty();
    }
}
