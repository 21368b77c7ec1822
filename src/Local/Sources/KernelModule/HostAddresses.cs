using System.Net;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>Resolves host names in the background and keeps the last answer while DNS fails. Not thread-safe.</summary>
public sealed class HostAddresses
{
    private static readonly TimeSpan RefreshEvery = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Lookup> lookups = [];

    /// <summary>The addresses known now; none before the first answer.</summary>
    public IPAddress[] Of(string host, Instant now)
    {
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        var lookup = lookups.GetValueOrDefault(host);
        var known = lookup is { Answer.IsCompletedSuccessfully: true } ? lookup.Answer.Result : lookup?.Previous ?? [];
        if (lookup is null || (lookup.Answer.IsCompleted && now - lookup.Started > RefreshEvery))
        {
            lookups[host] = new Lookup(Dns.GetHostAddressesAsync(host), now, known);
        }

        return known;
    }

    private sealed record Lookup(Task<IPAddress[]> Answer, Instant Started, IPAddress[] Previous);
}
