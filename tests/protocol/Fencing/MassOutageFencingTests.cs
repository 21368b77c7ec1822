using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>More agents have panicked than a server looks at after one observation.</summary>
public sealed class MassOutageFencingTests
{
    private readonly AgentSite site = new();
    private ulong nonce = 1 << 20;

    [Fact]
    public void SignsOfLife_AreCommittedWithoutAQuestion()
    {
        var master = site.Cluster.Master;
        var agents = Join([.. Enumerable.Range(1, 200).Select(number => ($"cn{number}", number))], boot: 1);
        foreach (var agent in agents)
        {
            site.See(agent, AgentState.Unreachable);
            var report = site.Report(agent, new(master), EventKind.Panic, ReportOrigin.KernelModule, 35_000);
            site.Cluster.Give(master, new Input.Raised(report, null));
        }

        site.Run(4);
        var incidents = agents.ToDictionary(agent => agent, agent => site.State.OpenFatal(agent)!.Id);
        NodeId[] answering = [agents[0], agents[70], agents[140], agents[199]];
        var (claimed, heard, replaced) = (agents[10], agents[80], agents[150]);

        Array.ForEach(answering, agent => site.See(agent, AgentState.Refused, site.Follower));
        site.Run(1);
        Marked(DeathRule.Answered).ShouldBe(answering);

        site.See(answering[0], AgentState.Unreachable);
        site.Cluster.Give(site.Follower, new Input.NameClaimed(claimed, new BootId(1)));
        site.See(heard, null, master);
        site.Run(1);
        Marked(DeathRule.Withdrawn).ShouldBe([answering[0], claimed, heard]);

        Join([("spare", 151)], boot: 2);
        site.Run(3);
        Marked(DeathRule.Withdrawn).ShouldBe([answering[0], claimed, heard, replaced]);

        IEnumerable<NodeId> Marked(string name) =>
            agents.Where(agent => DeathRule.Mark(site.State.Incidents[incidents[agent]], name) is not null);
    }

    private List<NodeId> Join(List<(string Name, int Host)> machines, int boot)
    {
        foreach (var (name, host) in machines)
        {
            var request = site.Request(name, $"10.9.0.{host}", boot) with { Terms = new(true, 0) };
            site.Cluster.Give(site.Cluster.Master, new Input.Asked(++nonce, request));
        }

        site.Run(1);
        return machines.ConvertAll(machine => site.State.Agents.Find(machine.Name).ShouldNotBeNull().Node);
    }
}
