using System.Text.Json;
using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Console.Tests;

public sealed class SitePictureTests
{
    private static readonly NodeStatus Status = new SickSite(racks: 11).Site.Status();

    [Fact]
    public void Racks_ComeWorstFirst_AndTheirNodesByNumber()
    {
        var site = Of(Status);

        string.Join(' ', site.Groups.Select(group => group.Name)).ShouldBe("r3 r2  r1 r4 r5 r6 r7 r8 r9 r10 r11");
        site.Groups[0].Nodes.Skip(18).Take(2).ShouldBe(["cn99", "cn100"]);
        site.Groups[1].Cells.ShouldStartWith("32165636");
        site.Counts.ShouldBe([1, 1, 1, 2, 0, 1, 437, 0]);
        site.Attention.Select(node => node.Name).ShouldBe(["cn43", "cn42", "cn41", "cn47"]);
        site.Nodes.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("hall", "hall", 3)]
    [InlineData("absent", "rack", 12)]
    public void AnyLabel_FormsTheGroups(string asked, string used, int count)
    {
        var site = Of(Status, by: asked);
        (site.By, site.Groups.Count).ShouldBe((used, count));
    }

    [Theory]
    [InlineData("cn[7-9],n02", "cn[7-9],n02")]
    [InlineData("CN44", "cn[44,440]")]
    [InlineData("rack=r1", "cn[1-40]")]
    [InlineData("rack=", "n[01-03]")]
    [InlineData(" rack=r2  warning", "cn[41,47]")]
    [InlineData("panicked", "cn100")]
    [InlineData("quarantined", "cn43")]
    [InlineData("maintenance", "cn45")]
    [InlineData("hung", "cn41")]
    [InlineData("nothing", "")]
    public void Search_NarrowsTheMap_ButHidesNoProblem(string search, string hosts)
    {
        var site = Of(Status, search: search);

        HostList.Compress(site.Nodes.Select(node => node.Name)).ShouldBe(hosts);
        site.AttentionCount.ShouldBe(4);
    }

    [Theory]
    [InlineData("cn[1-")]
    [InlineData("a b c d e f g h i")]
    public void BadSearch_IsRefused(string search) => Should.Throw<FormatException>(() => Of(Status, search: search));

    [Fact]
    public void ThreeNodesWithoutLabels_AreOneGroup_InDetail()
    {
        var site = Of(new Known(3) { Health = { [2] = NodeHealth.AgentDown, [3] = NodeHealth.Unheard } }.Status());

        (site.By, site.Groups.ShouldHaveSingleItem().Cells, site.Nodes.Count).ShouldBe(("", "630", 3));
    }

    [Fact]
    public void TenThousandNodes_StaySmall_AlsoWithTooManyGroups()
    {
        var site = new SickSite(racks: 250).Site;
        JsonSerializer.Serialize(Of(site.Status()), ConsoleJson.Default.SiteView).Length.ShouldBeLessThan(120_000);

        foreach (var number in Enumerable.Range(1, 1500))
        {
            site.Known.Log(
                new EntryPayload.NodesLabelled([KnownSite.Agent(number)], [new("serial", $"s{number}")], new("", "", 1))
            );
        }

        var view = Of(site.Status(), by: "serial");
        (view.Groups[0].Name, view.Groups.Count, view.OmittedGroups).ShouldBe(("s100", SitePicture.GroupsMax, 501));
    }

    private static SiteView Of(NodeStatus status, string by = "", string search = "") =>
        SitePicture.Of(status, by, search, nowUnixMs: 1000);
}
