using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>One server's log stands still, as on a full disk, while an agent boots, runs and panics.</summary>
public sealed class LaggingServerFencingTests
{
    private AgentSite site = null!;
    private NodeId agent;
    private int lagging;

    public enum Seen
    {
        Nothing,
        JoinOfTheEarlierBoot,
        JoinOfTheNewBoot,
        AnswerToAProbe,
    }

    [Theory]
    [InlineData(Seen.JoinOfTheEarlierBoot, false)]
    [InlineData(Seen.JoinOfTheEarlierBoot, true)]
    [InlineData(Seen.JoinOfTheNewBoot, false)]
    [InlineData(Seen.JoinOfTheNewBoot, true)]
    [InlineData(Seen.AnswerToAProbe, false)]
    [InlineData(Seen.AnswerToAProbe, true)]
    public void Proof_Holds_WhenTheServerCatchesUp(Seen seen, bool bySnapshot)
    {
        var incident = MissBootAndPanic(seen, bySnapshot);

        CatchUp();

        site.Cluster.Of<Effect.Restored>(lagging).Any().ShouldBe(bySnapshot);
        site.AskDeath(incident).ShouldBe("");
    }

    [Theory]
    [InlineData(Seen.JoinOfTheNewBoot)]
    [InlineData(Seen.AnswerToAProbe)]
    public void Proof_ThatIsAskedForDuringTheLag_IsOnlyPutOff(Seen seen)
    {
        var incident = MissBootAndPanic(seen, bySnapshot: false);

        site.AskDeath(incident, site.Cluster.Master).ShouldContain("has not told the master");

        CatchUp();
        site.AskDeath(incident).ShouldBe("");
    }

    [Fact]
    public void Proof_Holds_WhenAnObservationFromBeforeTheCatchUpComesLate()
    {
        var incident = MissBootAndPanic(Seen.Nothing, bySnapshot: false);
        var old = new AgentObservation(site.Cluster.Status(lagging).CommitIndex, [new(agent, AgentState.Accepted, 9)]);
        CatchUp();

        site.Cluster.Give(lagging, new Input.AgentsObserved(old, site.Cluster.Now));
        site.Run(1);

        site.AskDeath(incident).ShouldBe("");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Proof_IsWithdrawn_IfALaterBootAskedTheLaggingServerToJoin(bool bySnapshot)
    {
        var incident = MissBootAndPanic(Seen.Nothing, bySnapshot);
        site.Cluster.Give(lagging, new Input.NameClaimed(agent, site.Request("cn1", "10.9.0.1", boot: 3).Boot));

        CatchUp();

        site.AskDeath(incident).ShouldContain("another boot");
    }

    private IncidentId MissBootAndPanic(Seen seen, bool bySnapshot)
    {
        site = new(bySnapshot ? new() { LogEntriesMax = 2 } : null);
        agent = site.Join("cn1", "10.9.0.1");
        lagging = site.Cluster.Running.Last(node => node != site.Cluster.Master);
        Claim(Seen.JoinOfTheEarlierBoot, boot: 1);
        site.Run(3);
        Panic();
        site.Lag(lagging);

        Claim(Seen.JoinOfTheNewBoot, boot: 2);
        site.Join("cn1", "10.9.0.1", boot: 2);
        site.See(agent, null, [.. site.Cluster.Running.Where(node => node != lagging)]);
        site.See(agent, seen == Seen.AnswerToAProbe ? AgentState.Accepted : AgentState.Unreachable, lagging);
        for (var left = bySnapshot ? 12 : 0; left > 0; left--)
        {
            var master = site.Cluster.Master;
            var filler = site.Report(agent, new(master), EventKind.LinkChange, ReportOrigin.KernelLog);
            site.Cluster.Give(master, new Input.Raised(filler, null));
        }

        site.Run(3);
        return Panic();

        void Claim(Seen when, int boot)
        {
            if (seen == when)
            {
                site.Cluster.Give(lagging, new Input.NameClaimed(agent, site.Request("cn1", "10.9.0.1", boot).Boot));
            }
        }
    }

    private IncidentId Panic()
    {
        var master = site.Cluster.Master;
        var report = site.Report(agent, new(master), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
        site.Cluster.Give(master, new Input.Raised(report, null));
        site.See(agent, AgentState.Unreachable);
        site.Run(4);
        return site.State.OpenFatal(agent).ShouldNotBeNull().Id;
    }

    private void CatchUp()
    {
        site.NeverHeard.Add((lagging, agent));
        site.Lag(null);
        site.Run(8);
        site.Cluster.Machines[lagging].State.NodeBoots[agent].Current.ShouldBe(site.State.NodeBoots[agent].Current);
    }
}
