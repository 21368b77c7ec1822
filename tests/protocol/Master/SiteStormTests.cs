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
        foreach (var agent in Storm(site, Agents))
        {
            var report = site.Report(agent, new(site.Follower), EventKind.Panic, ReportOrigin.KernelModule);
            Cluster.Give(Cluster.Master, new Input.Raised(report, null));
        }

        site.Run(0.5);
        Snapshots().ShouldBe(0);

        site.Run(6);
        site.Join("late", "10.8.0.1", boot: Agents);

        Snapshots().ShouldBePositive();

        int Snapshots() => Cluster.Effects.Count(one => one.Effect is Effect.Persist { Write.Snapshot: not null });
    }

    [Theory]
    [InlineData(FeatureLevels.BatchedEntries, 20)]
    [InlineData(FeatureLevels.LastRelease, 400)]
    public void Silences_ShareEntries_FromTheirFeatureLevel(int level, int entriesMax)
    {
        var site = new AgentSite(level: level);
        var agents = Storm(site, 200);
        var before = site.Cluster.Status(site.Cluster.Master).CommitIndex.Value;

        agents.ForEach(agent => site.See(agent, AgentState.Unreachable));
        site.Run(2);

        var entries = site.Cluster.Disks[site.Follower].Entries.Where(entry => entry.Index.Value > before).ToList();
        entries.Count.ShouldBeLessThanOrEqualTo(entriesMax);
        entries.Exists(entry => entry.Payload is EntryPayload.Batch).ShouldBe(level >= FeatureLevels.BatchedEntries);
        site.Cluster.Stop(site.Follower);
        site.Cluster.Start(Enumerable.Range(0, 3).Except(site.Cluster.Running).Single());
        site.Run(1);
        foreach (var state in site.Cluster.Machines.Select(machine => machine.State))
        {
            agents.Select(state.OpenFatal).ShouldAllBe(one => one!.FellSilent && one.Silence != null);
        }
    }

    [Fact]
    public void Acks_AreRecordedAfterTheBurst_InFewEntries_AlsoAcrossAFailover()
    {
        var (agents, master) = (Storm(site, 300, atOnce: 300), Cluster.Master);
        Cluster.Of<Effect.Release>(master).Count().ShouldBe(agents.Count);
        agents.Select(site.State.OpenFatal).ShouldAllBe(one => !one!.IsAcked);
        Cluster.Freeze(master);
        site.Mute.Add(master);
        site.Run(5);
        Cluster.Thaw(master);
        site.Mute.Clear();
        site.Run(5);

        Cluster.Master.ShouldNotBe(master);
        agents.Select(site.State.OpenFatal).ShouldAllBe(one => one!.Releases.Count == 1 && one.IsAcked);
        site.State.Incidents.Values.SelectMany(one => one.Releases)
            .DistinctBy(one => one.Index)
            .Count()
            .ShouldBeLessThan(100);
    }

    private void Storm() => Storm(site, Agents);

    private static List<NodeId> Storm(AgentSite site, int count, int atOnce = 100)
    {
        var master = site.Cluster.Master;
        foreach (var numbers in Enumerable.Range(0, count).Chunk(100))
        {
            foreach (var number in numbers)
            {
                var request = site.Request($"cn{number}", $"10.9.{number / 250}.{1 + (number % 250)}", boot: number);
                site.Cluster.Give(master, new Input.Asked((ulong)(1_000_000 + number), request));
            }

            site.Run(0.1);
        }

        foreach (var agents in site.State.Agents.Active.Keys.Chunk(atOnce))
        {
            foreach (var agent in agents)
            {
                var report = site.Report(agent, new(master), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
                site.Cluster.Give(master, new Input.Raised(report, null));
            }

            site.Run(0.1);
        }

        site.State.Open.Count.ShouldBe(count);
        return [.. site.State.Agents.Active.Keys];
    }
}
