using System.Text.Json.Nodes;
using ClusterRas.Console;
using ClusterRas.Fabric;
using ClusterRas.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.Security;

/// <summary>Puts the console behind a login. The page sends its ticket in the Authorization header.</summary>
/// <remarks>There is no cookie, because browsers send cookies to every port of a host, and nothing in the URL, which proxies log.</remarks>
internal sealed class ConsoleLogin(
    Authenticator authenticator,
    SessionTickets tickets,
    SignOuts signOuts,
    NodeOptions options
) : IConsoleAccess
{
    public void AddServices(IServiceCollection services) => services.AddAccessRules();

    public void Protect(WebApplication app)
    {
        app.Use((context, next) => authenticator.InvokeAsync(context, next, isConsole: true));
        app.Use(OfferSignOutAsync);
        app.UseAuthorization();
        app.Use(RequireShownNameAsync);
        app.MapGet("/login", RedirectBookmarkAsync).AllowAnonymous();
        app.MapGet("/api/session", DescribeAsync);
        app.MapPost("/api/session", SignInAsync);
        app.MapDelete("/api/session", SignOutAsync);
    }

    internal static bool IsCrossSite(HttpContext context) =>
        context.Request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site";

    private static Task RedirectBookmarkAsync(HttpContext context)
    {
        context.Response.Redirect("./");
        return Task.CompletedTask;
    }

    /// <summary>A login proxy's user can change in another tab, so the page sends the name that it shows.</summary>
    private static Task RequireShownNameAsync(HttpContext context, RequestDelegate next) =>
        context.Request.Headers["Clusterras-As"] is [{ } shown]
        && Caller.Of(context).Name is var name
        && Uri.UnescapeDataString(shown) != name
            ? Refusals.WriteAsync(
                context,
                StatusCode.PermissionDenied,
                $"this browser is now signed in as {name}, so nothing was changed"
            )
            : next(context);

    private static Task WriteAsync(HttpContext context, JsonObject body)
    {
        context.Response.ContentType = "application/json; charset=utf-8";
        return context.Response.WriteAsync(body.ToJsonString());
    }

    /// <summary>Also with a refusal, so that the user can try another account.</summary>
    private Task OfferSignOutAsync(HttpContext context, RequestDelegate next)
    {
        if (Caller.Of(context).IsSingleSignOn)
        {
            context.Response.Headers["Clusterras-Sign-Out"] = options.Oidc!.SignOutPath;
        }

        return next(context);
    }

    private static Task DescribeAsync(HttpContext context)
    {
        if (Caller.Of(context) is not { Credential: { } credential } caller)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        return WriteAsync(
            context,
            new()
            {
                ["name"] = caller.Name,
                ["role"] = (caller.IsLocalRoot ? AccessRole.Admin : credential.Role).Name(),
                ["canSignOut"] = caller.Session is not null,
            }
        );
    }

    /// <summary>A ticket cannot get a new one, so no session outlasts its lifetime.</summary>
    private Task SignInAsync(HttpContext context)
    {
        if (Caller.Of(context) is not { Credential: { } credential, Token: { } token })
        {
            return Refusals.WriteAsync(
                context,
                StatusCode.PermissionDenied,
                "signing in needs https:// and a bearer token"
            );
        }

        var longest = ClusterTime.Now + options.SessionLifetime;
        var expires = credential.Expires < longest ? credential.Expires : longest;
        return WriteAsync(context, new() { ["ticket"] = tickets.Create(token, expires) });
    }

    private async Task SignOutAsync(HttpContext context)
    {
        if (Caller.Of(context) is not { Session: { } session, Name: { } name })
        {
            await Refusals.WriteAsync(context, StatusCode.PermissionDenied, "this request has no session to end");
            return;
        }

        var result = await signOuts.EndAsync(session, name, context.RequestAborted);
        if (result.Problem is not { } reason)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        context.Response.StatusCode = result.IsEndedHere
            ? StatusCodes.Status202Accepted
            : StatusCodes.Status429TooManyRequests;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(reason + "\n");
    }
}
