using System.Net;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Agents;

/// <summary>All servers move at once, so that no address that a running agent knows leads to one.</summary>
internal static class RenumberScenario
{
    public static async Task<string> RunAsync(Site site)
    {
        await site.StartAsync();
        var agent = site.AddAgent("cn1");
        agent.Boot(IPAddress.Parse("127.87.0.1"));
        await site.ExpectUpAsync([agent.Name]);

        await site.Cluster.RenumberAsync(["127.79.7.1", "127.79.7.2", "127.79.7.3"]);

        await site.ExpectUpAsync([agent.Name]);
        await Check.EventuallyAsync(async () =>
            Check.Contains(
                agent.Name,
                await site.Rasctl.RunAsync("nodes", "--problem=agents_servers_outdated", "--hostlist"),
                "the agents whose image is out of date"
            )
        );
        await site.ExpectAsync([], "Silent");
        return "the agent has followed the servers, and says that its image needs their addresses";
    }
}
