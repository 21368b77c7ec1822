using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Of two voters that would stand at once, one lets the other go first (protocol.md 5, ADR 51).</summary>
public class YieldTests
{
    // A beat, and 60 ms for each of the two before it.
    private const int YieldMs = 220;

    private readonly RaftBed bed = new(voters: 5, self: 2);

    [Fact]
    public void Voter_ThatWouldVoteForAnother_AsksOnlyWhenThatOneHasHadItsTime()
    {
        IsAskedBy(3, bed.WakesIn - 1);
        bed.WakesIn.ShouldBe(YieldMs);
        bed.Wakes(YieldMs - 1);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
        bed.Wakes(1);
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void Voter_AskedAgainAndAgain_WaitsNoLonger()
    {
        IsAskedBy(3, bed.WakesIn - 1);
        IsAskedBy(3, 100);
        IsAskedBy(4, 100);
        bed.WakesIn.ShouldBe(YieldMs - 200);
    }

    [Fact]
    public void Voter_ThatYieldsLongBeforeItsTime_StandsNoSoonerAndNoLater()
    {
        var due = bed.WakesIn;
        IsAskedBy(3);
        bed.Wakes(YieldMs);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
        bed.WakesIn.ShouldBe(due - YieldMs, tolerance: 0.001);
    }

    [Fact]
    public void Voter_ThatRefuses_YieldsToNobody()
    {
        var due = bed.WakesIn;
        IsAskedBy(0, longerBy: -1, isGranted: false);
        bed.Wakes(due);
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Theory]
    [InlineData(1, 0, RaftRole.PreCandidate)]
    [InlineData(3, 0, RaftRole.Candidate)]
    [InlineData(3, 1, RaftRole.PreCandidate)]
    public void TwoThatAskAtOnce_TheNewerLogGoesOn_OrElseTheEarlierSeat(int other, int longerBy, RaftRole then)
    {
        bed.Wakes(bed.WakesIn);
        IsAskedBy(other, longerBy: longerBy);
        HasAMajority();
        bed.Raft.Role.ShouldBe(then);
    }

    [Fact]
    public void PreCandidate_ThatHasYieldedInVain_StandsWithTheYesesThatItHas()
    {
        bed.Wakes(bed.WakesIn);
        IsAskedBy(1);
        HasAMajority();
        bed.Wakes(YieldMs);
        bed.Asked<Message.RequestVote>().ShouldBe([0, 1, 3, 4]);
    }

    [Fact]
    public void PreCandidate_ThatHasYieldedAndHearsAMaster_DoesNotStand()
    {
        bed.Wakes(bed.WakesIn);
        IsAskedBy(1);
        HasAMajority();
        bed.Leads(from: 4, term: 1, committed: 5, afterMs: 10);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
        bed.Wakes(YieldMs);
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
    }

    // The master may be back, and its beats be waiting.
    [Fact]
    public void PreCandidate_ThatHasYieldedAndWasPaused_DoesNotStandWithOldYeses()
    {
        bed.Wakes(bed.WakesIn);
        IsAskedBy(1);
        HasAMajority();
        bed.Does(YieldMs + 5_000, () => bed.Raft.OnPaused(TimeSpan.FromSeconds(5)));
        bed.Wakes();
        bed.Raft.Term.ShouldBe(new Term(1));
    }

    [Fact]
    public void Candidate_ThatHasYieldedBefore_HasAllTheTimeOfATryForItsVotes()
    {
        bed.Leads(from: 4, term: 1, committed: 5);
        bed.Told[4] = RaftBed.Word(4);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.Wakes(bed.WakesIn);
        var ofATry = bed.WakesIn;
        IsAskedBy(1, because: bed.Told[4]);
        HasAMajority();
        bed.Wakes(YieldMs);
        bed.StandsOn().ShouldBe(ofATry);
    }

    private void IsAskedBy(
        int other,
        double afterMs = 0,
        int longerBy = 0,
        bool isGranted = true,
        Report? because = null
    )
    {
        var last = new LogIndex(bed.Last.Value + longerBy);
        bed.Comes(
            other,
            new Message.PreVote(new Term(2), RaftBed.Seat(other).Disk, last, new Term(1), because),
            afterMs
        );
        bed.Said<Message.PreVoteReply>(other).ShouldHaveSingleItem().Granted.ShouldBe(isGranted);
    }

    private void HasAMajority()
    {
        foreach (var voter in (int[])[0, 4])
        {
            bed.Comes(voter, new Message.PreVoteReply(new Term(2), RaftBed.Seat(voter).Disk, true));
        }
    }
}
