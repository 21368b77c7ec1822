using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Security;

/// <summary>Commits the serial numbers of this node's revocation list to the log, so that every node refuses them.</summary>
internal sealed class RevocationPublisher(
    CertificateWatcher certificates,
    StatusFeed feed,
    ClusterClient cluster,
    ILogger log
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false))
        {
            if (certificates.Current.Trust.Revoked.Count > 0)
            {
                await PublishAsync(await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false), stop)
                    .ConfigureAwait(false);
            }
        }
    }

    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        if (status.Master is not null && Obstacle(status) is { } reason)
        {
            var node = status.OwnName();
            yield return HealthProblem.Warning(
                "revocations_local",
                node,
                $"the revocation list of {node} is not replicated, because {reason}",
                "until that changes, make sure that every node has the same ca.crl"
            );
        }
    }

    private async Task PublishAsync(NodeStatus status, CancellationToken stop)
    {
        foreach (var batch in Obstacle(status) is null ? Missing(status).Chunk(RevocationRecord.BatchMax) : [])
        {
            var request = new EntryPayload.Revoked([.. batch])
            {
                Warrant = new($"rasd@{status.OwnName()}", "listed in ca.crl", ClusterTime.UnixMs),
            };
            if (!(await cluster.CommitAsync(request, CommitPolicy.Repeatable, stop).ConfigureAwait(false)).IsCommitted)
            {
                return;
            }

            log.RevocationsReplicated(batch.Length);
        }
    }

    private IEnumerable<string> Missing(NodeStatus status) =>
        certificates.Current.Trust.Revoked.Where(serial =>
            RevocationRecord.IsSerial(serial) && !status.Book.Revocations.Serials.Contains(serial)
        );

    private string? Obstacle(NodeStatus status) =>
        Missing(status).Take(RevocationRecord.CountMax + 1).Count() switch
        {
            0 => null,
            var missing when missing + status.Book.Revocations.Count > RevocationRecord.CountMax =>
                $"the ledger holds at most {RevocationRecord.CountMax} revocations",
            _ => null,
        };
}
