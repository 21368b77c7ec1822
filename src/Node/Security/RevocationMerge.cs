using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Pure functions between the revocations that a server has saved and those of the log.</summary>
/// <remarks>A server accepts a token if <c>saved.With(state, now).Refusal(token, issued)</c> is null.</remarks>
internal static class RevocationMerge
{
    /// <summary>The union of both. Only sessions that have expired are dropped.</summary>
    public static RevocationSet With(this RevocationSet saved, ClusterState state, long nowUnixMs)
    {
        var logged = state.Revocations;
        var sessions = saved.Sessions.SetItems(
            logged
                .Sessions.Entries.Where(end => !saved.Sessions.ContainsKey(end.Session))
                .Select(static end => KeyValuePair.Create(end.Session, new EndedSession(end.Holder, end.UntilUnixMs)))
        );
        var expired = sessions.Where(one => one.Value.UntilUnixMs < nowUnixMs).Select(static one => one.Key);
        return logged.Holders.Aggregate(saved, static (all, holder) => all.WithHolder(holder.Key, holder.Value)) with
        {
            Serials = saved.Serials.Union(logged.Serials),
            TokenSerials = saved.TokenSerials.Union(logged.TokenSerials),
            Sessions = sessions.RemoveRange(expired),
            TokensEndedUnixMs = Math.Max(saved.TokensEndedUnixMs, state.LostHistory.CredentialsEndedUnixMs),
        };
    }

    /// <summary>What other servers may still accept, because the log lacks it.</summary>
    public static RevocationSet MissingFrom(this RevocationSet saved, RevocationRecord logged, long nowUnixMs) =>
        new()
        {
            Serials = saved.Serials.Except(logged.Serials),
            TokenSerials = saved.TokenSerials.Except(logged.TokenSerials).Except(logged.Serials),
            Holders = saved.Holders.RemoveRange(
                logged
                    .Holders.Where(one => one.Value >= saved.Holders.GetValueOrDefault(one.Key))
                    .Select(static one => one.Key)
            ),
            Sessions = RevocationSet.Empty.Sessions.AddRange(
                saved.Sessions.Where(one => one.Value.UntilUnixMs >= nowUnixMs && !logged.Sessions.Contains(one.Key))
            ),
        };
}
