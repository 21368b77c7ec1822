namespace ClusterRas.Protocol.Tests;

/// <summary>Last words of whom one has voted for count as a master's do (protocol.md 5, ADR 65).</summary>
public class DeadCandidateTests
{
    private const int ElectionTimeoutMs = 500;

    private readonly RaftFixture fixture = new(voters: 5, self: 2);

    [Fact]
    public void Voter_WhoseCandidateDies_AsksInItsTurn_CountedFromItsVote()
    {
        VotesFor(0, term: 2, afterMs: 100);
        IsFailureReported(0, afterMs: 40);

        // One and a half beats, and the one seat that is left before it.
        fixture.WakesIn.ShouldBe(150 + 60 - 40);
        fixture.Wakes(fixture.WakesIn);
        fixture.Sent<Message.PreVote>(1).ShouldHaveSingleItem().Because.ShouldBe(fixture.Reported[0]);
    }

    // Else slow disks would never elect where there is a false word on everybody.
    [Fact]
    public void Voter_ThatHadTheReportBeforeItVoted_LeavesTheCandidateItsTime()
    {
        IsFailureReported(0);
        VotesFor(0, term: 2);
        IsFailureReported(0);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(ElectionTimeoutMs);
    }

    [Fact]
    public void Voter_ThatHasVotedForTheNextOne_WaitsForThat()
    {
        VotesFor(0, term: 2);
        IsFailureReported(0);
        VotesFor(1, term: 3, afterMs: 160);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(ElectionTimeoutMs);
    }

    [Fact]
    public void Voter_InALaterTerm_HasForgottenItsCandidate()
    {
        VotesFor(0, term: 2);
        fixture.Comes(3, new Message.RequestVoteReply(new Term(3), RaftFixture.Voter(3).Disk, false));
        IsFailureReported(0);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(ElectionTimeoutMs);
    }

    // It has seen that elections take long here.
    [Fact]
    public void Voter_ThatHasStoodInVain_KeepsToItsLongerTimeout()
    {
        fixture.Wakes(fixture.WakesIn);
        VotesFor(0, term: 2);
        IsFailureReported(0);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(2 * ElectionTimeoutMs);
    }

    private void VotesFor(int node, int term, double afterMs = 0)
    {
        var request = new Message.RequestVote(
            new Term(term),
            RaftFixture.Voter(node).Disk,
            fixture.Last,
            new Term(1),
            null,
            false
        );
        fixture.Comes(node, request, afterMs);
        fixture.Sent<Message.RequestVoteReply>(node).ShouldHaveSingleItem().Granted.ShouldBeTrue();
    }

    private void IsFailureReported(int node, double afterMs = 0)
    {
        fixture.Reported[node] = RaftFixture.Report(node);
        fixture.Does(afterMs, fixture.Raft.ConsiderFailureReports);
    }
}
