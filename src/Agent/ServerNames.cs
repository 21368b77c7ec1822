using System.Collections.Concurrent;
using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Agent;

/// <summary>The addresses of the servers' names. A name that does not resolve keeps its last ones. Thread-safe.</summary>
internal sealed class ServerNames
{
    private static readonly TimeSpan LookupWait = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, IPAddress[]> known = [];
    private readonly ConcurrentDictionary<string, Task> lookups = [];

    /// <summary>For the data directory.</summary>
    public Dictionary<string, string[]> Stored
    {
        get =>
            known
                .OrderBy(static pair => pair.Key, StringComparer.Ordinal)
                .ToDictionary(
                    static pair => pair.Key,
                    static pair => Array.ConvertAll(pair.Value, static ip => ip.ToString())
                );
        set
        {
            foreach (var (name, addresses) in value)
            {
                known[name] = Array.ConvertAll(addresses, IPAddress.Parse);
            }
        }
    }

    /// <summary>Sorted, IPv4 first; none before the first answer.</summary>
    public IPAddress[] Of(HostPort server) =>
        IPAddress.TryParse(server.Host, out var literal) ? [literal] : known.GetValueOrDefault(server.Host, []);

    /// <summary>The address to reach from a local one; null: none of that family.</summary>
    public IPAddress? Of(HostPort server, IPAddress local) =>
        Array.Find(Of(server), address => address.AddressFamily == local.AddressFamily);

    /// <summary>Looks the names up again. A slow answer is taken when it comes.</summary>
    public async Task RefreshAsync(IEnumerable<HostPort> servers, CancellationToken stop)
    {
        var running = servers
            .Where(static server => server.IsName)
            .Select(server =>
                lookups.GetValueOrDefault(server.Host) is { IsCompleted: false } lookup
                    ? lookup
                    : lookups[server.Host] = LookUpAsync(server.Host)
            )
            .ToList();
        await Task.WhenAll(running).WaitAsync(LookupWait, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task LookUpAsync(string name)
    {
        var found = await Dns.GetHostAddressesAsync(name);
        IPAddress[] usable =
        [
            .. found
                .Where(static ip => !ip.IsIPv6LinkLocal)
                .OrderBy(static ip => ip.AddressFamily)
                .ThenBy(static ip => ip.ToString(), StringComparer.Ordinal),
        ];
        if (usable.Length > 0)
        {
            known[name] = usable;
        }
    }
}
