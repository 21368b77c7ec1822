using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What an open claim counts for, and until when.</summary>
public class StandingClaimTests
{
    private readonly MasterBed bed = new();

    // Its time is over after 20 s. The machine was heard until just before that, and may be dead since.
    [Fact]
    public void Claim_IsNotContradictedByWhatWasHeardBeforeItsTimeWasOver()
    {
        bed.Joins(2);
        bed.Hears(bed.Word(2));
        bed.LivedAt = bed.Now + TimeSpan.FromMilliseconds(19_900);
        bed.Does(20_500);
        bed.Incident.Closed.ShouldBeNull();
    }

    // Its tag is that of a boot after the registered one, and the node itself says that it is in that life, or in yet another.
    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Word_CountsAgainstANode_OnlyInTheLifeThatItIsAbout(int toldBoot, bool counts)
    {
        bed.Joins(2);
        var word = bed.Word(2);
        bed.Hears(word with { Words = word.Words with { Tag = 2 } });
        bed.Told = MasterBed.LifeOf(2, toldBoot);
        bed.Incident.IsOpen.ShouldBeTrue();
        (bed.Master.ReportOn(new NodeId(2)) is not null).ShouldBe(counts);
    }
}
