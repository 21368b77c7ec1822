using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Tests;

/// <summary>Sightings are judged some hundred at a time, and as if each were the newest.</summary>
public sealed class DocketTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(3, 3)]
    [InlineData(100, null)]
    public void Violation_IsTheFirst_HoweverLongItWaited(int waitingMax, int? knownAfter)
    {
        var docket = new Docket(new OracleSet(Trace.Three, new DriverRules()), waitingMax);
        for (var second = 1; second <= 5; second++)
        {
            var at = TimeSpan.FromSeconds(second);
            docket.Put(second == 1 ? new Sighting.Off(at, Trace.A, "cut") : new Sighting.Broke(at, Trace.B, "threw"));
            (docket.Violation is not null).ShouldBe(second >= knownAfter);
        }

        docket.Judge().ShouldNotBeNull().At.ShouldBe(TimeSpan.FromSeconds(2));
    }
}
