using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a node's heartbeats to itself say about its own queue (protocol.md 10).</summary>
public class SelfLinkTests
{
    private readonly SelfLink echo = new(new NodeId(1));
    private readonly StepContext step = new(null!);

    public SelfLinkTests() => step.Begin(At(0), []);

    private static Instant At(double ms) => new((long)((100_000 + ms) * 1_000_000));

    private void Sends(params double[] atMs) => Array.ForEach(atMs, at => echo.Send(At(at), default, step));

    private double? Comes(ulong number, double atMs) => echo.OnArrived(At(atMs), number)?.TotalMilliseconds;

    [Fact]
    public void Beats_ThatWaitedTogether_AreChargedOnce()
    {
        Sends(0, 10);
        Comes(1, 40).ShouldBe(40);
        echo.TakenUpTo.ShouldBe(At(0));
        Comes(2, 45).ShouldBe(5);
        echo.TakenUpTo.ShouldBe(At(10));
    }

    [Fact]
    public void Pause_OfTheProcess_IsNoLatenessOfItsQueue()
    {
        Sends(0, 10);
        echo.OnPaused(TimeSpan.FromMilliseconds(20));
        echo.OnPaused(TimeSpan.FromMilliseconds(5));
        Comes(1, 50).ShouldBe(25);
        Comes(2, 90).ShouldBe(15);
    }

    [Fact]
    public void Beat_OfAnEarlierProcess_SaysNothing()
    {
        Sends(0);
        Comes(0, 30).ShouldBeNull();
        echo.IsUnderway(At(0)).ShouldBeTrue();
        echo.IsUnderway(At(0.001)).ShouldBeFalse();
        Comes(1, 40).ShouldBe(40);
    }

    [Fact]
    public void Beat_ThatWasLost_IsNotWaitedFor()
    {
        Sends(0, 10, 20);
        Comes(2, 30).ShouldBe(20);
        Comes(1, 31).ShouldBeNull();
        echo.IsUnderway(At(20)).ShouldBeTrue();
        Comes(3, 32).ShouldBe(2);
        echo.IsUnderway(At(0)).ShouldBeFalse();
    }

    [Fact]
    public void Beats_ThatAllAreLost_AreForgottenButForSixteen()
    {
        Sends([.. Enumerable.Range(0, 17).Select(at => (double)at)]);
        Comes(1, 20).ShouldBeNull();
        Comes(2, 20).ShouldBe(19);
    }
}
