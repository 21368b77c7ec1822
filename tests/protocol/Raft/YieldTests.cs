using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Of two voters that would stand at once, one lets the other go first (protocol.md 5, ADR 51).</summary>
public class YieldTests
{
    // A beat, and 60 ms for each of the two before it.
    private const int YieldMs = 220;

    private readonly RaftFixture fixture = new(voters: 5, self: 2);

    [Fact]
    public void Voter_ThatWouldVoteForAnother_AsksOnlyWhenThatOneHasHadItsTime()
    {
        IsAskedBy(3, fixture.WakesIn - 1);
        fixture.WakesIn.ShouldBe(YieldMs);
        fixture.Wakes(YieldMs - 1);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        fixture.Wakes(1);
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void Voter_AskedAgainAndAgain_WaitsNoLonger()
    {
        IsAskedBy(3, fixture.WakesIn - 1);
        IsAskedBy(3, 100);
        IsAskedBy(4, 100);
        fixture.WakesIn.ShouldBe(YieldMs - 200);
    }

    [Fact]
    public void Voter_ThatYieldsLongBeforeItsTime_StandsNoSoonerAndNoLater()
    {
        var due = fixture.WakesIn;
        IsAskedBy(3);
        fixture.Wakes(YieldMs);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
        fixture.WakesIn.ShouldBe(due - YieldMs, tolerance: 0.001);
    }

    [Fact]
    public void Voter_ThatRefuses_YieldsToNobody()
    {
        var due = fixture.WakesIn;
        IsAskedBy(0, longerBy: -1, isGranted: false);
        fixture.Wakes(due);
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Theory]
    [InlineData(1, 0, RaftRole.PreCandidate)]
    [InlineData(3, 0, RaftRole.Candidate)]
    [InlineData(3, 1, RaftRole.PreCandidate)]
    public void TwoThatAskAtOnce_TheNewerLogGoesOn_OrElseTheEarlierVoter(int other, int longerBy, RaftRole then)
    {
        fixture.Wakes(fixture.WakesIn);
        IsAskedBy(other, longerBy: longerBy);
        HasAMajority();
        fixture.Raft.Role.ShouldBe(then);
    }

    [Fact]
    public void PreCandidate_ThatHasYieldedInVain_StandsWithTheYesesThatItHas()
    {
        fixture.Wakes(fixture.WakesIn);
        IsAskedBy(1);
        HasAMajority();
        fixture.Wakes(YieldMs);
        fixture.Asked<Message.RequestVote>().ShouldBe([0, 1, 3, 4]);
    }

    [Fact]
    public void PreCandidate_ThatHasYieldedAndHearsAMaster_DoesNotStand()
    {
        fixture.Wakes(fixture.WakesIn);
        IsAskedBy(1);
        HasAMajority();
        fixture.Leads(from: 4, term: 1, committed: 5, afterMs: 10);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
        fixture.Wakes(YieldMs);
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
    }

    // The master may be back, and its beats be waiting.
    [Fact]
    public void PreCandidate_ThatHasYieldedAndWasPaused_DoesNotStandWithOldYeses()
    {
        fixture.Wakes(fixture.WakesIn);
        IsAskedBy(1);
        HasAMajority();
        fixture.Does(YieldMs + 5_000, () => fixture.Raft.OnPaused(TimeSpan.FromSeconds(5)));
        fixture.Wakes();
        fixture.Raft.Term.ShouldBe(new Term(1));
    }

    [Fact]
    public void Candidate_ThatHasYieldedBefore_HasAllTheTimeOfATryForItsVotes()
    {
        fixture.Leads(from: 4, term: 1, committed: 5);
        fixture.Reported[4] = RaftFixture.Report(4);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.Wakes(fixture.WakesIn);
        var ofATry = fixture.WakesIn;
        IsAskedBy(1, because: fixture.Reported[4]);
        HasAMajority();
        fixture.Wakes(YieldMs);
        fixture.StandsOn().ShouldBe(ofATry);
    }

    private void IsAskedBy(
        int other,
        double afterMs = 0,
        int longerBy = 0,
        bool isGranted = true,
        Report? because = null
    )
    {
        var last = new LogIndex(fixture.Last.Value + longerBy);
        fixture.Comes(
            other,
            new Message.PreVote(new Term(2), RaftFixture.Voter(other).Disk, last, new Term(1), because),
            afterMs
        );
        fixture.Sent<Message.PreVoteReply>(other).ShouldHaveSingleItem().Granted.ShouldBe(isGranted);
    }

    private void HasAMajority()
    {
        foreach (var voter in (int[])[0, 4])
        {
            fixture.Comes(voter, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(voter).Disk, true));
        }
    }
}
