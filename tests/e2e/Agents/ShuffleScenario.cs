using System.Net;
using System.Text.Json.Nodes;
using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>Diskless real agents reboot, and each gets the address that another one had.</summary>
internal static class ShuffleScenario
{
    public static async Task<string> RunAsync(Site site)
    {
        await site.StartAsync();
        var (cluster, count) = (site.Cluster, 50);
        var tokenFile = Path.Combine(cluster.Home, "dhcp-token");
        var token = await cluster.CreateTokenAsync("dhcp", "join", "--networks=127.85.0.0/24", "--dynamic-addresses");
        await File.WriteAllTextAsync(tokenFile, token);
        var agents = Enumerable.Range(1, count).Select(at => site.AddAgent($"cn{at:00}", tokenFile)).ToList();
        var before = agents.Select((_, at) => new IPAddress([127, 85, 0, (byte)(at + 1)])).ToArray();
        await BootAsync(site, agents, before);
        var ids = (await NodesAsync(site)).ToDictionary(node => node.Name, node => node.Id);

        // Half of them panic and are proven dead. The others are reset, and their addresses never stop answering.
        var panicked = agents[..(count / 2)];
        var keys = panicked.Select((agent, at) => agent.ReadKeys(before[at])).ToList();
        var master = await cluster.MasterAsync();
        await PacketFilter.CutAsync(before[..panicked.Count]);
        agents.ForEach(agent => agent.Reset());
        Check.Equal(panicked.Count, (await new PanicStorm(keys, master, logKib: 0).RunAsync()).Count, "acked panics");
        await Check.EventuallyAsync(async () =>
            Check.Equal(panicked.Count, (await FencedAsync(cluster, panicked)).Count, "nodes that are proven dead")
        );

        // One cycle, so that nobody keeps an address and no node can return before another has left.
        var order = Enumerable.Range(0, count).ToArray();
        new Random(count).Shuffle(order);
        var after = new IPAddress[count];
        for (var at = 0; at < count; at++)
        {
            after[order[at]] = before[order[(at + 1) % count]];
        }

        await PacketFilter.RestoreAsync(before[..panicked.Count]);
        await BootAsync(site, agents, after);

        var expected = agents.Select((agent, at) => (agent.Name, ids[agent.Name], $"{after[at]}:7400"));
        Site.None("not back as itself", expected.Except(await NodesAsync(site)));
        Site.None("fenced", await FencedAsync(cluster, agents));
        await Check.EventuallyAsync(async () =>
        {
            // A node that was reset is unresponsive if another takes its address before it is back itself.
            var incidents = await cluster.IncidentsAsync(master);
            Site.None("not closed by the boot", incidents.Where(one => one.CloseReason != "Rebooted"));
            Site.None("doubled", incidents.GroupBy(one => one.Victim).SelectMany(some => some.Skip(1)));
            var panics = incidents.Where(one => one.Kind == "Panic").Select(one => one.Victim).Order();
            Check.Equal(string.Join(' ', panicked.Select(agent => agent.Name)), string.Join(' ', panics), "panics");
        });
        Check.Contains("no join is refused", await site.Rasctl.RunAsync("nodes", "refused"), "rasctl nodes refused");
        return $"{count} agents are back as themselves at other addresses, {panicked.Count} after a panic; none is fenced";
    }

    /// <summary>A few at a time, because starting is expensive; a join may wait for an agent that starts later.</summary>
    private static async Task BootAsync(Site site, List<RealAgent> agents, IPAddress[] addresses)
    {
        foreach (var batch in agents.Zip(addresses).Chunk(4))
        {
            Array.ForEach(batch, one => one.First.Boot(one.Second));
            await Check.UntilAsync(
                () =>
                    batch.All(one =>
                        one.First.Process.Tail.Any(line => line.Contains("agent.join", StringComparison.Ordinal))
                    ),
                "the first attempts to join"
            );
        }

        await Task.WhenAll(agents.Select(agent => agent.JoinedAsync(Check.Limit)));
        await site.ExpectUpAsync([.. agents.Select(agent => agent.Name)]);
    }

    private static async Task<List<string>> FencedAsync(SiteCluster cluster, List<RealAgent> agents)
    {
        var answers = await Task.WhenAll(agents.Select(agent => cluster.IsProvenDeadAsync(agent.Name)));
        return [.. agents.Where((_, at) => answers[at]).Select(agent => agent.Name)];
    }

    private static async Task<List<(string Name, int Id, string Address)>> NodesAsync(Site site) =>
        [
            .. JsonNode.Parse(await site.Rasctl.RunAsync("--json", "nodes", "--role=agent"))!["nodes"]!
                .AsArray()
                .Select(node => ((string)node!["name"]!, (int)node["id"]!, (string)node["addresses"]![0]!)),
        ];
}
