using System.Net;
using System.Threading.RateLimiting;
using ClusterRas.Security;
using Microsoft.AspNetCore.Connections;

namespace ClusterRas.Node.Security;

/// <summary>One accepted TCP connection.</summary>
internal sealed class CallerConnection(ConnectionContext connection)
{
    public IPAddress Address { get; } = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;

    /// <summary>Who it is counted against; null: nobody has authenticated on it.</summary>
    public string? Owner { get; set; }

    /// <summary>The last successful check of its client certificate.</summary>
    public Tuple<TrustStore, Credential>? Verified { get; set; }

    public void Close() => connection.Abort();
}

/// <summary>Bounds what one caller can occupy, so that peers always get through. docs/security.md lists the limits.</summary>
internal sealed class CallerLimits(ILogger log)
{
    public const int ConnectionsPerCaller = 128;
    public const int RequestsPerSecond = 1000;

    private const int UnauthenticatedMax = 128;
    private const int AttemptsPerSecond = 50;
    private const int BurstSeconds = 4;
    private const int BucketsMax = 4096;

    private readonly Lock gate = new();
    private readonly List<CallerConnection> unauthenticated = [];
    private readonly Dictionary<string, int> owned = [];
    private readonly Dictionary<object, TokenBucketRateLimiter> buckets = [];
    private long dropped;

    /// <summary>Counts a new connection. When there are too many, the address that has most loses its oldest.</summary>
    public void Add(CallerConnection connection)
    {
        CallerConnection evicted;
        lock (gate)
        {
            unauthenticated.Add(connection);
            if (unauthenticated.Count <= UnauthenticatedMax)
            {
                return;
            }

            evicted = unauthenticated.GroupBy(held => held.Address).MaxBy(group => group.Count())!.First();
            unauthenticated.Remove(evicted);
        }

        Drop(evicted, $"more than {UnauthenticatedMax} connections are unauthenticated");
    }

    public void Remove(CallerConnection connection)
    {
        lock (gate)
        {
            unauthenticated.Remove(connection);
            if (connection.Owner is { } owner && --owned[owner] == 0)
            {
                owned.Remove(owner);
            }
        }
    }

    /// <summary>Counts a handshake or an unauthenticated request, and drops the connection beyond the rate.</summary>
    public bool TryAttempt(CallerConnection connection)
    {
        if (TryTake(connection.Address, AttemptsPerSecond))
        {
            return true;
        }

        Drop(connection, $"more than {AttemptsPerSecond} handshakes and failed logins a second");
        return false;
    }

    /// <summary>Counts an authenticated request; false: the caller has too many connections or requests.</summary>
    public bool TryRequest(CallerConnection connection, Caller caller)
    {
        var owner = caller.Credential?.Serial ?? "";
        lock (gate)
        {
            if (connection.Owner is null)
            {
                var count = owned.GetValueOrDefault(owner);
                if ((count >= ConnectionsPerCaller && !caller.IsInsecure) || !unauthenticated.Remove(connection))
                {
                    return false;
                }

                (connection.Owner, owned[owner]) = (owner, count + 1);
            }
        }

        return caller.IsInsecure || TryTake(owner, RequestsPerSecond);
    }

    // Replenished on use: PartitionedRateLimiter would wake an idle daemon ten times a second.
    private bool TryTake(object key, int perSecond)
    {
        lock (gate)
        {
            if (!buckets.TryGetValue(key, out var bucket))
            {
                if (buckets.Count == BucketsMax)
                {
                    buckets.Clear();
                }

                buckets[key] = bucket = new(
                    new()
                    {
                        TokenLimit = perSecond * BurstSeconds,
                        TokensPerPeriod = perSecond / 10,
                        ReplenishmentPeriod = TimeSpan.FromSeconds(0.1),
                        AutoReplenishment = false,
                    }
                );
            }

            bucket.TryReplenish();
            using var lease = bucket.AttemptAcquire();
            return lease.IsAcquired;
        }
    }

    private void Drop(CallerConnection connection, string limit)
    {
        connection.Close();
        var count = Interlocked.Increment(ref dropped);
        if (long.IsPow2(count))
        {
            log.ConnectionDropped(connection.Address, limit, count);
        }
    }
}
