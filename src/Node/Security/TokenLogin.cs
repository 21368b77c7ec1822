using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Identifies the holder of a token of the cluster, a token of the sign-on provider, or a console ticket.</summary>
/// <remarks>Its methods throw a <see cref="CredentialException"/> for one that is not valid.</remarks>
internal sealed class TokenLogin(SessionTickets tickets, SignOuts signOuts, OidcLogin? provider = null)
{
    public bool IsFromProvider(string token) => provider is not null && OidcLogin.IsForeign(token);

    public async Task<Caller> ByTokenAsync(string token, TrustStore trust)
    {
        if (!IsFromProvider(token))
        {
            return new(await trust.VerifyAsync(token)) { Token = token };
        }

        var credential = await provider!.VerifyAsync(token, trust);
        var session = ConsoleSession.OfToken(token, credential.Expires);
        signOuts.RequireLive(session);
        return new(credential)
        {
            Token = token,
            Session = session,
            IsSingleSignOn = true,
        };
    }

    public async Task<Caller> ByTicketAsync(string ticket, TrustStore trust)
    {
        var (token, session) = tickets.Open(ticket)
            ?? throw new CredentialException("the session is not one of this cluster");
        signOuts.RequireLive(session);
        var credential = (await ByTokenAsync(token, trust)).Credential!;
        return new(credential with { Expires = session.Expires }) { Session = session, HasTicket = true };
    }
}
