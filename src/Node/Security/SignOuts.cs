using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Ends console sessions: on this server at once, and on all others through the log.</summary>
internal sealed class SignOuts(CertificateWatcher certificates, ClusterClient cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly PendingSignOuts pending = new(
        (end, stop) => TryCommitAsync(cluster, end, stop),
        certificates.RecheckConnections
    );

    /// <exception cref="CredentialException">The session has expired or was ended.</exception>
    public void RequireLive(ConsoleSession session)
    {
        if (session.Expires < ClusterTime.Now)
        {
            throw new CredentialException($"the session expired at {session.Expires:u}");
        }

        // In this order: an entry leaves the first only once it is in the second.
        if (pending.Contains(session.Id) || certificates.Replicated.Sessions.Contains(session.Id))
        {
            throw new CredentialException("the session was ended by signing out");
        }
    }

    public Task<SignOutResult> EndAsync(ConsoleSession session, string holder, CancellationToken stop)
    {
        var end = new EntryPayload.SessionEnded(
            session.Id,
            holder,
            session.Expires.ToUnixTimeMilliseconds(),
            ClusterTime.UnixMs
        );
        return pending.EndAsync(end, stop);
    }

    /// <summary>Repeats the sign-outs that the log does not have yet.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Patience);
        while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false))
        {
            await pending.RetryAsync(stop).ConfigureAwait(false);
        }
    }

    private static async Task<string?> TryCommitAsync(
        ClusterClient cluster,
        EntryPayload.SessionEnded end,
        CancellationToken stop
    )
    {
        var result = await cluster
            .CommitAsync(end, CommitPolicy.Repeatable.Within(Patience), stop)
            .ConfigureAwait(false);
        return result.IsCommitted ? null : result.Reason;
    }
}
