using ClusterRas.Node.Agents;
using ClusterRas.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterRas.Node.Security;

/// <summary>Middleware that identifies the <see cref="Caller"/> by bearer token, console ticket or client certificate, and applies its limits.</summary>
internal sealed class Authenticator(
    CertificateWatcher certificates,
    CallerLimits limits,
    AgentLogin agents,
    TokenLogin tokens,
    FirstCatchUp catchUp,
    CurrentTopology currentTopology,
    NodeOptions options
)
{
    /// <param name="isConsole">The request came to the console's server, the only one that takes tickets.</param>
    public async Task InvokeAsync(HttpContext context, RequestDelegate next, bool isConsole)
    {
        var connection = context.Features.GetRequiredFeature<CallerConnection>();
        var token = Presented(context, "Bearer ");
        var ticket = isConsole ? Presented(context, "Session ") : null;
        var certificate = context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        var isAgent = token?.StartsWith(AgentCredentials.Prefix, StringComparison.Ordinal) == true;

        // Before the trust store is read, so that it has the revocations which catching up brings.
        var isInDoubt =
            !isAgent && (token ?? ticket) is not null && !await catchUp.IsDoneSoonAsync(context.RequestAborted);
        var trust = certificates.Current.Trust;
        var caller = await IdentifyAsync();
        if (isInDoubt && caller.HasToken)
        {
            caller = caller with
            {
                TokenDoubt =
                    $"{options.Node.Name} has not caught up with the cluster since its start, so it cannot tell whether a token is revoked;"
                    + " try again, ask another server, or use a certificate",
            };
        }

        if (caller.HasToken && !isAgent)
        {
            caller = caller with { VerifyTokenAsync = () => VerifyAsync(certificates.Current.Trust) };
        }

        context.Features.Set(caller);
        var person = context.Request.Headers[Wire.CommandHeaders.OnBehalfOf].ToString();
        Caller.AuditName = caller.NameWith(Uri.UnescapeDataString(person));
        if (caller is { Credential: null, IsInsecure: false })
        {
            DrainIfAgent();
            var isWithinLimit = AccessRules.IsPageFile(context)
                ? limits.TryPageFile(connection)
                : limits.TryAttempt(connection);
            await (isWithinLimit ? next(context) : Task.CompletedTask);
            return;
        }

        if (limits.CountRequest(connection, caller) is { } reason)
        {
            DrainIfAgent();
            await Refusals.WriteAsync(context, StatusCode.ResourceExhausted, reason);
            return;
        }

        // A sign-out must not close the connection that waits for its answer.
        using var lease =
            caller is { Credential: { } held, Agent: null } && !HttpMethods.IsDelete(context.Request.Method)
                ? certificates.Watch(held, trust, VerifyAsync, connection.Close)
                : null;
        await next(context);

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

            if (token is null && ticket is null && certificate is null)
            {
                return new(null, "a client certificate or bearer token is required");
            }

            try
            {
                if (isAgent)
                {
                    return agents.Identify(token!);
                }

                var verified = await VerifyAsync(trust);
                return IsOutsider(verified.Credential!, context)
                    ? new(null, $"{verified.Name} is not a member of this cluster, so its certificate is not accepted")
                    : verified;
            }
            catch (OidcUnavailableException error)
            {
                return new(null, error.Message) { IsUndecided = true };
            }
            catch (CredentialException error)
            {
                var isJoin = token is not null && context.Request.Path == "/clusterras.v1.Agents/Join";
                var lapsed = isJoin ? await trust.ReadLapsedJoinTokenAsync(token!) : null;
                return new(null, error.Message)
                {
                    LapsedToken = lapsed,
                    IsSingleSignOn = token is not null && tokens.IsFromProvider(token),
                };
            }
        }

        Task<Caller> VerifyAsync(TrustStore against)
        {
            if (ticket is not null)
            {
                return tokens.ByTicketAsync(ticket, against);
            }

            if (token is not null)
            {
                return tokens.ByTokenAsync(token, against);
            }

            if (
                connection.Verified is not var (by, credential)
                || by != against
                || credential.Expires < DateTimeOffset.UtcNow
            )
            {
                connection.Verified = new(against, credential = against.Verify(certificate!));
            }

            var isLocalRoot = credential.Role == AccessRole.Node && credential.Name == options.Node.Name;
            return Task.FromResult(new Caller(credential) { IsLocalRoot = isLocalRoot });
        }
    }

    private static string? Presented(HttpContext context, string scheme)
    {
        var header = context.Request.Headers.Authorization.ToString();
        return header.StartsWith(scheme, StringComparison.OrdinalIgnoreCase) ? header[scheme.Length..].Trim() : null;
    }

    /// <summary>The certificate is of a node that was removed, or has not been added.</summary>
    /// <remarks>The core decides about links, over which a node learns of its removal or brings a newer topology.</remarks>
    private bool IsOutsider(Credential credential, HttpContext context) =>
        credential.Role == AccessRole.Node
        && credential.Name != options.Node.Name
        && currentTopology.Topology.FindNode(credential.Name) is null
        && !context.Request.Path.StartsWithSegments("/clusterras.v1.Link");

    /// <summary>Unlike <c>Request.IsHttps</c>, this does not depend on the scheme that the client sent.</summary>
    public static bool UsesTls(HttpContext context) =>
        context.Features.Get<Microsoft.AspNetCore.Connections.Features.ITlsHandshakeFeature>() is not null;
}
