using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>Resolves peers' host names and keeps the last good answer, so that a DNS outage does not make a peer look dead.</summary>
/// <remarks>A known name never waits for DNS: it is refreshed in the background, and the next dial uses the result.</remarks>
public sealed class PeerResolver(ILogger log)
{
    private const int RefreshAfterMs = 1000;

    private readonly ConcurrentDictionary<string, Entry> entries = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The peer's addresses in the family of the local address; none if the name has never resolved.</summary>
    internal async Task<IPAddress[]> ResolveAsync(GrpcLinkAddress address)
    {
        var host = address.Peer.Host;
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        var entry = entries.GetOrAdd(host, static _ => new Entry());
        var lookup = Refresh(host, entry);
        if (entry.Addresses.Length == 0)
        {
            await lookup;
        }

        return
        [
            .. entry.Addresses.Where(found =>
                address.Local is null || found.AddressFamily == address.Local.AddressFamily
            ),
        ];
    }

    private Task Refresh(string host, Entry entry)
    {
        lock (entry)
        {
            if (entry.Lookup.IsCompleted && Environment.TickCount64 >= entry.RefreshAt)
            {
                entry.RefreshAt = Environment.TickCount64 + RefreshAfterMs;
                try
                {
                    // getaddrinfo blocks for as long as DNS is silent, so it must not hold a pool thread.
                    entry.Lookup = Task.Factory.StartNew(
                        () => Look(host, entry),
                        CancellationToken.None,
                        TaskCreationOptions.LongRunning,
                        TaskScheduler.Default
                    );
                }
                catch (TaskSchedulerException)
                {
                    // The machine is out of threads; the last answer stays.
                }
            }

            return entry.Lookup;
        }
    }

    private void Look(string host, Entry entry)
    {
        try
        {
            entry.Addresses = Dns.GetHostAddresses(host);
            entry.IsFailing = false;
        }
        catch (SocketException error)
        {
            if (!entry.IsFailing)
            {
                var cause = error.SocketErrorCode == SocketError.TryAgain ? "no answer from DNS" : error.Message;
                log.NameUnresolved(
                    host,
                    cause,
                    entry.Addresses is [var last, ..] ? $"using its last address, {last}" : "retrying"
                );
            }

            entry.IsFailing = true;
        }
    }

    private sealed class Entry
    {
        public volatile IPAddress[] Addresses = [];
        public Task Lookup = Task.CompletedTask;
        public long RefreshAt;
        public bool IsFailing;
    }
}
