namespace ClusterRas.Protocol.Tests;

/// <summary>Last words of whom one has voted for count as a master's do (protocol.md 5, ADR 65).</summary>
public class DeadCandidateTests
{
    private const int ElectionTimeoutMs = 500;

    private readonly RaftBed bed = new(voters: 5, self: 2);

    [Fact]
    public void Voter_WhoseCandidateDies_AsksInItsTurn_CountedFromItsVote()
    {
        VotesFor(0, term: 2, afterMs: 100);
        IsToldOf(0, afterMs: 40);

        // One and a half beats, and the one seat that is left before it.
        bed.WakesIn.ShouldBe(150 + 60 - 40);
        bed.Wakes(bed.WakesIn);
        bed.Said<Message.PreVote>(1).ShouldHaveSingleItem().Because.ShouldBe(bed.Told[0]);
    }

    // Else slow disks would never elect where there is a false word on everybody.
    [Fact]
    public void Voter_ThatHadTheWordBeforeItVoted_LeavesTheCandidateItsTime()
    {
        IsToldOf(0);
        VotesFor(0, term: 2);
        IsToldOf(0);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(ElectionTimeoutMs);
    }

    [Fact]
    public void Voter_ThatHasVotedForTheNextOne_WaitsForThat()
    {
        VotesFor(0, term: 2);
        IsToldOf(0);
        VotesFor(1, term: 3, afterMs: 160);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(ElectionTimeoutMs);
    }

    [Fact]
    public void Voter_InALaterTerm_HasForgottenItsCandidate()
    {
        VotesFor(0, term: 2);
        bed.Comes(3, new Message.RequestVoteReply(new Term(3), RaftBed.Seat(3).Disk, false));
        IsToldOf(0);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(ElectionTimeoutMs);
    }

    // It has seen that elections take long here.
    [Fact]
    public void Voter_ThatHasStoodInVain_KeepsToItsLongerTimeout()
    {
        bed.Wakes(bed.WakesIn);
        VotesFor(0, term: 2);
        IsToldOf(0);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(2 * ElectionTimeoutMs);
    }

    private void VotesFor(int node, int term, double afterMs = 0)
    {
        var request = new Message.RequestVote(
            new Term(term),
            RaftBed.Seat(node).Disk,
            bed.Last,
            new Term(1),
            null,
            false
        );
        bed.Comes(node, request, afterMs);
        bed.Said<Message.RequestVoteReply>(node).ShouldHaveSingleItem().Granted.ShouldBeTrue();
    }

    private void IsToldOf(int node, double afterMs = 0)
    {
        bed.Told[node] = RaftBed.Word(node);
        bed.Does(afterMs, bed.Raft.ConsiderLastWords);
    }
}
