using System.Net;
using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>Real agents boot as machines do: without a name at first, with several addresses, and from a cloned disk.</summary>
internal static class BootScenario
{
    public static async Task<string> RunAsync(Site site)
    {
        await site.StartAsync();
        var original = await LateHostNameAsync(site);
        await CloneAsync(site, original);
        await AddressOrderAsync(site);
        await TemporaryAddressAsync(site);
        return "a late host name, a clone and its approval, addresses in another order, a temporary IPv6 address";
    }

    private static async Task<RealAgent> LateHostNameAsync(Site site)
    {
        var (agent, address) = (site.AddAgent("cn1"), IPAddress.Parse("127.86.0.1"));
        agent.Boot(address, hostName: "localhost.localdomain");
        await SaidAsync(agent, "the host name is still localhost");
        await Child.RunAsync("nsenter", $"--target={agent.Process.Id}", "--uts", "hostname", "cn1.lab");
        Check.Equal(75, await agent.Process.WaitAsync(), "the exit code that has systemd start it again");

        agent.Boot(address, hostName: "cn1.lab");
        await site.ExpectUpAsync([agent.Name]);
        return agent;
    }

    private static async Task CloneAsync(Site site, RealAgent original)
    {
        await site.Rasctl.RunAsync("nodes", "quarantine", original.Name);
        var clone = site.AddAgent("copy");
        await Child.RunAsync("cp", "-a", original.DataDirectory, clone.DataDirectory);
        clone.Boot(IPAddress.Parse("127.86.0.2"), hostName: original.Name);
        await SaidAsync(clone, "two machines claim the name cn1");
        await RefusedAsync(site, "two machines claim the name cn1", "health");
        await RefusedAsync(site, "still sends heartbeats", "nodes", "approve", original.Name);

        original.Reset();
        await RefusedAsync(site, "end a quarantine", "nodes", "remove", original.Name);
        await Check.EventuallyAsync(() => site.Rasctl.RunAsync("nodes", "approve", original.Name));
        await clone.JoinedAsync(Check.Limit);
        var node = await site.Rasctl.RunAsync("--json", "nodes", original.Name);
        Check.Contains("127.86.0.2:7400", node, "rasctl nodes");
        Check.Contains("\"quarantined\":true", node, "rasctl nodes");
        Check.Contains("approve", await site.Rasctl.RunAsync("audit"), "rasctl audit");
    }

    private static async Task AddressOrderAsync(Site site)
    {
        var agent = site.AddAgent("cn2");
        string[] addresses = ["127.86.1.1", "127.86.1.2"];
        foreach (var preferred in addresses)
        {
            await Child.RunAsync("ip", "address", "replace", $"{preferred}/32", "dev", "lo");
            foreach (var server in site.Cluster.Addresses)
            {
                await Child.RunAsync(
                    "ip",
                    "route",
                    "replace",
                    "local",
                    server,
                    "dev",
                    "lo",
                    "src",
                    preferred,
                    "table",
                    "local"
                );
            }

            agent.Boot(address: null);
            await SaidAsync(agent, $"as cn2 at {addresses[0]}:7400");
            agent.Reset();
        }
    }

    /// <summary>No server listens on this link, but the agent opens its port at the address that it would register.</summary>
    private static async Task TemporaryAddressAsync(Site site)
    {
        const string script = """
            ip link add temp0 type veth peer name temp1
            cd /proc/sys/net/ipv6/conf/temp0; echo 2 >use_tempaddr; echo 0 >accept_dad
            ip link set temp1 up; ip link set temp0 up
            ip address add fd00:86::10/64 dev temp0 mngtmpaddr nodad
            """;
        await Child.RunAsync("sh", "-ec", script);
        await Check.EventuallyAsync(async () =>
        {
            var route = await Child.RunAsync("ip", "route", "get", "fd00:86::1");
            Check.That(
                !route.Contains("src fd00:86::10 ", StringComparison.Ordinal),
                "the kernel prefers no temporary address"
            );
        });
        using var agent = new RealAgent(site.Cluster, "cn3") { Servers = ["fd00:86::1"] };
        agent.Boot(address: null);
        await Check.EventuallyAsync(async () =>
            Check.Contains("[fd00:86::10]:7400", await Child.RunAsync("ss", "-ltn6"), "the listening ports")
        );
        await Child.RunAsync("ip", "link", "delete", "temp0");
    }

    private static Task SaidAsync(RealAgent agent, string text) =>
        Check.UntilAsync(
            () => agent.Process.Tail.Any(line => line.Contains(text, StringComparison.Ordinal)),
            $"{agent.Name} to log \"{text}\""
        );

    private static Task RefusedAsync(Site site, string expected, params string[] args) =>
        Check.EventuallyAsync(async () =>
        {
            var run = await Command.RunAsync([.. site.Cluster.Rasctl, .. args]);
            Check.That(run.ExitCode != 0, run.Summary);
            Check.Contains(expected, run.Output + run.Error, "rasctl");
        });
}
