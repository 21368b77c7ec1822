namespace ClusterRas.Protocol.Tests;

/// <summary>How long a frame was held on its way, told by clocks that have nothing to do with each other.</summary>
public class TransitClockTests
{
    private const int Ahead = 77_000;

    private readonly TransitClock clock = new();

    private static Instant At(int ms) => new(ms * 1_000_000L);

    /// <summary>A frame that was on its way for so long comes.</summary>
    private double Held(int atMs, int wayMs)
    {
        var held = clock.Note(At(atMs), At(atMs - wayMs + Ahead));
        clock.LastHeld.ShouldBe(held);
        return held.TotalMilliseconds;
    }

    [Fact]
    public void Frame_IsHeldForAsLongAsItTookLongerThanTheQuickest()
    {
        Held(1_000, 40).ShouldBe(0, "the first one is the measure");
        Held(2_000, 540).ShouldBe(500);
        Held(3_000, 10).ShouldBe(0);
        Held(4_000, 40).ShouldBe(30);
    }

    [Fact]
    public void Doubt_IsTheShortestRoundTripOfThatBoot()
    {
        Held(1_000, 0);
        Array.ForEach([900, 20, 300], ms => clock.Bound(TimeSpan.FromMilliseconds(ms)));
        clock.Doubt.TotalMilliseconds.ShouldBe(20);
        clock.Meet(new BootId(2));
        clock.Doubt.ShouldBe(TimeSpan.Zero);
    }

    // The measure of hours ago would be wrong by seconds.
    [Theory]
    [InlineData(599_999, 100)]
    [InlineData(600_000, 0)]
    public void Quickest_IsForgottenWhereThePeerWasAwayForLong(int backMs, int held)
    {
        Held(0, 0);
        Held(backMs, 100).ShouldBe(held);
    }

    // Clocks drift: what was the quickest a while ago is no measure any more.
    [Theory]
    [InlineData(599_999, 100)]
    [InlineData(600_000, 0)]
    public void Quickest_IsForgottenAfterTwoPeriods(int lastMs, int held)
    {
        Held(0, 0);
        Held(300_000, 100).ShouldBe(100);
        Held(lastMs, 100).ShouldBe(held);
    }

    [Fact]
    public void AnotherBootOfThePeer_HasAnotherClock()
    {
        clock.Meet(new BootId(1));
        Held(1_000, 0);
        clock.Meet(new BootId(1));
        Held(2_000, 500).ShouldBe(500);
        clock.Meet(new BootId(2));
        Held(3_000, 500).ShouldBe(0);
    }

    // The machine was stopped with its clock, as virtual ones are: against the measure of before all its frames would look held.
    [Theory]
    [InlineData(600, 500, 0)]
    [InlineData(10, 10, 0)]
    public void Answer_WasHeldForNoLongerThanSinceItsQuestion(int roundTripMs, int held, int next)
    {
        Held(1_000, 0);
        Held(2_000, 500).ShouldBe(500);
        clock.Bound(TimeSpan.FromMilliseconds(roundTripMs));
        clock.LastHeld.TotalMilliseconds.ShouldBe(held);
        Held(3_000, roundTripMs > 500 ? 0 : 490).ShouldBe(next);
    }
}
