using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who stands because of its master's last words and is refused does not sit out its first try (protocol.md 5, ADR 52, 63).</summary>
public class RefusedTryTests
{
    // A beat, and 60 ms for each of the two before it.
    private const int TurnMs = 220;

    // 60 ms for each of five voters, and for two seats.
    private const int TryMs = 420;

    private readonly RaftBed bed = new(voters: 5, self: 2);

    public RefusedTryTests() => bed.Leads(from: 4, term: 1, committed: 5);

    [Fact]
    public void PreCandidate_ThatIsRefused_AsksAgainAfterItsTurn()
    {
        AsksByWord();
        Answers(0, isGranted: false);
        Answers(1, isGranted: false, afterMs: 20);
        bed.WakesIn.ShouldBe(TurnMs - 20);
        bed.Wakes(bed.WakesIn);
        bed.Asked<Message.PreVote>().ShouldBe([0, 1, 3, 4]);
    }

    [Fact]
    public void Candidate_ThatIsRefused_AsksAgainAfterItsTurn()
    {
        AsksByWord();
        Stands();
        IsRefusedAVote(term: 2);
        bed.StandsOn().ShouldBe(TurnMs);
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void Candidate_RefusedInAnEarlierTermOrBeforeItStood_HasAllItsTime()
    {
        AsksByWord();
        Answers(3, isGranted: false, afterMs: 30);
        Stands();
        Answers(3, isGranted: false);
        IsRefusedAVote(term: 1);
        bed.StandsOn().ShouldBe(TryMs);
    }

    [Fact]
    public void Candidate_WithAWord_AsksWithEachBeatForTheVotesThatItLacks()
    {
        AsksByWord();
        Stands();
        var request = bed.Said<Message.RequestVote>(0).ShouldHaveSingleItem();
        bed.Comes(1, new Message.RequestVoteReply(new Term(2), RaftBed.Seat(1).Disk, true));
        for (var beat = 0; beat < 2; beat++)
        {
            bed.WakesIn.ShouldBe(100);
            bed.Wakes(100);
            bed.Asked<Message.RequestVote>().ShouldBe([0, 3, 4]);
            bed.Said<Message.RequestVote>().ShouldAllBe(again => again == request);
        }

        bed.Leads(from: 0, term: 2, committed: 5);
        bed.Wakes(100);
        bed.Asked<Message.RequestVote>().ShouldBeEmpty();
    }

    [Theory]
    [InlineData(-1, false, true)]
    [InlineData(0, false, false)]
    [InlineData(-1, true, false)]
    public void Voter_ThatRefusesACandidateForItsLog_StillStandsInItsTurn(int longerBy, bool isTransfer, bool stands)
    {
        bed.Told[4] = RaftBed.Word(4);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        var (turn, last) = (bed.WakesIn, new LogIndex(bed.Last.Value + longerBy));
        bed.Comes(
            0,
            new Message.RequestVote(new Term(2), RaftBed.Seat(0).Disk, last, new Term(1), bed.Told[4], isTransfer),
            150
        );
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.Wakes(turn - 150);
        bed.Said<Message.PreVote>(1).Any(ask => ask.Because == bed.Told[4]).ShouldBe(stands);
    }

    [Fact]
    public void Witness_ThatRefusesACandidateBeforeAnyTimerHasRun_StandsByItsWord()
    {
        bed.Told[4] = RaftBed.Word(4);
        var last = new LogIndex(bed.Last.Value - 1);
        bed.Comes(
            0,
            new Message.RequestVote(new Term(2), RaftBed.Seat(0).Disk, last, new Term(1), bed.Told[4], false),
            150
        );
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.Wakes(bed.WakesIn);
        bed.Said<Message.PreVote>(1).ShouldContain(ask => ask.Because == bed.Told[4]);
    }

    [Fact]
    public void Candidate_WithoutAWord_AsksOnce()
    {
        bed.Wakes(bed.WakesIn);
        Stands();
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }

    [Theory]
    [InlineData(0, 90, TurnMs)]
    [InlineData(0, 210, TryMs - 210)]
    [InlineData(-1, 90, TurnMs - 90)]
    public void PreCandidate_ThatIsRefusedAndWouldVoteForALaterSeat_LeavesItATurn_WithinItsTry(
        int longerBy,
        int afterMs,
        int waitsMs
    )
    {
        AsksByWord();
        Answers(0, isGranted: false);
        var last = new LogIndex(bed.Last.Value + longerBy);
        bed.Comes(3, new Message.PreVote(new Term(2), RaftBed.Seat(3).Disk, last, new Term(1), bed.Told[4]), afterMs);
        bed.WakesIn.ShouldBe(waitsMs);
    }

    [Theory]
    [InlineData(2, 150, true, true)]
    [InlineData(2, 149, true, false)]
    [InlineData(1, 150, true, false)]
    [InlineData(2, 150, false, false)]
    public void Voter_ThatHasMissedAWholeMaster_TakesTheWordOnThatOne(
        int lastTerm,
        int afterMs,
        bool hasWord,
        bool votes
    )
    {
        var (disk, word) = (RaftBed.Seat(0).Disk, hasWord ? RaftBed.Word(3) : null);
        bed.Comes(0, new Message.PreVote(new Term(3), disk, bed.Last.Next, new Term(lastTerm), word), afterMs);
        bed.Said<Message.PreVoteReply>(0).ShouldHaveSingleItem().Granted.ShouldBe(votes);
        bed.Comes(0, new Message.RequestVote(new Term(3), disk, bed.Last.Next, new Term(lastTerm), word, false));
        bed.Said<Message.RequestVoteReply>(0).Any(static reply => reply.Granted).ShouldBe(votes);
    }

    // Slow disks need one try in full, and a short one is no reason for a longer one.
    [Fact]
    public void Voter_ThatHasAskedAgain_HasTheTimeOfAFirstTry_AndIsNotHurriedAgain()
    {
        AsksByWord();
        Answers(0, isGranted: false);
        bed.Wakes(TurnMs);
        Answers(0, isGranted: false);
        bed.WakesIn.ShouldBe(TryMs);
        bed.Wakes(TryMs);
        Answers(0, isGranted: false);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }

    [Fact]
    public void Voter_ThatIsRefusedAndThenVotesForAnother_LeavesThatOneItsTime()
    {
        AsksByWord();
        Answers(0, isGranted: false);
        var other = RaftBed.Seat(0).Disk;
        bed.Comes(0, new Message.RequestVote(new Term(2), other, bed.Last, new Term(1), bed.Told[4], false));
        bed.WakesIn.ShouldBe(TryMs);
    }

    [Fact]
    public void PreCandidate_WithoutAWord_IsNotHurried()
    {
        bed.Wakes(bed.WakesIn);
        var due = bed.WakesIn;
        Answers(0, isGranted: false);
        bed.WakesIn.ShouldBe(due);
    }

    [Fact]
    public void PreCandidate_WhoseWordIsVoidByThen_DoesNotAskAgain()
    {
        AsksByWord();
        Answers(0, isGranted: false);
        bed.Told.Clear();
        bed.Wakes(TurnMs);
        bed.Asked<Message.PreVote>().ShouldBeEmpty();
        bed.WakesIn.ShouldBeGreaterThan(0);
    }

    private void AsksByWord()
    {
        bed.Told[4] = RaftBed.Word(4);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.Wakes(bed.WakesIn);
        bed.WakesIn.ShouldBe(TryMs);
    }

    private void Answers(int voter, bool isGranted, double afterMs = 0) =>
        bed.Comes(
            voter,
            new Message.PreVoteReply(new Term(isGranted ? 2 : 1), RaftBed.Seat(voter).Disk, isGranted),
            afterMs
        );

    private void Stands()
    {
        Answers(0, isGranted: true);
        Answers(1, isGranted: true);
        bed.Raft.Role.ShouldBe(RaftRole.Candidate);
    }

    private void IsRefusedAVote(int term) =>
        bed.Comes(3, new Message.RequestVoteReply(new Term(term), RaftBed.Seat(3).Disk, false));
}
