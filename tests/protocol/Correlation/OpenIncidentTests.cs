using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What an open claim counts for, and until when.</summary>
public class OpenIncidentTests
{
    private readonly MasterFixture fixture = new();

    // Its time is over after 20 s. The machine was heard until just before that, and may be dead since.
    [Fact]
    public void Incident_IsNotContradictedByWhatWasHeardBeforeItsTimeWasOver()
    {
        fixture.Joins(2);
        fixture.Hears(fixture.Report(2));
        fixture.LivedAt = fixture.Now + TimeSpan.FromMilliseconds(19_900);
        fixture.Does(20_500);
        fixture.Incident.Closed.ShouldBeNull();
    }

    // Its tag is that of a boot after the registered one, and the node itself says that it is in that life, or in yet another.
    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Report_CountsAgainstANode_OnlyInTheBootThatItIsAbout(int announcedBoot, bool counts)
    {
        fixture.Joins(2);
        var report = fixture.Report(2);
        fixture.Hears(report with { Event = report.Event with { BootCounter = 2 } });
        fixture.Reported = MasterFixture.BootOf(2, announcedBoot);
        fixture.Incident.IsOpen.ShouldBeTrue();
        (fixture.Master.ReportOn(new NodeId(2)) is not null).ShouldBe(counts);
    }
}
