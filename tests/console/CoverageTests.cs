using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

/// <summary>Nodes that have never joined or are off, in health, the console and metrics.</summary>
public sealed class CoverageTests
{
    private static readonly AuditDetails Anna = new("anna", "", 1);

    private readonly KnownSite site = new(2);

    [Fact]
    public void AgentsThatNeverJoined_AreAWarning_UnlessInMaintenance()
    {
        var declared = InventoryFile.Read("cn3 labels=rack=r1\ncn4\ncn5");
        site.Known.Log(new EntryPayload.NodesDeclared(KnownSite.Agent(3), [.. declared], Anna));
        ShutDown(2, "kernel: poweroff", AgentState.Unreachable);

        Problems(Sleeping(site.Status())).ShouldBe(["agents_never_joined: 3 agents never joined: cn[3-5]"]);
        CoverageLine().ShouldBe("8 expected, 5 joined, 1 covered (1 module), 1 off, 3 never joined, 0 refused");
        var metrics = MetricsText.Of(site.Status(), "1").Split('\n');
        metrics.ShouldContain("clusterras_coverage_nodes{group=\"expected\"} 8");
        metrics.ShouldContain("clusterras_agents{maintenance=\"false\",state=\"never_joined\"} 3");
        var row = new NodeQuery { Labels = [new("rack", "r1")] }
            .Run(site.Status())
            .Nodes.ShouldHaveSingleItem();
        (row.Name, site.Status().StateOf(row.Id)).ShouldBe(("cn3", NodeState.NeverJoined));

        Maintain(KnownSite.Agent(3), long.MaxValue);
        Maintain(KnownSite.Agent(4), untilUnixMs: 1);
        Problems(Sleeping(site.Status())).ShouldBe(["agents_never_joined: 2 agents never joined: cn[4-5]"]);
    }

    [Fact]
    public void RefusedJoins_AreCounted_WithTheirMostCommonReason()
    {
        Refuse("cn1", JoinRefusalCause.Moved, "it has moved");
        CoverageLine().ShouldEndWith("1 refused (cn1: it has moved)");

        Refuse("cn8", JoinRefusalCause.Token, "the token has expired");
        Refuse("cn9", JoinRefusalCause.Token, "the token has expired");
        CoverageLine().ShouldEndWith("3 refused (2 like cn8: the token has expired)");

        void Refuse(string name, JoinRefusalCause cause, string reason) =>
            site.Known.Log(
                new EntryPayload.JoinRefused(
                    new(name, [], "10.0.0.9", new(1), default, null, ""),
                    new(cause, reason),
                    0
                )
            );
    }

    [Theory]
    [InlineData("kernel: poweroff", AgentState.Unreachable, NodeState.Off)]
    [InlineData("kernel: halt", AgentState.Missed, NodeState.Off)]
    [InlineData("systemd: poweroff", AgentState.Unreachable, NodeState.Off)]
    [InlineData("systemd: poweroff", AgentState.Refused, NodeState.ShuttingDown)]
    [InlineData("kernel: poweroff", null, NodeState.ShuttingDown)]
    [InlineData("systemd: shutdown", AgentState.Unreachable, NodeState.Rebooting)]
    [InlineData("kernel: restart", AgentState.Unreachable, NodeState.Rebooting)]
    public void Shutdown_IsOff_OnceTheNodeIsGone(string text, AgentState? seen, NodeState expected)
    {
        var id = ShutDown(1, text, seen);
        var status = site.Status();

        status.StateOf(KnownSite.Agent(1)).ShouldBe(expected);
        var isReboot = expected == NodeState.Rebooting;
        NextStep.Of(status.State, status.State.Incidents[id], "cn1", null).Text.Contains("reset").ShouldBe(isReboot);
        HealthViewBuilder.Of(status).ShouldHaveSingleItem().Code.ShouldBe(isReboot ? "agents_failed" : "agents_off");
        HealthViewBuilder.Of(Sleeping(status)).Count.ShouldBe(isReboot ? 1 : 0);
    }

    [Fact]
    public void NodeThatIsOff_IsNoWarningInMaintenance_AndStaysOffWhenItsIncidentIsClosed()
    {
        var id = ShutDown(1, "kernel: poweroff", AgentState.Unreachable);
        site.Known.Log(new EntryPayload.Closed(id, CloseReason.Operator, "anna"));
        Problems(site.Status()).ShouldBe(["agents_off: 1 agent off: cn1"]);

        Maintain(KnownSite.Agent(1), long.MaxValue);

        Problems(site.Status()).ShouldBeEmpty();
        ClusterViewBuilder
            .Overview(site.Status(), "1")
            .Headline.Text.ShouldBe("The cluster is healthy: 4 of 5 nodes are up, and the others are away as planned.");
    }

    [Theory]
    [InlineData(EventKind.PowerOff, "", NodeState.PoweredOff, NodeState.Off)]
    [InlineData(EventKind.Silent, Shutdowns.PoweredOffCause, NodeState.Silent, NodeState.Off)]
    [InlineData(EventKind.Silent, "Powered off (unverified BMC)", NodeState.Silent, NodeState.Silent)]
    [InlineData(EventKind.Panic, Shutdowns.PoweredOffCause, NodeState.Panicked, NodeState.Panicked)]
    public void NodeThatIsSwitchedOff_IsOff_OnlyInMaintenance(
        EventKind kind,
        string cause,
        NodeState outside,
        NodeState inside
    )
    {
        var (agent, number) = (KnownSite.Agent(1), KnownSite.Agent(1).Value + 1);
        var id = site.Known.Open(number, kind, kind == EventKind.Silent ? null : Known.Report(1, number, kind));
        if (kind == EventKind.PowerOff)
        {
            var report = Known.Report(1, number, kind).Id;
            site.Known.Log(new EntryPayload.Released(new(new(id)), report, Verdict.Recorded, ReleaseOutcome.Acked, 1));
        }

        var power = new Attachment(AttachmentTypes.Power, "ipmi", 1, "") { Name = "off", Cause = cause };
        site.Known.Log(new EntryPayload.Attached(new(new(id)), power, default));
        site.Missed[1] = AgentState.Unreachable;
        site.Status().StateOf(agent).ShouldBe(outside);

        Maintain(agent, long.MaxValue);

        site.Status().StateOf(agent).ShouldBe(inside);
        ClusterViewBuilder
            .Overview(site.Status(), "1")
            .Headline.Level.ShouldBe(inside == NodeState.Off ? Level.Good : Level.Bad);
    }

    [Fact]
    public void SleepingNode_ThatWakesWithoutItsAgent_IsAWarning()
    {
        var id = ShutDown(1, "kernel: poweroff", AgentState.Unreachable);
        site.Known.Log(new EntryPayload.FellSilent(id, Known.BootOf(KnownSite.Agent(1).Value + 1)));

        site.Missed[1] = AgentState.Refused;

        Problems(Sleeping(site.Status())).ShouldBe(["agents_down: 1 agent stopped or unable to connect: cn1"]);
    }

    [Fact]
    public void Shutdown_ThatHangs_IsAWarningWhereNodesMaySleep()
    {
        ShutDown(1, "systemd: poweroff", AgentState.Refused);
        var status = Sleeping(site.Status());

        Problems(status with { At = status.At + TimeSpan.FromMinutes(11) })
            .ShouldBe(["agents_off: 1 agent shutting down: cn1"]);
    }

    [Fact]
    public void ServerThatIsOff_HasItsOwnWarning()
    {
        var known = new Known();
        var report = Known.Report(1, 5, EventKind.KernelReboot, detail: new EventDetail.Text("kernel: poweroff"));
        known.Open(5, EventKind.KernelReboot, report);
        known.Health[5] = NodeHealth.Unheard;

        Problems(known.Status()).ShouldBe(["node_off: n05 is off"]);
        Problems(Sleeping(known.Status())).ShouldBeEmpty();
        MetricsText.Of(known.Status(), "1").ShouldContain("clusterras_node_state{node=\"n05\",state=\"off\"} 1");
    }

    private static IEnumerable<string> Problems(NodeStatus status) =>
        HealthViewBuilder.Of(status).Select(problem => $"{problem.Code}: {problem.Message}");

    private static NodeStatus Sleeping(NodeStatus status)
    {
        var (now, tuning) = (status.TopologyStatus.Topology, new Tuning([new(ClusterOption.NodesMaySleep, 1)]));
        var topology = Topology.Create(now.Cluster, now.Nodes, now.ControlGroup, now.Ub, tuning);
        return status with { TopologyStatus = status.TopologyStatus with { Topology = topology } };
    }

    private string CoverageLine() => Coverage.Line(Coverage.Of(site.Status()));

    private void Maintain(NodeId node, long untilUnixMs) =>
        site.Known.Log(new EntryPayload.Muted(node, [], untilUnixMs, true, Anna));

    private IncidentId ShutDown(int agent, string text, AgentState? seen)
    {
        if (seen is { } state)
        {
            site.Missed[agent] = state;
        }

        var number = KnownSite.Agent(agent).Value + 1;
        var report = Known.Report(1, number, EventKind.KernelReboot, detail: new EventDetail.Text(text));
        return new(new(site.Known.Open(number, EventKind.KernelReboot, report)));
    }
}
