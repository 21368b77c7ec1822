using System.Text.Json;
using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

public sealed class AgentViewBuilderTests(ITestOutputHelper output)
{
    private static readonly AuditDetails Anna = new("anna", "", 1);

    [Fact]
    public void WithoutAgents_NothingMentionsThem()
    {
        var status = new Known().Status();

        AgentSummary.Of(status).ShouldBeNull();
        ClusterViewBuilder.Overview(status, "1").Coverage.ShouldBeNull();
        MetricsText.Of(status, "1").ShouldNotContain("clusterras_agents");
    }

    [Fact]
    public void HealthyAgents_AreOnlyCounted()
    {
        var status = new KnownSite(20).Status();

        HealthViewBuilder.Of(status).ShouldBeEmpty();
        ClusterViewBuilder.Overview(status, "1").Headline.Text.ShouldBe("The cluster is healthy: all 23 nodes are up.");
        (Json(status) + MetricsText.Of(status, "1")).ShouldNotContain("cn1");
    }

    [Fact]
    public void UnreachableAgent_WhoseIncidentAnOperatorClosed_IsNotBlamedOnTheNetwork()
    {
        var site = new KnownSite(5);
        site.Missed[1] = AgentState.Unreachable;
        site.Known.Log(new EntryPayload.Closed(new(new(site.Panic(1))), CloseReason.Operator, "anna"));

        var fix = HealthViewBuilder.Of(site.Status()).ShouldHaveSingleItem().Fix;
        fix.ShouldStartWith("an operator closed the incident of cn1,");
        fix.ShouldNotContain("network");

        site.Missed[2] = AgentState.Unreachable;
        HealthViewBuilder
            .Of(site.Status())
            .ShouldHaveSingleItem()
            .Fix.ShouldContain("for the others, check the network");
    }

    [Theory]
    [InlineData(10, 11)]
    [InlineData(1001, 1001)]
    public void Summary_IsReusedForAMoment_OnlyInAMassOutage(int panics, int shown)
    {
        var site = new KnownSite(panics + 1);
        Enumerable.Range(1, panics).ToList().ForEach(number => site.Panic(number));
        var first = site.Status();
        Panicked(first).ShouldBe(panics);

        site.Panic(panics + 1);

        Panicked(site.Status() with { At = first.At }).ShouldBe(shown);
        Panicked(site.Status() with { At = first.At + TimeSpan.FromSeconds(2) }).ShouldBe(panics + 1);

        static int Panicked(NodeStatus status) =>
            AgentSummary.Of(status)!.States.Single(group => group.State == NodeState.Panicked).Count;
    }

    [Fact]
    public void EachCause_IsOneProblem()
    {
        var site = new KnownSite(20);
        site.Panic(1);
        site.Panic(2);
        (site.Missed[3], site.Missed[4], site.Missed[5]) = (
            AgentState.Refused,
            AgentState.Unreachable,
            AgentState.Degraded
        );
        (site.Reporting[1], site.Reporting[6]) = (PanicReportingState.Failed, PanicReportingState.ModuleMissing);
        site.Reporting[7] = PanicReportingState.Disabled;
        site.Known.Log(
            new EntryPayload.Muted(KnownSite.Agent(2), [], long.MaxValue, true, Anna)
            {
                MoreNodes = KnownSite.Agents(3, 4),
            }
        );
        var status = site.Status();

        HealthViewBuilder
            .Of(status)
            .Select(problem => $"{problem.Code}: {problem.Message}")
            .ShouldBe([
                "agents_failed: 2 agents panicked: cn[1-2]",
                "agents_unreachable: 1 agent unreachable: cn4",
                "agents_down: 1 agent stopped or unable to connect: cn3",
                "agents_degraded: 1 agent not reachable on every rail: cn5",
                "agents_panic_reporting: panic reporting on 1 agent (cn6): the kernel module is not loaded",
            ]);
        ClusterViewBuilder
            .Overview(status, "1")
            .Headline.Parts.ShouldBe([
                new("2 nodes (cn[1-2]) panicked.", "#/nodes?state=panicked"),
                new("n01 cannot reach cn4.", "#/nodes/cn4"),
                new("rasd is not running on cn3.", "#/nodes/cn3"),
                new("cn5 is not reachable on every rail.", "#/nodes/cn5"),
            ]);
        var metrics = MetricsText.Of(status, "1").Split('\n');
        metrics.ShouldContain("clusterras_agents{maintenance=\"false\",state=\"panicked\"} 1");
        metrics.ShouldContain("clusterras_agents{maintenance=\"true\",state=\"agent_down\"} 1");
        metrics.ShouldContain("clusterras_agents_panic_reporting{maintenance=\"false\",state=\"armed\"} 14");
    }

    [Fact]
    public void Summary_FollowsAnObservation_WithoutANewEntry()
    {
        var status = new KnownSite(2).Status();
        AgentSummary.Of(status)!.Up.ShouldBe(2);

        HealthViewBuilder
            .Of(status with { AgentsSeen = null })
            .ShouldHaveSingleItem()
            .Message.ShouldBe("2 agents not heard yet: cn[1-2]");
    }

    [Theory]
    [InlineData("""{"count": 4}""", "cn1 cn2 cn3 cn4 ...", 15)]
    [InlineData("""{"after": "cn8", "count": 3}""", "cn9 cn10 cn11 ...", 15)]
    [InlineData("""{"after": "cn12", "count": 3}""", "n01 n02 n03", 15)]
    [InlineData("""{"hosts": "cn[11-99],n02"}""", "cn11 cn12 n02", 3)]
    [InlineData("""{"role": "NODE_ROLE_SERVER", "after": "n01"}""", "n02 n03", 3)]
    [InlineData("""{"states": ["NODE_STATE_PANICKED", "NODE_STATE_AGENT_DOWN"]}""", "cn2 cn10", 2)]
    [InlineData("""{"labels": [{"key": "rack", "value": "r1"}]}""", "cn1 cn2", 2)]
    [InlineData("""{"labels": [{"key": "rack"}, {"key": "gpu"}]}""", "cn3", 1)]
    [InlineData("""{"search": "N1 r1"}""", "cn1", 1)]
    [InlineData("""{"facts": ["down"]}""", "cn10", 1)]
    public void NodeList_FiltersAndPages(string query, string names, int total)
    {
        var site = new KnownSite(12);
        site.Panic(10);
        site.Missed[2] = AgentState.Refused;
        site.Known.Log(new EntryPayload.NodesLabelled(KnownSite.Agents(1, 2), [new("rack", "r1")], Anna));
        site.Known.Log(
            new EntryPayload.NodesLabelled(KnownSite.Agents(3, 3), [new("gpu", "a"), new("rack", "r2")], Anna)
        );

        var request = Wire.V1.ListNodesRequest.Parser.ParseJson(query);
        var hosts = request.Hosts.Length > 0 ? HostList.Parse(request.Hosts) : null;

        var page = NodeMessages.List(site.Status(), request, hosts, "1");

        (string.Join(' ', page.Nodes.Select(node => node.Name)) + (page.More ? " ..." : "")).ShouldBe(names);
        page.States.Sum(group => group.Count).ShouldBe(total);
    }

    [Fact]
    public void TenThousandAgents_HalfOfThemDown_KeepEveryViewSmall()
    {
        var site = new KnownSite(10_000);
        Enumerable.Range(1, 5000).ToList().ForEach(number => site.Panic(2 * number));
        var status = site.Status();
        var query = new NodeQuery
        {
            Hosts = HostList.Parse("cn[1-10000]"),
            IsAgent = true,
            States = [NodeState.Up, NodeState.Panicked],
        };
        query.Run(status);

        var (before, clock) = (GC.GetAllocatedBytesForCurrentThread(), System.Diagnostics.Stopwatch.StartNew());
        var page = query.Run(status);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        output.WriteLine($"first page: {clock.Elapsed.TotalMilliseconds:F1} ms, {allocated} bytes");

        page.Counts.ShouldBe([(NodeState.Up, 5000), (NodeState.Panicked, 5000)]);
        allocated.ShouldBeLessThan(10_000 * 24, "less than the smallest object for each agent");
        Json(status).Length.ShouldBeLessThan(5000);
        MetricsText.Of(status, "1").Length.ShouldBeLessThan(20_000);
        HealthViewBuilder.Of(status).ShouldHaveSingleItem().Message.ShouldEndWith(" more");
    }

    private static string Json(NodeStatus status) =>
        JsonSerializer.Serialize(ClusterViewBuilder.Overview(status, "1"), ConsoleJson.Default.OverviewView);
}
