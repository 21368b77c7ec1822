using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>More than a thousand agents panic at once.</summary>
public sealed class SiteStormTests
{
    private const int Agents = AgentTurns.PerRound + 1;
    private readonly AgentSite site = new(new ProtocolOptions { LogEntriesMax = 64 });

    private MiniCluster Cluster => site.Cluster;

    [Fact]
    public void AMasterThatIsUnheardForTwoSeconds_Stays_AndADeadOneIsReplaced()
    {
        Storm();
        var master = Cluster.Master;
        var term = Cluster.Status(master).Term;

        Cluster.Freeze(master);
        Cluster.Run(2);
        Cluster.Thaw(master);
        Cluster.Run(2);
        Cluster.Status(master).Term.ShouldBe(term);

        Cluster.Stop(master);
        Cluster.Run(4.5);
        Cluster.Master.ShouldNotBe(master);
    }

    [Fact]
    public void AServerThatPausesForTwoSeconds_IsNotUnresponsive_AndADeadOneIs()
    {
        Storm();
        var follower = (Cluster.Master + 1) % 3;

        Cluster.Freeze(follower);
        Cluster.Run(2);
        Cluster.Thaw(follower);
        Cluster.Run(1);
        site.State.Incidents.Values.ShouldNotContain(one => one.Victim == new NodeId(follower));

        Cluster.Stop(follower);
        Cluster.Run(5);
        site.State.Incidents.Values.ShouldContain(one => one.Victim == new NodeId(follower));
    }

    [Fact]
    public void TheSnapshot_WaitsUntilTheStormIsOver()
    {
        Storm();
        Snapshots().ShouldBe(0);

        site.Run(6);
        site.Join("late", "10.8.0.1", boot: Agents);

        Snapshots().ShouldBePositive();

        int Snapshots() => Cluster.Effects.Count(one => one.Effect is Effect.Persist { Write.Snapshot: not null });
    }

    private void Storm()
    {
        var master = Cluster.Master;
        foreach (var numbers in Enumerable.Range(0, Agents).Chunk(100))
        {
            foreach (var number in numbers)
            {
                var request = site.Request($"cn{number}", $"10.9.{number / 250}.{1 + (number % 250)}", boot: number);
                Cluster.Give(master, new Input.Asked((ulong)(1_000_000 + number), request));
            }

            site.Run(0.1);
        }

        foreach (var agents in site.State.Agents.Active.Keys.Chunk(100))
        {
            foreach (var agent in agents)
            {
                var report = site.Report(agent, new(master), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
                Cluster.Give(master, new Input.Raised(report, null));
            }

            site.Run(0.1);
        }

        site.State.Open.Count.ShouldBe(Agents);
    }
}
