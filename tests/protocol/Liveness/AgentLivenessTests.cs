using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public class AgentLivenessTests
{
    private readonly AgentSite site = new();
    private readonly NodeId agent;

    public AgentLivenessTests()
    {
        agent = site.Join("cn1", "10.9.0.1");
        site.Run(1);
    }

    [Fact]
    public void Silence_OpensOneIncident_WhichAHeartbeatCloses()
    {
        site.See(agent, AgentState.Unreachable);
        site.Run(3);

        var incident = site.State.Incidents.Values.ShouldHaveSingleItem();
        (incident.Kind, incident.Victim, incident.Silence!.Contacts.Count).ShouldBe((EventKind.Silent, agent, 3));
        site.Cluster.Status(site.Follower).HealthOf(agent).ShouldBe(NodeHealth.Unheard);

        site.See(agent, null, site.Follower);
        site.Run(2);
        site.State.Incidents.Values.ShouldHaveSingleItem().Closed.ShouldBe(CloseReason.HeardAgain);
    }

    [Theory]
    [InlineData(AgentState.Unreachable, AgentState.Unreachable, null)]
    [InlineData(AgentState.Unreachable, AgentState.Unreachable, AgentState.Degraded)]
    [InlineData(AgentState.Unreachable, AgentState.Unreachable, AgentState.Refused)]
    [InlineData(AgentState.Unreachable, AgentState.Unreachable, AgentState.Accepted)]
    [InlineData(AgentState.Unreachable, AgentState.Late, AgentState.Late)]
    [InlineData(AgentState.Missed, AgentState.Missed, AgentState.Missed)]
    public void Silence_WithAnyDoubt_IsNotDeclared(AgentState master, AgentState second, AgentState? third)
    {
        var others = site.Cluster.Running.Where(node => node != site.Cluster.Master).ToArray();
        site.See(agent, master, site.Cluster.Master);
        site.See(agent, second, others[0]);
        site.See(agent, third, others[1]);

        site.Run(8);

        site.State.Incidents.ShouldBeEmpty();
    }

    [Fact]
    public void Silence_WaitsForAServerThatRuns_ButNotForOneThatIsDown()
    {
        var quiet = site.Follower;
        site.Mute.Add(quiet);
        site.See(agent, AgentState.Unreachable);
        site.Run(10);
        site.State.OpenFatal(agent).ShouldBeNull();

        site.Cluster.Stop(quiet);
        site.Run(4);

        site.State.OpenFatal(agent).ShouldNotBeNull();
    }

    [Fact]
    public void Silence_InObservationsThatWereDelayed_IsNotDeclared()
    {
        site.Cluster.SaysWhenSent = true;
        site.Run(2);
        site.Cluster.MoreDelay = message =>
            message is Message.AgentsObserved or Message.Relayed { Inner: Message.AgentsObserved }
                ? TimeSpan.FromSeconds(8)
                : default;
        site.See(agent, AgentState.Unreachable);
        site.Run(2);
        site.See(agent, null, [.. site.Cluster.Running.Where(node => node != site.Cluster.Master)]);

        site.Run(15);

        site.State.FatalIncidentsOf(agent).ShouldBeEmpty();
    }

    [Fact]
    public void Silence_OfABoot_IsNotChargedToTheNextWhileThatIsUncommitted()
    {
        site.See(agent, AgentState.Unreachable);
        site.Run(3);
        var master = site.Cluster.Master;
        var followers = site.Cluster.Running.Where(node => node != master).ToList();
        followers.ForEach(site.Cluster.Stall);

        site.Cluster.Give(master, new Input.Asked(99, site.Request("cn1", "10.9.0.1", boot: 2)));
        site.Run(0.4);
        site.See(agent, null);
        followers.ForEach(site.Cluster.Unstall);
        site.Run(2);

        site.State.FatalIncidentsOf(agent).ShouldHaveSingleItem().Closed.ShouldBe(CloseReason.Rebooted);
    }

    [Fact]
    public void MassSilence_IsHeldWithoutAnySetting()
    {
        var nodes = Enumerable.Range(2, 11).Select(at => site.Join($"cn{at}", $"10.9.0.{at}")).ToList();
        site.Run(1);
        nodes.ForEach(node => site.See(node, AgentState.Unreachable));

        site.Run(4);

        ActionHold.HeldIn(site.State).Select(incident => incident.Victim).ShouldBe(nodes, ignoreOrder: true);
    }

    [Fact]
    public void Report_RetriedAtAnotherServerAcrossAFailover_IsOneIncidentAndIsAnswered()
    {
        var report = site.Report(agent, agent, EventKind.OutOfMemory, ReportOrigin.KernelLog);
        var first = site.Cluster.Master;
        site.Cluster.Give(first, new Input.Raised(report, null));
        site.Run(0.5);
        site.Cluster.Stop(first);
        site.Run(3);
        var second = site.Follower;

        site.Cluster.Give(second, new Input.Raised(report, null));
        site.Run(1);

        var incident = site.State.Incidents.Values.Where(one => one.Victim == agent).ShouldHaveSingleItem();
        site.Cluster.Of<Effect.Delivered>(second).ShouldHaveSingleItem().Incident.ShouldBe(incident.Id);
    }

    [Fact]
    public void Panic_ProvesDeath_UntilTheAddressAnswers()
    {
        var server = site.Cluster.Master;
        var report = site.Report(agent, new NodeId(server), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
        site.Cluster.Give(server, new Input.Raised(report, null));
        site.Run(0.1);
        var incident = site.State.OpenFatal(agent).ShouldNotBeNull().Id;
        site.AskDeath(incident).ShouldBe("it still sends heartbeats");

        site.See(agent, AgentState.Unreachable);
        site.Run(3);
        site.AskDeath(incident).ShouldBe("");

        site.See(agent, AgentState.Refused, site.Follower);
        site.Run(1);
        site.AskDeath(incident).ShouldContain("a kernel has answered");

        site.See(agent, AgentState.Unreachable);
        site.Run(1);
        site.AskDeath(incident).ShouldContain("withdrawn");
    }

    [Fact]
    public void Death_IsNotProven_OnceTheProbesHaveBecomeRare()
    {
        const long DayMs = LifeSigns.AgoMsMax - 1;
        var incident = Panic(ago: TimeSpan.Zero);
        site.See(agent, AgentState.Unreachable);
        site.Age(agent, AgentTiming.ProvableFor - TimeSpan.FromMinutes(1));
        site.Run(4);
        site.AskDeath(incident, maxAgeMs: DayMs).ShouldBe("");

        site.Age(agent, TimeSpan.FromMinutes(1));
        site.Run(1);

        site.AskDeath(incident, maxAgeMs: DayMs).ShouldContain("older than");
    }

    [Fact]
    public void Death_IsStillProven_WhenObservationsArriveLaterThanTheySeem()
    {
        site.See(agent, AgentState.Late);
        site.Run(1);
        site.Cluster.MoreDelay = message => TimeSpan.FromSeconds(message is Message.AgentsObserved ? 1.5 : 0);
        var incident = Panic(ago: AgentTiming.SilentAfter + TimeSpan.FromSeconds(1));
        site.Run(4);
        site.Cluster.MoreDelay = _ => default;
        site.See(agent, AgentState.Unreachable);
        site.Run(3);

        site.AskDeath(incident).ShouldBe("");
    }

    [Fact]
    public void Death_IsNotProven_WhenOnlyAFollowerHasHeardItAfterItsPanic()
    {
        site.See(agent, AgentState.Late, [.. site.Cluster.Running.Where(node => node != site.Follower)]);
        var incident = Panic(ago: TimeSpan.Zero);
        site.Run(7);
        site.See(agent, AgentState.Unreachable);
        site.Run(8);

        site.AskDeath(incident).ShouldContain("heartbeats after its panic report");
    }

    [Fact]
    public void Death_IsProvenRightAfterItsOwnJoin_ButNotIfItJoinsAfterItsPanic()
    {
        var claim = new Input.NameClaimed(agent, site.State.NodeBoots[agent].Current.Id);
        site.See(agent, AgentState.Late);
        site.Run(1);
        site.Cluster.Give(site.Cluster.Master, claim);
        site.Run(0.5);
        var incident = Panic(ago: TimeSpan.Zero);
        site.See(agent, AgentState.Unreachable);
        site.Run(4);
        site.AskDeath(incident).ShouldBe("");

        site.Cluster.Give(site.Cluster.Master, claim);

        site.AskDeath(incident).ShouldContain("asked to join");
    }

    private IncidentId Panic(TimeSpan ago)
    {
        var master = site.Cluster.Master;
        var report = site.Report(agent, new NodeId(master), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
        site.Cluster.Give(master, new Input.Raised(report with { RaisedAt = report.RaisedAt - ago }, null));
        site.Run(0.1);
        return site.State.OpenFatal(agent).ShouldNotBeNull().Id;
    }
}
