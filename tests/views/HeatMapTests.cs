using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

public sealed class HeatMapTests(ITestOutputHelper output)
{
    private static readonly NodeStatus Status = new SickSite(racks: 11).Site.Status();

    [Fact]
    public void Racks_ComeWorstFirst_AndTheirNodesByNumber()
    {
        var site = Of(Status);

        string.Join(' ', site.Groups.Select(group => group.Name)).ShouldBe("r3 r2  r1 r4 r5 r6 r7 r8 r9 r10 r11");
        site.Groups[0].Nodes.Skip(18).Take(2).ShouldBe(["cn99", "cn100"]);
        site.Groups[1].Cells.ShouldStartWith("32176737");
        Counts(site).ShouldBe("1 down, 1 quarantined, 2 critical, 3 warning, 1 maintenance, 437 healthy, 3 out");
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
    [InlineData(" rack=r2  warning", "cn[41,47]")]
    [InlineData("panicked", "cn100")]
    [InlineData("critical", "cn[42-43]")]
    [InlineData("maintenance", "cn45")]
    [InlineData("hung", "cn41")]
    [InlineData("nothing", "")]
    public void Search_NarrowsTheTopology_ButHidesNoProblem(string search, string hosts)
    {
        var site = Of(Status, search: search);

        HostList.Compress(site.Nodes.Select(node => node.Name)).ShouldBe(hosts);
        site.AttentionCount.ShouldBe(4u);
    }

    [Fact]
    public void EachFact_FindsAsManyNodesAsTheLegendCounts_WhateverTheirColour()
    {
        var (site, anna) = (new SickSite(racks: 3).Site, new AuditDetails("anna", "", 1));
        site.Known.Log(
            new EntryPayload.NodesDeclared(KnownSite.Agent(121), [.. InventoryFile.Read("cn121\ncn122")], anna)
        );
        site.Known.Log(
            new EntryPayload.Muted(KnownSite.Agent(41), [], long.MaxValue, true, anna)
            {
                MoreNodes = KnownSite.Agents(42, 121),
            }
        );
        var status = site.Status();

        var map = Of(status);

        Counts(map)
            .ShouldBe(
                "1 down, 1 quarantined, 2 critical, 3 warning, 2 never_joined, 81 maintenance, 43 healthy, 3 out"
            );
        foreach (var one in map.Facts)
        {
            NodeMessages
                .List(status, new() { Facts = { one.Fact } }, null, "1")
                .Nodes.Count.ShouldBe((int)one.Count, one.Fact);
        }

        Of(status, search: "never joined").Count.ShouldBe(2u);
        Should.Throw<FormatException>(() => HeatMap.Of(status, new() { Facts = { "fine" } }, "1"));
    }

    [Fact]
    public void WithoutAMaster_NoNodeIsHealthy()
    {
        var site = new KnownSite(2);
        site.Known.Master = null;

        var map = Of(site.Status());

        (Counts(map), map.AttentionCount).ShouldBe(("5 unknown", 0u));
    }

    [Fact]
    public void FewNodesWithoutLabels_AreOneGroup_InDetail()
    {
        var site = Of(new Known(5) { Health = { [2] = NodeHealth.AgentDown, [3] = NodeHealth.Unheard } }.Status());

        (site.By, site.Groups.ShouldHaveSingleItem().Cells, site.Nodes.Count).ShouldBe(("", "73077", 5));
    }

    [Fact]
    public void TenThousandNodes_StaySmall_AlsoWithTooManyGroups()
    {
        var site = new SickSite(racks: 250).Site;
        var status = site.Status();
        HeatMapJson.Of(Of(status)).ToJson().Length.ShouldBeLessThan(120_000);
        foreach (var search in (string[])["", "r12 cn", "nothing"])
        {
            var start = System.Diagnostics.Stopwatch.GetTimestamp();
            Of(status, search: search);
            output.WriteLine(
                $"search '{search}': {System.Diagnostics.Stopwatch.GetElapsedTime(start).TotalMilliseconds:F0} ms"
            );
        }

        foreach (var number in Enumerable.Range(1, 1500))
        {
            site.Known.Log(
                new EntryPayload.NodesLabelled([KnownSite.Agent(number)], [new("serial", $"s{number}")], new("", "", 1))
            );
        }

        var view = Of(site.Status(), by: "serial");
        (view.Groups[0].Name, view.Groups.Count, view.OmittedGroups).ShouldBe(("s100", HeatMap.GroupsMax, 501u));
    }

    private static string Counts(V1.GetHeatMapReply map) =>
        string.Join(", ", map.Facts.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Fact}"));

    private static V1.GetHeatMapReply Of(NodeStatus status, string by = "", string search = "") =>
        HeatMap.Of(status, new() { By = by, Search = search }, "1");
}
