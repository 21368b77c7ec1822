using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What an open incident implies about its node, and for how long.</summary>
public class OpenIncidentTests
{
    private readonly MasterFixture fixture = new();

    // The deadline is at 20 s. The node was last heard just before that, and may have died since.
    [Fact]
    public void Incident_IsNotContradictedByWhatWasHeardBeforeItsTimeWasOver()
    {
        fixture.Joins(2);
        fixture.Hears(fixture.Report(2));
        fixture.LivedAt = fixture.Now + TimeSpan.FromMilliseconds(19_900);
        fixture.Does(20_500);
        fixture.Incident.Closed.ShouldBeNull();
    }

    // The report is about the boot after the registered one. The node has announced either that boot or a later one.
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
