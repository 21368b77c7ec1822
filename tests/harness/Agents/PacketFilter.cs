using System.Net;
using System.Text.Json.Nodes;

namespace ClusterRas.Harness.Agents;

/// <summary>Drops and counts packets in this process's private network namespace.</summary>
/// <remarks>It drops on input, so a sender notices nothing.</remarks>
public static class PacketFilter
{
    /// <summary>Brings up loopback with nothing cut.</summary>
    /// <exception cref="FixtureFailedException">The network may be the host's.</exception>
    public static async Task ResetAsync()
    {
        if (Environment.ProcessId != 1)
        {
            throw new FixtureFailedException("this needs private namespaces; start it with ./x");
        }

        await Command.OutputOfAsync("ip", "link", "set", "lo", "up");
        await RunAsync(
            """
            add table ip site
            delete table ip site
            table ip site {
                set cut { type ipv4_addr; }
                chain input {
                    type filter hook input priority 0;
                    ip saddr @cut drop
                    ip daddr @cut drop
                }
            }
            """
        );
    }

    /// <summary>Drops everything from and to these addresses.</summary>
    public static Task CutAsync(IEnumerable<IPAddress> addresses) =>
        RunAsync($"add element ip site cut {{ {string.Join(", ", addresses)} }}");

    public static Task RestoreAsync(IEnumerable<IPAddress> addresses) =>
        RunAsync($"delete element ip site cut {{ {string.Join(", ", addresses)} }}");

    /// <summary>Starts to count the IP bytes that these addresses send.</summary>
    /// <returns>Reads the count.</returns>
    public static async Task<Func<Task<long>>> CountAsync(string name, IEnumerable<IPAddress> addresses)
    {
        await RunAsync(
            $$"""
            add counter ip site {{name}}
            add rule ip site input ip saddr { {{string.Join(", ", addresses)}} } counter name {{name}}
            """
        );
        return async () =>
        {
            var json = JsonNode.Parse(await Command.OutputOfAsync("nft", "-j", "list", "counter", "ip", "site", name))!;
            return (long)json["nftables"]![1]!["counter"]!["bytes"]!;
        };
    }

    private static async Task RunAsync(string script) =>
        (await Command.RunAsync(["nft", "-f", "-"], input: script + "\n")).EnsureSuccess();
}
