using System.Collections.Concurrent;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Keeps this node's TLS files current, and closes connections whose credential has been revoked or has expired.</summary>
internal sealed class CertificateWatcher(NodeCertificate first, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly string[] Files =
    [
        PemFiles.Authorities,
        PemFiles.Revocations,
        NodeCertificate.CertificateFile,
        NodeCertificate.KeyFile,
    ];

    private readonly ConcurrentDictionary<Lease, TrustStore> leases = [];
    private volatile NodeCertificate current = first;
    private readonly Lock gate = new();
    private string? loaded;
    private string? lastError;
    private (string?, int, bool, DateTime) lastWarning;

    public NodeCertificate Current => current;

    /// <summary>Why the files on disk are not in use; null: they are.</summary>
    public string? ReloadError => lastError;

    /// <summary>Refuses these from the next request on, and closes their open requests within the next interval.</summary>
    public void Enforce(RevocationSet revocations)
    {
        lock (gate)
        {
            current = current with { Trust = current.Trust.Revoking(revocations) };
        }
    }

    /// <summary>Until disposed, calls <paramref name="close"/> once <paramref name="verify"/> fails after a reload or the expiry.</summary>
    /// <param name="verifiedBy">What the credential has been checked against so far.</param>
    public IDisposable Watch(Credential credential, TrustStore verifiedBy, Func<TrustStore, Task> verify, Action close)
    {
        var lease = new Lease(this, credential.Expires, verify, close);
        leases[lease] = verifiedBy;
        return lease;
    }

    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Interval);
        do
        {
            Reload();
            Warn();
            await RecheckAsync();
        } while (await timer.WaitForNextTickAsync(stop));
    }

    // By content: copies often keep their times, and secret volumes swap a symbolic link.
    private void Reload()
    {
        try
        {
            var content = string.Concat(
                Files.Select(name => Path.Combine(current.Directory, name)).Where(Path.Exists).Select(PemFiles.Text)
            );
            if (content != loaded)
            {
                var next = NodeCertificate.Load(current.Directory, current.Credential.Cluster, current.Credential.Name);
                if (next.Credential.Serial != current.Credential.Serial)
                {
                    WithRevocations(next).Trust.Verify(next.Certificate);
                }

                lock (gate)
                {
                    (current, loaded) = (WithRevocations(next), content);
                }

                log.CertificateLoaded(next.Credential.Serial, next.Directory, next.Credential.Expires);
            }

            lastError = null;
        }
        catch (IOException error)
        {
            if (lastError != error.Message)
            {
                log.ReloadFailed(lastError = error.Message);
            }
        }
    }

    private NodeCertificate WithRevocations(NodeCertificate files) =>
        files with
        {
            Trust = files.Trust.Revoking(current.Trust.Revocations),
        };

    // After each change, and daily.
    private void Warn()
    {
        var now = DateTime.UtcNow;
        var state = (loaded, current.Trust.Revocations.Serials.Count, current.Credential.Expires < now, now.Date);
        if (state == lastWarning)
        {
            return;
        }

        lastWarning = state;
        try
        {
            if (current.Trust.Verify(current.Certificate).Expires - now < Credential.WarnBefore)
            {
                log.CertificateExpiring(current.Credential.Expires);
            }
        }
        catch (CredentialException error)
        {
            log.CertificateInvalid(error.Message);
        }
    }

    private async Task RecheckAsync()
    {
        var trust = current.Trust;
        foreach (
            var (lease, verifiedBy) in leases.Where(held =>
                held.Value != trust || held.Key.Expires < DateTimeOffset.UtcNow
            )
        )
        {
            try
            {
                await lease.Verify(trust);
                leases.TryUpdate(lease, trust, verifiedBy);
            }
            catch (CredentialException error)
            {
                log.Disconnected(error.Message);
                lease.Dispose();
                lease.Close();
            }
        }
    }

    private sealed class Lease(
        CertificateWatcher owner,
        DateTimeOffset expires,
        Func<TrustStore, Task> verify,
        Action close
    ) : IDisposable
    {
        public DateTimeOffset Expires => expires;

        public Func<TrustStore, Task> Verify => verify;

        public Action Close => close;

        public void Dispose() => owner.leases.TryRemove(this, out _);
    }
}
