namespace ClusterRas.Protocol.Tests;

/// <summary>How good a link looks: what it loses is counted by its peer's rhythm, and round trips are smoothed.</summary>
public class LinkScoreTests
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(300);
    private static readonly Instant Start = new(5_000_000_000);

    private readonly LinkScore score = new();

    [Fact]
    public void RoundTrip_EachNewOne_CountsForAnEighth()
    {
        Measures(80).ShouldBe((80, 0));
        Measures(160).ShouldBe((90, 10));
        Measures(10).ShouldBe((80, 18.75));

        (double RoundTrip, double Jitter) Measures(int ms)
        {
            score.NoteRoundTrip(TimeSpan.FromMilliseconds(ms));
            return (score.RoundTrip!.Value.TotalMilliseconds, score.Jitter!.Value.TotalMilliseconds);
        }
    }

    [Theory]
    [InlineData(0.4, 0)]
    [InlineData(1, 0)]
    [InlineData(1.49, 0)]
    [InlineData(1.5, 58)]
    [InlineData(2, 58)]
    [InlineData(3, 112)]
    [InlineData(16, 577)]
    [InlineData(17, 600)]
    [InlineData(1_000, 600)]
    public void Loss_IsOfTheBeatsThatFitBetweenTwo_AndOfSixteenAtMost(double beatsLater, int permille)
    {
        score.NoteBeat(Start, Every);
        score.NoteBeat(Start + (Every * beatsLater), Every);
        score.LossPermille.ShouldBe(permille);
    }

    [Fact]
    public void Loss_OfALinkThatIsSoundAgain_GoesDownToNothing()
    {
        score.NoteBeat(Start, Every);
        score.NoteBeat(Start + (Every * 9), Every);
        for (var beat = 10; beat < 110; beat++)
        {
            var before = score.LossPermille;
            score.NoteBeat(Start + (Every * beat), Every);
            score.LossPermille.ShouldBeLessThanOrEqualTo(before);
        }

        score.LossPermille.ShouldBe(0);
    }

    // Its rails begin or end to take turns: the beat in between may have been one of either rhythm.
    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void Beat_OfWhoHasJustChangedItsTiming_IsJudgedByTheSlowerOne(int before, int after)
    {
        score.NoteBeat(Start, Every * before);
        score.NoteBeat(Start + (Every * 2), Every * after);
        score.LossPermille.ShouldBe(0);
        score.NoteBeat(Start + (Every * 4), Every);
        score.NoteBeat(Start + (Every * 6), Every);
        score.LossPermille.ShouldBeGreaterThan(0);
    }

    [Fact]
    public void Beats_BetweenTwoConnections_WereLostByNeither()
    {
        score.NoteBeat(Start, Every);
        score.Reset();
        score.NoteBeat(Start + (Every * 9), Every);
        score.LossPermille.ShouldBe(0);
    }

    // It is never charged with more than the time until now: what is missing after the standstill is missing.
    [Theory]
    [InlineData(8, 9, 0)]
    [InlineData(8, 10, 58)]
    [InlineData(20, 9, 0)]
    [InlineData(20, 10, 58)]
    public void Beats_WhileThisProcessStoodStill_AreForgiven(int pause, int next, int permille)
    {
        score.Forgive(Start, Every);
        score.NoteBeat(Start, Every);
        score.Forgive(Start + (Every * 8), Every * pause);
        score.NoteBeat(Start + (Every * next), Every);
        score.LossPermille.ShouldBe(permille);
    }
}
