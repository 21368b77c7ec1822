using ClusterRas.Node.Agents;
using ClusterRas.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterRas.Node.Security;

/// <summary>Middleware that identifies the <see cref="Caller"/> by bearer token or client certificate, and applies its limits.</summary>
internal sealed class Authenticator(
    CertificateWatcher certificates,
    CallerLimits limits,
    AgentLogin agents,
    NodeOptions options
)
{
    private const string Bearer = "Bearer ";

    /// <param name="sessionToken">The token of a console session, used if the request has none in its header.</param>
    public async Task InvokeAsync(HttpContext context, RequestDelegate next, string? sessionToken)
    {
        var connection = context.Features.GetRequiredFeature<CallerConnection>();
        var header = context.Request.Headers.Authorization.ToString();
        var token = header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
            ? header[Bearer.Length..].Trim()
            : sessionToken;
        var certificate = context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        var trust = certificates.Current.Trust;
        var caller = await IdentifyAsync().ConfigureAwait(false);
        context.Features.Set(caller);
        Caller.AuditName = caller.Name;
        if (caller is { Credential: null, IsInsecure: false })
        {
            DrainIfAgent();
            await (limits.TryAttempt(connection) ? next(context) : Task.CompletedTask).ConfigureAwait(false);
            return;
        }

        if (limits.CountRequest(connection, caller) is { } reason)
        {
            DrainIfAgent();
            await Refusals.WriteAsync(context, StatusCode.ResourceExhausted, reason).ConfigureAwait(false);
            return;
        }

        using var lease = caller is { Credential: { } held, Agent: null }
            ? certificates.Watch(held, trust, VerifyAsync, connection.Close)
            : null;
        await next(context).ConfigureAwait(false);

        // Thousands of refused agents must not hold their places until they time out.
        void DrainIfAgent()
        {
            if (connection.Owner is null && context.Request.Path.StartsWithSegments("/clusterras.v1.Agents"))
            {
                connection.Drain();
            }
        }

        async Task<Caller> IdentifyAsync()
        {
            if (!UsesTls(context))
            {
                return new(null, "this node requires TLS") { IsInsecure = options.IsInsecure };
            }

            if (token is null && certificate is null)
            {
                return new(null, "a client certificate or bearer token is required");
            }

            try
            {
                if (token?.StartsWith(AgentCredentials.Prefix, StringComparison.Ordinal) == true)
                {
                    return agents.Identify(token);
                }

                var credential = await VerifyAsync(trust).ConfigureAwait(false);
                return new(credential)
                {
                    Token = token,
                    IsLocalRoot = credential.Role == AccessRole.Node && credential.Name == options.Node.Name,
                };
            }
            catch (CredentialException error)
            {
                var isJoin = token is not null && context.Request.Path == "/clusterras.v1.Agents/Join";
                var lapsed = isJoin ? await trust.ReadLapsedJoinTokenAsync(token!).ConfigureAwait(false) : null;
                return new(null, error.Message) { LapsedToken = lapsed };
            }
        }

        Task<Credential> VerifyAsync(TrustStore against)
        {
            if (token is not null)
            {
                return against.VerifyAsync(token);
            }

            if (
                connection.Verified is not var (by, credential)
                || by != against
                || credential.Expires < DateTimeOffset.UtcNow
            )
            {
                connection.Verified = new(against, credential = against.Verify(certificate!));
            }

            return Task.FromResult(credential);
        }
    }

    /// <summary>Unlike <c>Request.IsHttps</c>, this does not depend on the scheme that the client sent.</summary>
    public static bool UsesTls(HttpContext context) =>
        context.Features.Get<Microsoft.AspNetCore.Connections.Features.ITlsHandshakeFeature>() is not null;
}
