using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Files;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Adds an audit entry when this server's certificate, CAs or cluster key change.</summary>
/// <remarks>A file in the data directory holds what was last recorded, so a change while rasd was stopped counts too.</remarks>
internal sealed class RotationAudit(CertificateWatcher certificates, ClusterClient cluster, NodeOptions options)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly string path = Path.Combine(options.DataFolder, "audited-credentials");

    public async Task RunAsync(CancellationToken stop)
    {
        var recorded = InputFile.Refusal(path, out var bytes) is null
            ? Encoding.UTF8.GetString(bytes).Split('\n')
            : null;
        using var timer = new PeriodicTimer(Interval);
        do
        {
            var current = Describe();
            if (recorded?.SequenceEqual(current) != true && await TryRecordAsync(recorded, current, stop))
            {
                Save(recorded = current);
            }
        } while (await timer.WaitForNextTickAsync(stop));
    }

    private string[] Describe()
    {
        var own = certificates.Current;
        var authorities = own.Trust.Authorities.Select(static one => $"{TrustStore.Fingerprint(one):x32}"[..8]);
        var key = HMACSHA256.HashData(options.ClusterKeys[0].AsSpan(), "clusterras rotation audit"u8);
        return
        [
            $"certificate {own.Credential.Serial}",
            $"CA {string.Join(" and ", authorities.Distinct().Order(StringComparer.Ordinal))}",
            $"cluster key {Convert.ToHexStringLower(key, 0, 4)}",
        ];
    }

    /// <param name="before">Null: this is the first start, which is no rotation.</param>
    private async Task<bool> TryRecordAsync(string[]? before, string[] current, CancellationToken stop)
    {
        if (before is null || string.Join(", ", current.Except(before)) is not { Length: > 0 } changes)
        {
            return true;
        }

        var audit = new AuditDetails($"rasd@{options.Node.Name}", "", ClusterTime.UnixMs);
        var entry = new EntryPayload.Audited("rotate", options.Node.Id, FreeText.Clip(changes), audit);
        return (await cluster.CommitAsync(entry, CommitPolicy.Repeatable, stop)).IsCommitted;
    }

    private void Save(string[] lines)
    {
        try
        {
            AtomicFile.Write(path, Encoding.UTF8.GetBytes(string.Join('\n', lines)), AtomicFile.OwnerOnly);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Health reports a failing data directory. After a restart, the entry is added again.
        }
    }
}
