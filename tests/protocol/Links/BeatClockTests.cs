namespace ClusterRas.Protocol.Tests;

/// <summary>When a node beats: by its own rhythm, and with its master where it hears one.</summary>
public class BeatClockTests
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(300);

    private readonly BeatClock clock = new(Every, TimeSpan.FromMilliseconds(8), At(1_000));

    private static Instant At(int ms) => new(ms * 1_000_000L);

    [Theory]
    [InlineData(999, 0, 1_000)]
    [InlineData(1_000, 1, 1_300)]
    [InlineData(1_299, 1, 1_300)]
    [InlineData(1_300, 1, 1_600)]
    [InlineData(1_750, 1, 1_900)]
    public void Beat_ThatIsDue_IsCountedOnceAndTheTimingStays(int wokenMs, long number, int nextMs)
    {
        clock.Wake(At(wokenMs));
        (clock.Number, clock.Next).ShouldBe((number, At(nextMs)));
    }

    // Its own beat has just left: the next one leaves with the master's next, and later than after one beat and a thirtieth only if it must.
    [Theory]
    [InlineData(0, 1_292)]
    [InlineData(18, 1_310)]
    [InlineData(19, 1_310)]
    [InlineData(50, 1_310)]
    public void MastersBeat_RightAfterOurs_IsWhatTheNextOneGoesWith(int laterMs, int nextMs)
    {
        clock.Wake(At(1_000));
        clock.FollowMaster(At(1_000 + laterMs)).ShouldBe(1);
        (clock.Number, clock.Next).ShouldBe((1, At(nextMs)));
    }

    [Theory]
    [InlineData(250)]
    [InlineData(299)]
    public void MastersBeat_WhenOursIsNearlyDue_TakesItAlongAtOnce(int laterMs)
    {
        clock.Wake(At(1_000));
        clock.FollowMaster(At(1_000 + laterMs)).ShouldBe(2);
        clock.Next.ShouldBe(At(1_000 + laterMs));

        clock.Wake(At(1_000 + laterMs));
        (clock.Number, clock.Next).ShouldBe(
            (2, At(1_292 + laterMs)),
            "then with the master's next, which has waited as long"
        );
        clock.Wake(At(1_292 + laterMs));
        clock.Next.ShouldBe(At(1_592 + laterMs), "and by itself if none comes");
    }

    // Step by step, or everybody would beat twice as often for it.
    [Fact]
    public void MastersBeat_InTheMiddleOfOurs_BringsOursNearerByASixth()
    {
        clock.Wake(At(1_000));
        clock.FollowMaster(At(1_051)).ShouldBeNull();
        clock.Next.ShouldBe(At(1_250));
        clock.FollowMaster(At(1_100)).ShouldBeNull();
        clock.Next.ShouldBe(At(1_200));
        clock.FollowMaster(At(1_160)).ShouldBeNull();
        clock.Next.ShouldBe(At(1_160), "never into the past");
    }

    [Fact]
    public void MastersBeat_BeforeOurFirst_TakesThatAlong()
    {
        clock.FollowMaster(At(990)).ShouldBe(1);
        clock.Next.ShouldBe(At(990));
    }
}
