using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <param name="IsEndedHere">This server refuses the session from now on.</param>
/// <param name="Problem">Why some server may still accept it; null: the log has its end.</param>
internal readonly record struct SignOutResult(bool IsEndedHere, string? Problem);

/// <summary>Ends console sessions: on this server at once, and on all others through the log.</summary>
/// <remarks>The <see cref="RevocationPublisher"/> repeats a sign-out that was not committed.</remarks>
internal sealed class SignOuts(RevocationKeeper revocations, ClusterClient cluster)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <exception cref="CredentialException">The session has expired or was ended.</exception>
    public void RequireLive(ConsoleSession session)
    {
        if (session.Expires < ClusterTime.Now)
        {
            throw new CredentialException($"the session expired at {session.Expires:u}");
        }

        if (revocations.Known.Sessions.ContainsKey(session.Id))
        {
            throw new CredentialException("the session was ended by signing out");
        }
    }

    public async Task<SignOutResult> EndAsync(ConsoleSession session, string holder, CancellationToken stop)
    {
        var until = session.Expires.ToUnixTimeMilliseconds();
        var isKept = revocations.TryEnd(session.Id, new(holder, until));
        var end = new EntryPayload.SessionEnded(session.Id, holder, until, ClusterTime.UnixMs);
        var result = await cluster.CommitAsync(end, CommitPolicy.Repeatable.Within(Patience), stop);
        if (result.IsCommitted || isKept)
        {
            return new(IsEndedHere: true, result.IsCommitted ? null : result.Reason);
        }

        return new(
            IsEndedHere: false,
            $"the session is still valid on every server, because this one already has {RevocationKeeper.PendingSignOutsMax} pending sign-outs and {result.Reason};"
                + " to end it, have its token revoked with rasctl token revoke"
        );
    }
}
