using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Who stands because of its master's last words and is refused does not sit out its first try (protocol.md 5, ADR 52, 63).</summary>
public class RefusedTryTests
{
    // A beat, and 60 ms for each of the two before it.
    private const int TurnMs = 220;

    // 60 ms for each of five voters, and for two seats.
    private const int TryMs = 420;

    private readonly RaftFixture fixture = new(voters: 5, self: 2);

    public RefusedTryTests() => fixture.Leads(from: 4, term: 1, committed: 5);

    [Fact]
    public void PreCandidate_ThatIsRefused_AsksAgainAfterItsTurn()
    {
        AsksByReport();
        Answers(0, isGranted: false);
        Answers(1, isGranted: false, afterMs: 20);
        fixture.WakesIn.ShouldBe(TurnMs - 20);
        fixture.Wakes(fixture.WakesIn);
        fixture.Asked<Message.PreVote>().ShouldBe([0, 1, 3, 4]);
    }

    [Fact]
    public void Candidate_ThatIsRefused_AsksAgainAfterItsTurn()
    {
        AsksByReport();
        Campaigns();
        IsRefusedAVote(term: 2);
        fixture.StandsOn().ShouldBe(TurnMs);
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
    }

    [Fact]
    public void Candidate_RefusedInAnEarlierTermOrBeforeItStood_HasAllItsTime()
    {
        AsksByReport();
        Answers(3, isGranted: false, afterMs: 30);
        Campaigns();
        Answers(3, isGranted: false);
        IsRefusedAVote(term: 1);
        fixture.StandsOn().ShouldBe(TryMs);
    }

    [Fact]
    public void Candidate_WithAReport_AsksWithEachBeatForTheVotesThatItLacks()
    {
        AsksByReport();
        Campaigns();
        var request = fixture.Sent<Message.RequestVote>(0).ShouldHaveSingleItem();
        fixture.Comes(1, new Message.RequestVoteReply(new Term(2), RaftFixture.Voter(1).Disk, true));
        for (var beat = 0; beat < 2; beat++)
        {
            fixture.WakesIn.ShouldBe(100);
            fixture.Wakes(100);
            fixture.Asked<Message.RequestVote>().ShouldBe([0, 3, 4]);
            fixture.Sent<Message.RequestVote>().ShouldAllBe(again => again == request);
        }

        fixture.Leads(from: 0, term: 2, committed: 5);
        fixture.Wakes(100);
        fixture.Asked<Message.RequestVote>().ShouldBeEmpty();
    }

    [Theory]
    [InlineData(-1, false, true)]
    [InlineData(0, false, false)]
    [InlineData(-1, true, false)]
    public void Voter_ThatRefusesACandidateForItsLog_StillCampaignsInItsTurn(int longerBy, bool isTransfer, bool stands)
    {
        fixture.Reported[4] = RaftFixture.Report(4);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        var (turn, last) = (fixture.WakesIn, new LogIndex(fixture.Last.Value + longerBy));
        fixture.Comes(
            0,
            new Message.RequestVote(
                new Term(2),
                RaftFixture.Voter(0).Disk,
                last,
                new Term(1),
                fixture.Reported[4],
                isTransfer
            ),
            150
        );
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.Wakes(turn - 150);
        fixture.Sent<Message.PreVote>(1).Any(ask => ask.Because == fixture.Reported[4]).ShouldBe(stands);
    }

    [Fact]
    public void Witness_ThatRefusesACandidateBeforeAnyTimerHasRun_CampaignsByItsReport()
    {
        fixture.Reported[4] = RaftFixture.Report(4);
        var last = new LogIndex(fixture.Last.Value - 1);
        fixture.Comes(
            0,
            new Message.RequestVote(
                new Term(2),
                RaftFixture.Voter(0).Disk,
                last,
                new Term(1),
                fixture.Reported[4],
                false
            ),
            150
        );
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.Wakes(fixture.WakesIn);
        fixture.Sent<Message.PreVote>(1).ShouldContain(ask => ask.Because == fixture.Reported[4]);
    }

    [Fact]
    public void Candidate_WithoutAReport_AsksOnce()
    {
        fixture.Wakes(fixture.WakesIn);
        Campaigns();
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }

    [Theory]
    [InlineData(0, 90, TurnMs)]
    [InlineData(0, 210, TryMs - 210)]
    [InlineData(-1, 90, TurnMs - 90)]
    public void PreCandidate_ThatIsRefusedAndWouldVoteForALaterVoter_LeavesItATurn_WithinItsTry(
        int longerBy,
        int afterMs,
        int waitsMs
    )
    {
        AsksByReport();
        Answers(0, isGranted: false);
        var last = new LogIndex(fixture.Last.Value + longerBy);
        fixture.Comes(
            3,
            new Message.PreVote(new Term(2), RaftFixture.Voter(3).Disk, last, new Term(1), fixture.Reported[4]),
            afterMs
        );
        fixture.WakesIn.ShouldBe(waitsMs);
    }

    [Theory]
    [InlineData(2, 150, true, true)]
    [InlineData(2, 149, true, false)]
    [InlineData(1, 150, true, false)]
    [InlineData(2, 150, false, false)]
    public void Voter_ThatHasMissedAWholeMaster_TakesTheReportOnThatOne(
        int lastTerm,
        int afterMs,
        bool hasReport,
        bool votes
    )
    {
        var (disk, report) = (RaftFixture.Voter(0).Disk, hasReport ? RaftFixture.Report(3) : null);
        fixture.Comes(
            0,
            new Message.PreVote(new Term(3), disk, fixture.Last.Next, new Term(lastTerm), report),
            afterMs
        );
        fixture.Sent<Message.PreVoteReply>(0).ShouldHaveSingleItem().Granted.ShouldBe(votes);
        fixture.Comes(
            0,
            new Message.RequestVote(new Term(3), disk, fixture.Last.Next, new Term(lastTerm), report, false)
        );
        fixture.Sent<Message.RequestVoteReply>(0).Any(static reply => reply.Granted).ShouldBe(votes);
    }

    // Slow disks need one try in full, and a short one is no reason for a longer one.
    [Fact]
    public void Voter_ThatHasAskedAgain_HasTheTimeOfAFirstTry_AndIsNotHurriedAgain()
    {
        AsksByReport();
        Answers(0, isGranted: false);
        fixture.Wakes(TurnMs);
        Answers(0, isGranted: false);
        fixture.WakesIn.ShouldBe(TryMs);
        fixture.Wakes(TryMs);
        Answers(0, isGranted: false);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }

    [Fact]
    public void Voter_ThatIsRefusedAndThenVotesForAnother_LeavesThatOneItsTime()
    {
        AsksByReport();
        Answers(0, isGranted: false);
        var other = RaftFixture.Voter(0).Disk;
        fixture.Comes(
            0,
            new Message.RequestVote(new Term(2), other, fixture.Last, new Term(1), fixture.Reported[4], false)
        );
        fixture.WakesIn.ShouldBe(TryMs);
    }

    [Fact]
    public void PreCandidate_WithoutAReport_IsNotHurried()
    {
        fixture.Wakes(fixture.WakesIn);
        var due = fixture.WakesIn;
        Answers(0, isGranted: false);
        fixture.WakesIn.ShouldBe(due);
    }

    [Fact]
    public void PreCandidate_WhoseReportIsVoidByThen_DoesNotAskAgain()
    {
        AsksByReport();
        Answers(0, isGranted: false);
        fixture.Reported.Clear();
        fixture.Wakes(TurnMs);
        fixture.Asked<Message.PreVote>().ShouldBeEmpty();
        fixture.WakesIn.ShouldBeGreaterThan(0);
    }

    private void AsksByReport()
    {
        fixture.Reported[4] = RaftFixture.Report(4);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.Wakes(fixture.WakesIn);
        fixture.WakesIn.ShouldBe(TryMs);
    }

    private void Answers(int voter, bool isGranted, double afterMs = 0) =>
        fixture.Comes(
            voter,
            new Message.PreVoteReply(new Term(isGranted ? 2 : 1), RaftFixture.Voter(voter).Disk, isGranted),
            afterMs
        );

    private void Campaigns()
    {
        Answers(0, isGranted: true);
        Answers(1, isGranted: true);
        fixture.Raft.Role.ShouldBe(RaftRole.Candidate);
    }

    private void IsRefusedAVote(int term) =>
        fixture.Comes(3, new Message.RequestVoteReply(new Term(term), RaftFixture.Voter(3).Disk, false));
}
