using ClusterRas.Protocol;

namespace ClusterRas.Views.Tests;

/// <summary>360 nodes in 20 racks, with two kinds of GPU.</summary>
public sealed class SharedLabelTests
{
    private readonly KnownSite site = new(360);

    public SharedLabelTests()
    {
        for (var rack = 1; rack <= 20; rack++)
        {
            var nodes = KnownSite.Agents((rack * 18) - 17, rack * 18);
            site.Known.Log(
                new EntryPayload.NodesLabelled(
                    nodes,
                    [new("gpu", $"g{rack % 2}"), new("rack", $"r{rack}")],
                    new("ana", "", 1)
                )
            );
        }
    }

    [Theory]
    [InlineData(109, 126, "18 of 18 nodes in rack=r7")]
    [InlineData(109, 114, "6 of 18 nodes in rack=r7")]
    [InlineData(108, 126, "18 of 18 nodes in rack=r7")]
    [InlineData(109, 144, "18 of 18 nodes in rack=r7, 18 of 18 nodes in rack=r8")]
    [InlineData(109, 110, "")]
    [InlineData(1, 360, "")]
    public void NodesThatFailTogether_NameTheirLabel(int first, int last, string named) =>
        SharedLabels.Describe(site.Status().Nodes, KnownSite.Agents(first, last)).ShouldBe(named);

    [Fact]
    public void RandomFailures_NameNone()
    {
        var (random, directory, all) = (new Random(7), site.Status().Nodes, KnownSite.Agents(1, 360).ToArray());
        for (var round = 0; round < 300; round++)
        {
            random.Shuffle(all);
            SharedLabels.Describe(directory, all.Take(random.Next(3, 80))).ShouldBe("", $"round {round}");
        }
    }

    [Fact]
    public void Summary_NamesTheRackThatIsOut()
    {
        foreach (var number in Enumerable.Range(109, 18))
        {
            site.Panic(number);
        }

        OutageSummary.Of(site.Status()).SharedCauses.ShouldBe(["18 of 18 nodes in rack=r7"]);
    }
}
