using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When a voter stands, and whom it lets stand, from both sides of each edge (protocol.md 5).</summary>
public class ElectionEdgeTests
{
    // The first seat first; and no two within the same third, so that they do not split the votes.
    [Theory]
    [InlineData(3, 0, 500, 600)]
    [InlineData(3, 1, 600, 700)]
    [InlineData(3, 2, 700, 800)]
    [InlineData(1, 0, 500, 800)]
    [InlineData(5, 4, 740, 800)]
    public void Voter_StandsInItsSeatsPartOfTheTimeout(int voters, int seat, int from, int until)
    {
        double[] after =
        [
            .. Enumerable.Range(1, 40).Select(seed => new RaftBed(voters, seat, seed: (ulong)seed).WakesIn),
        ];
        after.ShouldAllBe(ms => ms >= from && ms < until);
        (after.Max() - after.Min()).ShouldBeGreaterThan((until - from) * 0.8);
    }

    [Fact]
    public void NodeWithoutAVote_NeverStands()
    {
        var bed = new RaftBed(self: 4);
        bed.Raft.NextWake.ShouldBe(Instant.Never);
        bed.Wakes(5_000);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
    }

    [Fact]
    public void Voter_StandsAtItsInstantAndNotBefore_AndAsksAllOthers()
    {
        var bed = new RaftBed();
        bed.Leads(1, 1, 5);
        var until = bed.WakesIn;
        bed.Wakes(until - 0.001);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
        bed.Wakes(0.001);
        (bed.Raft.Role, bed.Raft.Leader).ShouldBe((RaftRole.PreCandidate, null));
        bed.Asked<Message.PreVote>().ShouldBe([1, 2]);
        bed.Said<Message.PreVote>(1)
            .ShouldBe([new Message.PreVote(new Term(2), RaftBed.Seat(0).Disk, new LogIndex(5), new Term(1), null)]);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    public void Master_HasTheVotesOfMoreThanHalf(int voters, int others)
    {
        var bed = new RaftBed(voters);
        bed.Wakes(bed.WakesIn);
        Votes(new Message.PreVoteReply(new Term(2), default, true), RaftRole.PreCandidate);
        bed.Raft.Term.ShouldBe(new Term(2));
        Votes(new Message.RequestVoteReply(new Term(2), default, true), RaftRole.Candidate);
        bed.Raft.IsLeader.ShouldBeTrue();
        bed.Led.ShouldBe([true]);

        void Votes(Message vote, RaftRole until)
        {
            for (var other = 1; other <= others; other++)
            {
                bed.Raft.Role.ShouldBe(until);
                var disk = RaftBed.Seat(other).Disk;
                bed.Comes(
                    other,
                    vote is Message.PreVoteReply asked
                        ? asked with
                        {
                            Disk = disk,
                        }
                        : ((Message.RequestVoteReply)vote) with
                        {
                            Disk = disk,
                        }
                );
            }
        }
    }

    /// <summary>A leader of term 1 that beats at 0 ms, and a voter that is told that it dies.</summary>
    private static RaftBed TheLeaderIsToldToDie(int self, int leader, int toldAfterMs = 10, Action<RaftBed>? but = null)
    {
        var bed = new RaftBed(5, self);
        bed.Leads(leader, 1, 5);
        bed.Passes(toldAfterMs);
        bed.Told[leader] = RaftBed.Word(leader);
        but?.Invoke(bed);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        return bed;
    }

    // The first live voter goes at once, the next one 60 ms later, and who is told to die itself after all others.
    [Theory]
    [InlineData(0, 4, 10, "", "", 140)]
    [InlineData(1, 4, 10, "", "", 200)]
    [InlineData(3, 4, 10, "", "", 320)]
    [InlineData(3, 0, 10, "", "", 260)]
    [InlineData(3, 4, 10, "0", "", 260)]
    [InlineData(3, 4, 10, "", "1", 260)]
    [InlineData(3, 4, 10, "0", "1 2", 140)]
    [InlineData(1, 4, 10, "", "1", 320)]
    [InlineData(1, 0, 10, "", "1 2 3 4", 140)]
    [InlineData(3, 0, 10, "", "1 2 3 4", 260)]
    [InlineData(3, 0, 10, "1", "1 2 3 4", 200)]
    [InlineData(2, 0, 10, "", "2 3 4", 200)]
    [InlineData(0, 4, 150, "", "", 0)]
    [InlineData(0, 4, 300, "", "", 0)]
    [InlineData(1, 4, 300, "", "", 60)]
    public void Voter_ToldThatItsMasterDies_StandsWhenItMissesIt_InTheOrderOfTheLive(
        int self,
        int leader,
        int toldAfterMs,
        string unheard,
        string told,
        double inMs
    )
    {
        var bed = TheLeaderIsToldToDie(self, leader, toldAfterMs, bed =>
        {
            bed.Unheard.UnionWith(Numbers(unheard));
            foreach (var node in Numbers(told))
            {
                bed.Told[node] = RaftBed.Word(node);
            }
        });
        Math.Max(0, bed.WakesIn).ShouldBe(inMs);
        if (inMs > 0)
        {
            bed.Wakes(inMs - 0.001);
            bed.Raft.Role.ShouldBe(RaftRole.Follower);
        }

        bed.Wakes(inMs > 0 ? 0.001 : 0);
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        bed.Said<Message.PreVote>(2 == self ? 1 : 2).Single().Because.ShouldBe(bed.Told[leader]);
        bed.Raft.Leader.ShouldBe(new NodeId(leader), "it is told to die, and may go on");

        static IEnumerable<int> Numbers(string text) =>
            text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse);
    }

    [Fact]
    public void Voter_ThatHearsItsMasterAfterTheWord_WaitsUntilItMissesItAgain()
    {
        var bed = TheLeaderIsToldToDie(self: 1, leader: 4);
        bed.Leads(4, 1, 5, afterMs: 100);
        bed.Wakes(100);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
        bed.WakesIn.ShouldBe(110, "a beat and a half after the last one, and its turn");
        bed.Wakes(110);
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void Voter_WhoseWordOnTheMasterIsTakenBack_DoesNotStand()
    {
        var bed = TheLeaderIsToldToDie(self: 0, leader: 4);
        bed.Told.Clear();
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.WakesIn.ShouldBeGreaterThan(400);
        bed = TheLeaderIsToldToDie(self: 0, leader: 4);
        bed.Told.Clear();
        bed.Wakes(140);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
        bed.WakesIn.ShouldBeGreaterThan(300);
    }

    // Having stood in vain: by seat, whoever is heard, until somebody is elected.
    [Theory]
    [InlineData(0, false, 300)]
    [InlineData(2, false, 420)]
    [InlineData(0, true, 600)]
    public void Voter_ThatStoodBecauseOfAWordInVain_StandsAgainByItsSeat(int self, bool isToldItself, double inMs)
    {
        var bed = TheLeaderIsToldToDie(self, 4, toldAfterMs: 200);
        if (isToldItself)
        {
            bed.Told[self] = RaftBed.Word(self);
        }

        bed.Wakes(Math.Max(0, bed.WakesIn));
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        if (isToldItself)
        {
            bed.WakesIn.ShouldBeInRange(500, inMs, "its turn comes after all others'");
            return;
        }

        bed.WakesIn.ShouldBe(inMs);
        bed.Wakes(inMs);
        bed.Said<Message.PreVote>(3).Length.ShouldBe(1);
    }

    [Theory]
    [InlineData(499.999, false)]
    [InlineData(500, true)]
    public void Vote_IsGivenOnceTheMasterIsMissedForTheLeastTimeout(double afterMs, bool isGiven)
    {
        var bed = new RaftBed(self: 2);
        bed.Leads(0, 1, 5);
        bed.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(5), new Term(1), null), afterMs);
        bed.Said<Message.PreVoteReply>(1).Single().Granted.ShouldBe(isGiven);
        bed.Comes(1, new Message.RequestVote(new Term(2), default, new LogIndex(5), new Term(1), null, false));
        bed.Said<Message.RequestVoteReply>(1).Length.ShouldBe(isGiven ? 1 : 0);
    }

    [Theory]
    [InlineData(149.999, false)]
    [InlineData(150, true)]
    public void Vote_BecauseOfTheMastersDeath_IsGivenOnceABeatAndAHalfAreMissed(double afterMs, bool isGiven)
    {
        var bed = new RaftBed(self: 2);
        bed.Leads(0, 1, 5);
        bed.Told[0] = RaftBed.Word(0);
        bed.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(5), new Term(1), bed.Told[0]), afterMs);
        bed.Said<Message.PreVoteReply>(1).Single().Granted.ShouldBe(isGiven);
    }

    // The vote is a promise until the term is over; who has given it waits for whom it was given to.
    [Fact]
    public void Voter_ThatHasVoted_BeginsItsTimeAnew()
    {
        var bed = new RaftBed(self: 2);
        bed.Comes(1, new Message.RequestVote(new Term(2), default, new LogIndex(5), new Term(1), null, false), 600);
        bed.Said<Message.RequestVoteReply>(1).Single().Granted.ShouldBeTrue();
        bed.WakesIn.ShouldBeInRange(700, 800);
        bed.Comes(0, new Message.RequestVote(new Term(2), default, new LogIndex(5), new Term(1), null, false), 400);
        bed.Said<Message.RequestVoteReply>(0).Single().Granted.ShouldBeFalse();
        bed.WakesIn.ShouldBeInRange(300, 400);
    }

    // A further word says nothing new: it stands because of the first one until somebody is elected.
    [Fact]
    public void Candidate_BecauseOfAWord_KeepsItsNextTryWhenThatIsSaidAgain()
    {
        var bed = TheLeaderIsToldToDie(self: 0, leader: 4, toldAfterMs: 200);
        bed.Wakes();
        bed.Comes(1, new Message.PreVoteReply(new Term(2), RaftBed.Seat(1).Disk, true));
        bed.Comes(2, new Message.PreVoteReply(new Term(2), RaftBed.Seat(2).Disk, true));
        (bed.Raft.Role, bed.Raft.Leader).ShouldBe((RaftRole.Candidate, null));
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.StandsOn().ShouldBe(300);
        bed.Said<Message.PreVote>(1).Single().Because.ShouldBe(bed.Told[4]);
        bed.Leads(1, 2, 5);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(500, "somebody leads: there is nothing to stand for");
    }

    // Who was for it then may hear a master by now.
    [Fact]
    public void PreVotes_OfAnEarlierTry_CountNot()
    {
        var bed = new RaftBed(5);
        bed.Wakes(bed.WakesIn);
        bed.Comes(1, new Message.PreVoteReply(new Term(2), RaftBed.Seat(1).Disk, true));
        bed.Wakes(bed.WakesIn);
        bed.Comes(2, new Message.PreVoteReply(new Term(2), RaftBed.Seat(2).Disk, true));
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        bed.Comes(3, new Message.PreVoteReply(new Term(2), RaftBed.Seat(3).Disk, true));
        bed.Raft.Role.ShouldBe(RaftRole.Candidate);
    }

    // S1: two that stand at once must not vote for each other.
    [Fact]
    public void Candidate_HasVotedForItself_AndForNobodyElseInThatTerm()
    {
        var bed = new RaftBed();
        bed.Wakes(bed.WakesIn);
        bed.Comes(1, new Message.PreVoteReply(new Term(2), RaftBed.Seat(1).Disk, true), 300);
        bed.Raft.Role.ShouldBe(RaftRole.Candidate);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(
            1_000,
            "its time begins anew with its candidacy, and is the second one"
        );
        bed.Comes(
            2,
            new Message.RequestVote(new Term(2), RaftBed.Seat(2).Disk, new LogIndex(9), new Term(1), null, true)
        );
        bed.Said<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
        bed.Raft.Role.ShouldBe(RaftRole.Candidate);
    }

    [Fact]
    public void Voter_ThatItsMasterHandsOverTo_StandsAtOnce_AndSaysSo()
    {
        var bed = new RaftBed();
        bed.Leads(1, 1, 5);
        bed.Told[1] = RaftBed.Word(1);
        bed.Comes(1, new Message.TimeoutNow(new Term(1), bed.Now));
        (bed.Raft.Role, bed.Raft.Term, bed.Raft.Leader).ShouldBe((RaftRole.Candidate, new Term(2), null));
        bed.Asked<Message.RequestVote>().ShouldBe([1, 2]);
        bed.Said<Message.RequestVote>(2)
            .ShouldBe([
                new Message.RequestVote(new Term(2), RaftBed.Seat(0).Disk, new LogIndex(5), new Term(1), null, true),
            ]);
        bed.Wakes(bed.WakesIn);
        bed.Comes(1, new Message.PreVoteReply(new Term(3), RaftBed.Seat(1).Disk, true));
        bed.Said<Message.RequestVote>(2).Single().Transfer.ShouldBeFalse("the second time it stands by itself");
    }

    // Somebody with an older log misses a leader, too: that brings the own candidacy nearer, and never puts it off.
    [Fact]
    public void Voter_ThatAnotherCannotReplace_StandsNoLaterForIt()
    {
        for (var seed = 1ul; seed <= 20; seed++)
        {
            var bed = new RaftBed(seed: seed);
            bed.Passes(bed.WakesIn - 10);
            bed.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(4), new Term(1), null));
            bed.Said<Message.PreVoteReply>(1).Single().Granted.ShouldBeFalse();
            bed.WakesIn.ShouldBe(10, 0.001);
        }
    }

    [Fact]
    public void Votes_OfTheFirstSeat_CountAsAnyOther()
    {
        var bed = new RaftBed(self: 1);
        bed.Wakes(bed.WakesIn);
        bed.Comes(0, new Message.PreVoteReply(new Term(2), RaftBed.Seat(0).Disk, true));
        bed.Raft.Role.ShouldBe(RaftRole.Candidate);
        bed.Comes(0, new Message.RequestVoteReply(new Term(2), RaftBed.Seat(0).Disk, true));
        bed.Raft.Role.ShouldBe(RaftRole.Leader);
    }

    // Whoever stood in vain waits longer and longer, and no vote that it gives makes it hurry: only that nobody else can be elected.
    [Theory]
    [InlineData(5, false)]
    [InlineData(4, true)]
    public void Voter_ThatStoodInVain_HurriesOnlyIfTheOtherCannotBeElected(int othersLog, bool hurries)
    {
        var bed = new RaftBed();
        for (var time = 0; time < 4; time++)
        {
            bed.Wakes(bed.WakesIn);
        }

        bed.WakesIn.ShouldBeGreaterThan(3_000);
        bed.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(othersLog), new Term(1), null), 1_000);

        // Whom it would vote for, it lets go first for a beat.
        bed.Wakes(100);
        (bed.WakesIn < 700).ShouldBe(hurries);
    }

    [Theory]
    [InlineData(3, 290, 30, 300)]
    [InlineData(0, 20, 120, 60)]
    public void Voter_WhoseMasterBeatsAfterAll_LooksAgainInItsTurn(int self, int beatMs, int wokenMs, double inMs)
    {
        var bed = TheLeaderIsToldToDie(self, leader: 4);
        bed.Leads(4, 1, 5, beatMs);
        bed.WakesIn.ShouldBe(wokenMs);
        bed.Wakes(wokenMs);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
        bed.WakesIn.ShouldBe(inMs);
    }

    [Fact]
    public void Voter_ThatStandsBecauseOfAWord_AndIsHandedTheLead_NeedsTheWordNoMore()
    {
        var bed = TheLeaderIsToldToDie(self: 0, leader: 4, toldAfterMs: 200);
        bed.Wakes();
        bed.Comes(4, new Message.TimeoutNow(new Term(1), bed.Now));
        bed.Said<Message.RequestVote>(1)
            .Single()
            .ShouldSatisfyAllConditions(asked => asked.Because.ShouldBeNull(), asked => asked.Transfer.ShouldBeTrue());
    }
}
