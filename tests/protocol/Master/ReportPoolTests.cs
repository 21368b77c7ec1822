using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class ReportPoolTests
{
    [Fact]
    public void Panic_OfAnAgentThatALaggingServerDoesNotKnowYet_IsPrunedThereLater()
    {
        var site = new AgentSite();
        var cluster = site.Cluster;
        var lagging = cluster.Running.Single(node => node != cluster.Master && node != site.Follower);
        site.Lag(lagging);
        var agent = site.Join("cn1", "10.9.0.1");
        Panic(agent);
        site.Lag(null);
        site.Run(70);

        Panic(site.Join("cn2", "10.9.0.2"));

        cluster.Status(lagging).State.Incidents.Values.Count(one => one.Kind == EventKind.Panic).ShouldBe(2);

        // While the master's answer is missing, the witness sends its report to every voter.
        void Panic(NodeId victim)
        {
            var lag = cluster.IsLost;
            cluster.IsLost = (from, to, message) => lag(from, to, message) || message is Message.Answering;
            var report = site.Report(victim, new(site.Follower), EventKind.Panic, ReportOrigin.Said, 35_000);
            cluster.Give(site.Follower, new Input.Raised(report, null));
            site.Run(2);
            cluster.IsLost = lag;
            site.Run(1);
        }
    }
}
