using System.Text.Json.Nodes;
using ClusterRas.Console;
using ClusterRas.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterRas.Node.Security;

/// <summary>Puts the console behind a login. URLs are relative and the cookie has no path, so it works under a proxy's sub-path.</summary>
internal sealed class ConsoleLogin(
    Authenticator authenticator,
    CertificateWatcher certificates,
    SessionTickets tickets,
    NodeOptions options,
    ILoggerFactory logs
) : IConsoleAccess
{
    private static readonly CookieOptions Cookie = new()
    {
        HttpOnly = true,
        Secure = true,
        SameSite = SameSiteMode.Lax,
        Path = null,
    };

    private readonly string cookieName = $"clusterras-{options.Topology.Cluster}";
    private readonly ILogger log = logs.CreateLogger("auth");

    public void AddServices(IServiceCollection services) => services.AddAccessRules();

    public void Protect(WebApplication app)
    {
        // A page that fails over to another node has no cookie there, and puts its ticket in the query.
        app.Use(
            (context, next) =>
                authenticator.InvokeAsync(
                    context,
                    next,
                    tickets.Open(
                        context.Request.Query["ticket"].FirstOrDefault() ?? context.Request.Cookies[cookieName]
                    )
                )
        );
        app.UseAuthorization();
        app.MapGet("/login", context => ShowAsync(context, error: null)).AllowAnonymous();
        app.MapPost("/login", SignInAsync).AllowAnonymous();
        app.MapPost("/logout", SignOutAsync).AllowAnonymous();
        app.MapGet("/api/session", SessionAsync);
    }

    /// <summary>Why a request may change nothing, whatever its role; null: it may.</summary>
    public static string? WhyReadOnly(HttpContext context)
    {
        if (context.Features.Get<Caller>() is not { Credential: not null } caller)
        {
            return "the console is read-only without TLS and a login; use rasctl";
        }

        // A browser adds cookies and client certificates to any site's request. Another site cannot know a ticket,
        // and cannot add a header, because no preflight is ever granted.
        var hasTicket = caller.Token is not null && context.Request.Query["ticket"] is [{ Length: > 0 }];
        var hasHeader = context.Request.Headers.XRequestedWith == "console" && !IsCrossSite(context);
        return hasTicket || hasHeader
            ? null
            : "the request did not come from the console; a script must send the header X-Requested-With: console";
    }

    private Task ShowAsync(HttpContext context, string? error) =>
        Authenticator.UsesTls(context)
            ? LoginPage.WriteAsync(context.Response, options.Topology.Cluster, error)
            : Refusals.WriteAsync(context, Grpc.Core.StatusCode.Unauthenticated, "signing in requires https://");

    private async Task SignInAsync(HttpContext context)
    {
        try
        {
            if (!Authenticator.UsesTls(context) || IsCrossSite(context) || !context.Request.HasFormContentType)
            {
                throw new CredentialException("the request did not come from this form");
            }

            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize =
                2 * TrustStore.TokenCharsMax;
            var form = await context.Request.ReadFormAsync(context.RequestAborted).ConfigureAwait(false);
            // A token copied from a terminal may be wrapped.
            var token = string.Concat(form["token"].ToString().Where(letter => !char.IsWhiteSpace(letter)));
            if ((await certificates.Current.Trust.VerifyAsync(token).ConfigureAwait(false)).Role.IsForAgents())
            {
                throw new CredentialException("a join token is only for agents");
            }

            context.Response.Cookies.Append(cookieName, tickets.Create(token), Cookie);
            context.Response.Redirect("./");
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            var reason = error is CredentialException ? error.Message : "the form is malformed or too large";
            log.RequestRefused(context.Features.GetRequiredFeature<CallerConnection>().Address, reason);
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            await ShowAsync(context, reason).ConfigureAwait(false);
        }
    }

    private Task SignOutAsync(HttpContext context)
    {
        if (!IsCrossSite(context))
        {
            context.Response.Cookies.Delete(cookieName, Cookie);
        }

        context.Response.Redirect("login");
        return Task.CompletedTask;
    }

    private Task SessionAsync(HttpContext context)
    {
        if (Caller.Of(context) is not { Credential: { } credential } caller)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        var session = new JsonObject
        {
            ["name"] = caller.Name,
            ["role"] = (caller.IsLocalRoot ? AccessRole.Admin : credential.Role).Name(),
            ["ticket"] = caller.Token is null ? null : tickets.Create(caller.Token),
        };
        context.Response.ContentType = "application/json; charset=utf-8";
        return context.Response.WriteAsync(session.ToJsonString());
    }

    internal static bool IsCrossSite(HttpContext context) =>
        context.Request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site";
}
