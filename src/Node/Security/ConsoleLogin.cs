using ClusterRas.Console;
using ClusterRas.Fabric;
using ClusterRas.Node.HttpApi;
using ClusterRas.Security;
using ClusterRas.Views.Json;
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
) : IConsoleAccess, IApiRoutes
{
    public ApiRoute[] Routes =>
        [
            Session("GET", GetSessionAsync, typeof(SessionJson)),
            Session("POST", SignInAsync, typeof(TicketJson)),
            Session("DELETE", SignOutAsync, reply: null),
        ];

    public void AddServices(IServiceCollection services) => services.AddAccessRules();

    public void Protect(WebApplication app)
    {
        app.Use((context, next) => authenticator.InvokeAsync(context, next, isConsole: true));
        app.Use(OfferSignOutAsync);
        app.UseAuthorization();
        app.Use(RequireShownNameAsync);
        app.MapGet("/login", RedirectBookmarkAsync).AllowAnonymous();
    }

    internal static bool IsCrossSite(HttpContext context) =>
        context.Request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site";

    private static ApiRoute Session(string method, Func<ApiRequest, Task> handler, Type? reply) =>
        ApiRoute.Direct(method, "/session", "Console/Session", handler) with
        {
            Reply = reply,
            IsAlsoUnversioned = true,
        };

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

    private static Task WriteAsync(HttpContext context, IReply reply)
    {
        context.Response.ContentType = ApiError.JsonType;
        return context.Response.WriteAsync(reply.ToJson() + "\n");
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

    /// <summary>Name the caller. The status is 404 without TLS.</summary>
    private static Task GetSessionAsync(ApiRequest request)
    {
        if (Caller.Of(request.Http) is not { Credential: { } credential } caller)
        {
            throw new RpcException(new(StatusCode.NotFound, "a request without TLS has no session"));
        }

        var role = caller.IsLocalRoot ? AccessRole.Admin : credential.Role;
        return WriteAsync(request.Http, new SessionJson(caller.Name, role.Name(), caller.Session is not null));
    }

    /// <summary>Exchange a bearer token for the ticket of a console session.</summary>
    /// <remarks>A ticket cannot get a new one, so no session outlasts its lifetime.</remarks>
    private Task SignInAsync(ApiRequest request)
    {
        var context = request.Http;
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
        return WriteAsync(context, new TicketJson(tickets.Create(token, expires)));
    }

    /// <summary>End the caller's session.</summary>
    /// <response code="204">The end is committed.</response>
    /// <response code="202">Only this server has ended it so far. The body is a text that says why.</response>
    private async Task SignOutAsync(ApiRequest request)
    {
        var context = request.Http;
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

        if (!result.IsEndedHere)
        {
            throw new RpcException(new(StatusCode.ResourceExhausted, reason));
        }

        context.Response.StatusCode = StatusCodes.Status202Accepted;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(reason + "\n");
    }
}
