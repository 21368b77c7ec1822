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
    public void Voter_CampaignsInItsVotersPartOfTheTimeout(int voters, int position, int from, int until)
    {
        double[] after =
        [
            .. Enumerable.Range(1, 40).Select(seed => new RaftFixture(voters, position, seed: (ulong)seed).WakesIn),
        ];
        after.ShouldAllBe(ms => ms >= from && ms < until);
        (after.Max() - after.Min()).ShouldBeGreaterThan((until - from) * 0.8);
    }

    [Fact]
    public void NodeWithoutAVote_NeverCampaigns()
    {
        var fixture = new RaftFixture(self: 4);
        fixture.Raft.NextWake.ShouldBe(Instant.Never);
        fixture.Wakes(5_000);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
    }

    [Fact]
    public void Voter_CampaignsAtItsInstantAndNotBefore_AndAsksAllOthers()
    {
        var fixture = new RaftFixture();
        fixture.Leads(1, 1, 5);
        var until = fixture.WakesIn;
        fixture.Wakes(until - 0.001);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        fixture.Wakes(0.001);
        (fixture.Raft.Role, fixture.Raft.Leader).ShouldBe((RaftRole.PreCandidate, null));
        fixture.Asked<Message.PreVote>().ShouldBe([1, 2]);
        fixture
            .Sent<Message.PreVote>(1)
            .ShouldBe([
                new Message.PreVote(new Term(2), RaftFixture.Voter(0).Disk, new LogIndex(5), new Term(1), null),
            ]);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    public void Master_HasTheVotesOfMoreThanHalf(int voters, int others)
    {
        var fixture = new RaftFixture(voters);
        fixture.Wakes(fixture.WakesIn);
        Votes(new Message.PreVoteReply(new Term(2), default, true), RaftRole.PreCandidate);
        fixture.Raft.Term.ShouldBe(new Term(2));
        Votes(new Message.RequestVoteReply(new Term(2), default, true), RaftRole.Candidate);
        fixture.Raft.IsLeader.ShouldBeTrue();
        fixture.Led.ShouldBe([true]);

        void Votes(Message vote, RaftRole until)
        {
            for (var other = 1; other <= others; other++)
            {
                fixture.Raft.Role.ShouldBe(until);
                var disk = RaftFixture.Voter(other).Disk;
                fixture.Comes(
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
    private static RaftFixture TheLeaderIsReportedFailing(
        int self,
        int leader,
        int reportedAfterMs = 10,
        Action<RaftFixture>? but = null
    )
    {
        var fixture = new RaftFixture(5, self);
        fixture.Leads(leader, 1, 5);
        fixture.Passes(reportedAfterMs);
        fixture.Reported[leader] = RaftFixture.Report(leader);
        but?.Invoke(fixture);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        return fixture;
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
    public void Voter_ToldThatItsMasterDies_CampaignsWhenItMissesIt_InTheOrderOfTheLive(
        int self,
        int leader,
        int reportedAfterMs,
        string unheard,
        string output,
        double inMs
    )
    {
        var fixture = TheLeaderIsReportedFailing(self, leader, reportedAfterMs, fixture =>
        {
            fixture.Unheard.UnionWith(Numbers(unheard));
            foreach (var node in Numbers(output))
            {
                fixture.Reported[node] = RaftFixture.Report(node);
            }
        });
        Math.Max(0, fixture.WakesIn).ShouldBe(inMs);
        if (inMs > 0)
        {
            fixture.Wakes(inMs - 0.001);
            fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        }

        fixture.Wakes(inMs > 0 ? 0.001 : 0);
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Sent<Message.PreVote>(2 == self ? 1 : 2).Single().Because.ShouldBe(fixture.Reported[leader]);
        fixture.Raft.Leader.ShouldBe(new NodeId(leader), "it is told to die, and may go on");

        static IEnumerable<int> Numbers(string text) =>
            text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse);
    }

    [Fact]
    public void Voter_ThatHearsItsMasterAfterTheReport_WaitsUntilItMissesItAgain()
    {
        var fixture = TheLeaderIsReportedFailing(self: 1, leader: 4);
        fixture.Leads(4, 1, 5, afterMs: 100);
        fixture.Wakes(100);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        fixture.WakesIn.ShouldBe(110, "a beat and a half after the last one, and its turn");
        fixture.Wakes(110);
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void Voter_WhoseReportOnTheMasterIsTakenBack_DoesNotCampaign()
    {
        var fixture = TheLeaderIsReportedFailing(self: 0, leader: 4);
        fixture.Reported.Clear();
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.WakesIn.ShouldBeGreaterThan(400);
        fixture = TheLeaderIsReportedFailing(self: 0, leader: 4);
        fixture.Reported.Clear();
        fixture.Wakes(140);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        fixture.WakesIn.ShouldBeGreaterThan(300);
    }

    // Having stood in vain: by seat, whoever is heard, until somebody is elected.
    [Theory]
    [InlineData(0, false, 300)]
    [InlineData(2, false, 420)]
    [InlineData(0, true, 600)]
    public void Voter_ThatStoodBecauseOfAReportInVain_CampaignsAgainByItsVote(
        int self,
        bool isReportedItself,
        double inMs
    )
    {
        var fixture = TheLeaderIsReportedFailing(self, 4, reportedAfterMs: 200);
        if (isReportedItself)
        {
            fixture.Reported[self] = RaftFixture.Report(self);
        }

        fixture.Wakes(Math.Max(0, fixture.WakesIn));
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        if (isReportedItself)
        {
            fixture.WakesIn.ShouldBeInRange(500, inMs, "its turn comes after all others'");
            return;
        }

        fixture.WakesIn.ShouldBe(inMs);
        fixture.Wakes(inMs);
        fixture.Sent<Message.PreVote>(3).Length.ShouldBe(1);
    }

    [Theory]
    [InlineData(499.999, false)]
    [InlineData(500, true)]
    public void Vote_IsGivenOnceTheMasterIsMissedForTheLeastTimeout(double afterMs, bool isGiven)
    {
        var fixture = new RaftFixture(self: 2);
        fixture.Leads(0, 1, 5);
        fixture.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(5), new Term(1), null), afterMs);
        fixture.Sent<Message.PreVoteReply>(1).Single().Granted.ShouldBe(isGiven);
        fixture.Comes(1, new Message.RequestVote(new Term(2), default, new LogIndex(5), new Term(1), null, false));
        fixture.Sent<Message.RequestVoteReply>(1).Length.ShouldBe(isGiven ? 1 : 0);
    }

    [Theory]
    [InlineData(149.999, false)]
    [InlineData(150, true)]
    public void Vote_BecauseOfTheMastersDeath_IsGivenOnceABeatAndAHalfAreMissed(double afterMs, bool isGiven)
    {
        var fixture = new RaftFixture(self: 2);
        fixture.Leads(0, 1, 5);
        fixture.Reported[0] = RaftFixture.Report(0);
        fixture.Comes(
            1,
            new Message.PreVote(new Term(2), default, new LogIndex(5), new Term(1), fixture.Reported[0]),
            afterMs
        );
        fixture.Sent<Message.PreVoteReply>(1).Single().Granted.ShouldBe(isGiven);
    }

    // The vote is a promise until the term is over; who has given it waits for whom it was given to.
    [Fact]
    public void Voter_ThatHasVoted_BeginsItsTimeAgain()
    {
        var fixture = new RaftFixture(self: 2);
        fixture.Comes(1, new Message.RequestVote(new Term(2), default, new LogIndex(5), new Term(1), null, false), 600);
        fixture.Sent<Message.RequestVoteReply>(1).Single().Granted.ShouldBeTrue();
        fixture.WakesIn.ShouldBeInRange(700, 800);
        fixture.Comes(0, new Message.RequestVote(new Term(2), default, new LogIndex(5), new Term(1), null, false), 400);
        fixture.Sent<Message.RequestVoteReply>(0).Single().Granted.ShouldBeFalse();
        fixture.WakesIn.ShouldBeInRange(300, 400);
    }

    // A further word says nothing new: it stands because of the first one until somebody is elected.
    [Fact]
    public void Candidate_BecauseOfAReport_KeepsItsNextTryWhenThatIsSaidAgain()
    {
        var fixture = TheLeaderIsReportedFailing(self: 0, leader: 4, reportedAfterMs: 200);
        fixture.Wakes();
        fixture.Comes(1, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(1).Disk, true));
        fixture.Comes(2, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(2).Disk, true));
        (fixture.Raft.Role, fixture.Raft.Leader).ShouldBe((RaftRole.Candidate, null));
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.StandsOn().ShouldBe(300);
        fixture.Sent<Message.PreVote>(1).Single().Because.ShouldBe(fixture.Reported[4]);
        fixture.Leads(1, 2, 5);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(500, "somebody leads: there is nothing to stand for");
    }

    // Who was for it then may hear a master by now.
    [Fact]
    public void PreVotes_OfAnEarlierTry_CountNot()
    {
        var fixture = new RaftFixture(5);
        fixture.Wakes(fixture.WakesIn);
        fixture.Comes(1, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(1).Disk, true));
        fixture.Wakes(fixture.WakesIn);
        fixture.Comes(2, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(2).Disk, true));
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Comes(3, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(3).Disk, true));
        fixture.Raft.Role.ShouldBe(RaftRole.Candidate);
    }

    // S1: two that stand at once must not vote for each other.
    [Fact]
    public void Candidate_HasVotedForItself_AndForNobodyElseInThatTerm()
    {
        var fixture = new RaftFixture();
        fixture.Wakes(fixture.WakesIn);
        fixture.Comes(1, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(1).Disk, true), 300);
        fixture.Raft.Role.ShouldBe(RaftRole.Candidate);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(
            1_000,
            "its time begins anew with its candidacy, and is the second one"
        );
        fixture.Comes(
            2,
            new Message.RequestVote(new Term(2), RaftFixture.Voter(2).Disk, new LogIndex(9), new Term(1), null, true)
        );
        fixture.Sent<Message.RequestVoteReply>(2).Single().Granted.ShouldBeFalse();
        fixture.Raft.Role.ShouldBe(RaftRole.Candidate);
    }

    [Fact]
    public void Voter_ThatItsMasterHandsOverTo_CampaignsAtOnce_AndSaysSo()
    {
        var fixture = new RaftFixture();
        fixture.Leads(1, 1, 5);
        fixture.Reported[1] = RaftFixture.Report(1);
        fixture.Comes(1, new Message.TimeoutNow(new Term(1), fixture.Now));
        (fixture.Raft.Role, fixture.Raft.Term, fixture.Raft.Leader).ShouldBe((RaftRole.Candidate, new Term(2), null));
        fixture.Asked<Message.RequestVote>().ShouldBe([1, 2]);
        fixture
            .Sent<Message.RequestVote>(2)
            .ShouldBe([
                new Message.RequestVote(
                    new Term(2),
                    RaftFixture.Voter(0).Disk,
                    new LogIndex(5),
                    new Term(1),
                    null,
                    true
                ),
            ]);
        fixture.Wakes(fixture.WakesIn);
        fixture.Comes(1, new Message.PreVoteReply(new Term(3), RaftFixture.Voter(1).Disk, true));
        fixture.Sent<Message.RequestVote>(2).Single().Transfer.ShouldBeFalse("the second time it stands by itself");
    }

    // Somebody with an older log misses a leader, too: that brings the own candidacy nearer, and never puts it off.
    [Fact]
    public void Voter_ThatAnotherCannotReplace_CampaignsNoLaterForIt()
    {
        for (var seed = 1ul; seed <= 20; seed++)
        {
            var fixture = new RaftFixture(seed: seed);
            fixture.Passes(fixture.WakesIn - 10);
            fixture.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(4), new Term(1), null));
            fixture.Sent<Message.PreVoteReply>(1).Single().Granted.ShouldBeFalse();
            fixture.WakesIn.ShouldBe(10, 0.001);
        }
    }

    [Fact]
    public void Votes_OfTheFirstVoter_CountAsAnyOther()
    {
        var fixture = new RaftFixture(self: 1);
        fixture.Wakes(fixture.WakesIn);
        fixture.Comes(0, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(0).Disk, true));
        fixture.Raft.Role.ShouldBe(RaftRole.Candidate);
        fixture.Comes(0, new Message.RequestVoteReply(new Term(2), RaftFixture.Voter(0).Disk, true));
        fixture.Raft.Role.ShouldBe(RaftRole.Leader);
    }

    // Whoever stood in vain waits longer and longer, and no vote that it gives makes it hurry: only that nobody else can be elected.
    [Theory]
    [InlineData(5, false)]
    [InlineData(4, true)]
    public void Voter_ThatStoodInVain_HurriesOnlyIfTheOtherCannotBeElected(int othersLog, bool hurries)
    {
        var fixture = new RaftFixture();
        for (var time = 0; time < 4; time++)
        {
            fixture.Wakes(fixture.WakesIn);
        }

        fixture.WakesIn.ShouldBeGreaterThan(3_000);
        fixture.Comes(1, new Message.PreVote(new Term(2), default, new LogIndex(othersLog), new Term(1), null), 1_000);

        // Whom it would vote for, it lets go first for a beat.
        fixture.Wakes(100);
        (fixture.WakesIn < 700).ShouldBe(hurries);
    }

    [Theory]
    [InlineData(3, 290, 30, 300)]
    [InlineData(0, 20, 120, 60)]
    public void Voter_WhoseMasterBeatsAfterAll_LooksAgainInItsTurn(int self, int beatMs, int wokenMs, double inMs)
    {
        var fixture = TheLeaderIsReportedFailing(self, leader: 4);
        fixture.Leads(4, 1, 5, beatMs);
        fixture.WakesIn.ShouldBe(wokenMs);
        fixture.Wakes(wokenMs);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        fixture.WakesIn.ShouldBe(inMs);
    }

    [Fact]
    public void Voter_ThatCampaignsBecauseOfAReport_AndIsHandedTheLead_NeedsTheReportNoMore()
    {
        var fixture = TheLeaderIsReportedFailing(self: 0, leader: 4, reportedAfterMs: 200);
        fixture.Wakes();
        fixture.Comes(4, new Message.TimeoutNow(new Term(1), fixture.Now));
        fixture
            .Sent<Message.RequestVote>(1)
            .Single()
            .ShouldSatisfyAllConditions(asked => asked.Because.ShouldBeNull(), asked => asked.Transfer.ShouldBeTrue());
    }
}
