using System.Globalization;
using Etcdserverpb;
using Google.Protobuf;

namespace ClusterRas.Etcd.Fleet;

/// <summary>Keeps one cluster's summary in etcd, with a leased key beside it whose absence means "stale".</summary>
/// <remarks>etcd times the lease, so no two wall clocks are ever compared.</remarks>
public sealed class FleetPublisher(EtcdConnection etcd, string cluster, TimeProvider time)
{
    private readonly FleetKeys keys = new(etcd.Settings.Prefix, cluster);
    private byte[] stored = [];
    private long revision;
    private long writtenAt;

    /// <summary>How often a master calls <see cref="PublishAsync"/>.</summary>
    public static TimeSpan Interval { get; } = TimeSpan.FromSeconds(2);

    /// <summary>The lease's lifetime, in whole seconds.</summary>
    public TimeSpan StaleAfter { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Writes the summary if it has changed, and renews the leased key when that is due.</summary>
    /// <returns>False: someone else has written since, perhaps a newer master. The next call overwrites that.</returns>
    public async Task<bool> PublishAsync(ClusterSummary summary, CancellationToken stop)
    {
        var bytes = summary.Encode();
        var isChanged = !bytes.AsSpan().SequenceEqual(stored);
        if (!isChanged && time.GetElapsedTime(writtenAt) < StaleAfter / 4)
        {
            return true;
        }

        // A new lease each time: there is no keep-alive stream to supervise, and the old one just expires.
        var started = time.GetTimestamp();
        var grant = new LeaseGrantRequest { TTL = (long)StaleAfter.TotalSeconds };
        var lease = await etcd.InvokeAsync(
            (invoker, options) => new Lease.LeaseClient(invoker).LeaseGrantAsync(grant, options),
            stop
        );
        var now = time.GetUtcNow().ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);
        var request = new TxnRequest
        {
            Compare = { FleetKeys.HasRevision(keys.Summary, revision) },
            Success =
            {
                new RequestOp
                {
                    RequestPut = new() { Key = keys.Live, Lease = lease.ID },
                },
                new RequestOp
                {
                    RequestPut = new() { Key = keys.Seen, Value = ByteString.CopyFromUtf8(now) },
                },
            },
            Failure =
            {
                new RequestOp
                {
                    RequestRange = new() { Key = keys.Summary, KeysOnly = true },
                },
            },
        };
        if (isChanged)
        {
            request.Success.Add(
                new RequestOp
                {
                    RequestPut = new() { Key = keys.Summary, Value = ByteString.CopyFrom(bytes) },
                }
            );
        }

        var reply = await etcd.TxnAsync(request, stop);
        if (!reply.Succeeded)
        {
            stored = [];
            revision = reply.Responses[0].ResponseRange.Kvs is [var found] ? found.ModRevision : 0;
            return false;
        }

        (stored, writtenAt, revision) = (bytes, started, isChanged ? reply.Header.Revision : revision);
        return true;
    }
}
