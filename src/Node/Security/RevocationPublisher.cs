using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Commits the revocations that this server has and the log lacks, so that every server refuses them.</summary>
/// <remarks>They come from its ca.crl, from a ledger that was lost, or from a sign-out without a master.</remarks>
internal sealed class RevocationPublisher(
    CertificateWatcher certificates,
    RevocationKeeper revocations,
    FirstCatchUp catchUp,
    CurrentTopology currentTopology,
    StatusFeed feed,
    ClusterClient cluster,
    ILogger log
)
{
    private const string Repeated = "repeated after the ledger was lost";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalAfterRefusal = TimeSpan.FromSeconds(5);

    private volatile bool isLedgerFull;

    /// <summary>The requests that put these revocations into the log.</summary>
    /// <param name="room">How many more revocations the log takes. Sessions have their own limit.</param>
    public static IEnumerable<EntryPayload> Requests(
        RevocationSet missing,
        int room,
        string by,
        LogIndex commit,
        long nowUnixMs
    )
    {
        // An order revokes a name up to the time in its audit details, so keep the original time. The current time would also revoke the
        // tokens that have replaced the revoked ones.
        var orders = missing
            .Holders.Select(one => Revoke(isSerial: false, one.Key, one.Value))
            .Concat(missing.TokenSerials.Select(serial => Revoke(isSerial: true, serial, nowUnixMs)))
            .Take(room)
            .ToList();

        // All or none, or the long list of a shared CA would leave no room for rasctl token revoke.
        var serials = missing.Serials.Count <= room - orders.Count ? missing.Serials : [];
        return
        [
            .. orders,
            .. serials
                .Chunk(RevocationRecord.BatchMax)
                .Select(batch => new EntryPayload.Revoked([.. batch])
                {
                    Audit = new(by, "listed in ca.crl", nowUnixMs),
                }),
            .. missing.Sessions.Select(one => new EntryPayload.SessionEnded(
                one.Key,
                one.Value.Holder,
                one.Value.UntilUnixMs,
                nowUnixMs
            )),
        ];

        EntryPayload.OrderRequested Revoke(bool isSerial, string subject, long unixMs) =>
            Commands.UntrackedCommands.Request(new Order.Revoke(isSerial, subject, new(by, Repeated, unixMs)), commit);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        // Until this server has caught up, revocations that seem to be missing may already be in the log.
        await catchUp.Done.WaitAsync(stop);
        while (true)
        {
            var wasRefused = await PublishAsync(stop);
            await Task.Delay(wasRefused ? IntervalAfterRefusal : Interval, stop);
        }
    }

    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        if (isLedgerFull)
        {
            var node = status.OwnName();
            yield return HealthProblem.Warning(
                "revocations_local",
                node,
                $"some revocations of {node} are not replicated, because the ledger holds at most {RevocationRecord.CountMax} revocations",
                "revoke them with rasctl pki revoke, and make sure that every node has the same ca.crl"
            );
        }
    }

    /// <returns>True if a request was not committed.</returns>
    private async Task<bool> PublishAsync(CancellationToken stop)
    {
        var (unlogged, now) = (Unlogged(), ClusterTime.UnixMs);
        if (
            unlogged is
            { Serials.IsEmpty: true, TokenSerials.IsEmpty: true, Holders.IsEmpty: true, Sessions.IsEmpty: true }
        )
        {
            isLedgerFull = false;
            return false;
        }

        // Check again against the status. Unlike currentTopology.State, it cannot lag behind the revocations that the keeper has read from
        // the log.
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (!status.IsBootRegistered)
        {
            return false;
        }

        var missing = unlogged.MissingFrom(status.State.Revocations, now);
        var room = RevocationRecord.CountMax - status.State.Revocations.Count;
        isLedgerFull = missing.Serials.Count + missing.TokenSerials.Count + missing.Holders.Count > room;
        var wasRefused = false;
        foreach (var request in Requests(missing, room, $"rasd@{status.OwnName()}", status.CommitIndex, now))
        {
            var result = await cluster.CommitAsync(request, CommitPolicy.Repeatable, stop);
            wasRefused |= !result.IsCommitted;
            if (result.IsCommitted && request is EntryPayload.Revoked revoked)
            {
                log.RevocationsReplicated(revoked.Serials.Count);
            }
        }

        return wasRefused;
    }

    private RevocationSet Unlogged()
    {
        var logged = currentTopology.State.Revocations;
        var unlogged = revocations.Known.MissingFrom(logged, ClusterTime.UnixMs);
        var listed = certificates
            .Current.Trust.Listed.Where(serial => RevocationRecord.IsSerial(serial) && !logged.Serials.Contains(serial))
            .Take(RevocationRecord.CountMax + 1);
        return unlogged with { Serials = unlogged.Serials.Union(listed) };
    }
}
