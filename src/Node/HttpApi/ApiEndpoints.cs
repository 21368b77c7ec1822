using ClusterRas.Fabric;
using ClusterRas.Node.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace ClusterRas.Node.HttpApi;

/// <summary>Serves the routes of the HTTP API. <see cref="AccessRules"/> has checked the role before a handler here runs.</summary>
internal static class ApiEndpoints
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);

    public static void Map(IEndpointRouteBuilder routes, ApiRoute[] all)
    {
        foreach (var route in all)
        {
            RequestDelegate serve = route.IsDirect
                ? http => ServeDirectAsync(http, route)
                : http => ServeAsync(http, route);
            routes.MapMethods(ApiRoute.Prefix + route.Path, [route.Method], serve).WithMetadata(route);
            if (route.IsAlsoUnversioned)
            {
                routes.MapMethods("/api" + route.Path, [route.Method], serve).WithMetadata(route);
            }
        }

        // Routing prefers the endpoints above, which name their method.
        foreach (var same in all.GroupBy(static route => route.Path, static route => route.Method))
        {
            routes.Map(ApiRoute.Prefix + same.Key, http => RefuseMethodAsync(http, string.Join(", ", same)));
        }

        routes.MapGet("/api/v1/openapi.json", DescribeAsync);
        routes.Map("/api/v1/{**path}", RefusePathAsync);
    }

    private static async Task ServeAsync(HttpContext http, ApiRoute route)
    {
        var (response, isAction) = (http.Response, HttpMethods.IsPost(route.Method));

        // A command with an id outlives its connection, because its caller can ask for the result later.
        var hasId = isAction && http.Request.Headers.ContainsKey(Wire.CommandHeaders.Id);
        var abandoned = hasId ? CancellationToken.None : http.RequestAborted;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(abandoned);
        deadline.CancelAfter(AnswerWithin);
        string json;
        try
        {
            if (isAction && WhyReadOnly(http) is { } reason)
            {
                throw new RpcException(new(StatusCode.PermissionDenied, reason));
            }

            var given = await ApiParameters.ReadAsync(http.Request, route.ParameterNames, deadline.Token);
            var request = new ApiRequest(http, given, deadline.Token);
            json = await AnswerAsync(route, request, response);
            response.ContentType = request.ReplyType;
        }
        catch (RpcException error)
        {
            await ApiError.WriteAsync(response, error.StatusCode, error.Status.Detail);
            return;
        }
        catch (Exception error) when (error is OperationCanceledException or CoreRestartedException)
        {
            var message = isAction
                ? "the cluster has not confirmed the action, but may still carry it out; repeat it with the same Idempotency-Key, or check /api/v1/audit"
                : "this server cannot answer now; ask another";
            await ApiError.WriteAsync(response, StatusCode.Unavailable, message);
            return;
        }

        await response.WriteAsync(json.EndsWith('\n') ? json : json + "\n");
    }

    /// <summary>What would be trailers in gRPC become headers.</summary>
    private static async Task<string> AnswerAsync(ApiRoute route, ApiRequest request, HttpResponse response)
    {
        try
        {
            return await route.Answer(request).WaitAsync(request.Call.CancellationToken);
        }
        finally
        {
            foreach (var trailer in request.Call.ResponseTrailers.ToArray())
            {
                response.Headers[trailer.Key] = trailer.Value;
            }
        }
    }

    // Sites publish the console of a cluster without TLS because it is read-only.
    private static string? WhyReadOnly(HttpContext http) =>
        http.Features.Get<Caller>() switch
        {
            null or { Credential: null } => "actions over HTTP need TLS and a credential; use rasctl",
            { HasTicket: false } when ConsoleLogin.IsCrossSite(http) => "the request comes from another site's page",
            _ => null,
        };

    private static async Task ServeDirectAsync(HttpContext http, ApiRoute route)
    {
        try
        {
            var given = ApiParameters.ReadQuery(http.Request, route.ParameterNames);
            await route.Answer(new(http, given, http.RequestAborted));
        }
        catch (RpcException error)
        {
            await ApiError.WriteAsync(http.Response, error.StatusCode, error.Status.Detail);
        }
    }

    private static async Task DescribeAsync(HttpContext http)
    {
        using var file = typeof(ApiEndpoints).Assembly.GetManifestResourceStream("openapi.json")!;
        http.Response.ContentType = ApiError.JsonType;
        await file.CopyToAsync(http.Response.Body, http.RequestAborted);
    }

    private static Task RefuseMethodAsync(HttpContext http, string methods)
    {
        http.Response.Headers.Allow = methods;
        return ApiError.WriteAsync(http.Response, StatusCode.Unimplemented, $"this path takes only {methods}");
    }

    private static Task RefusePathAsync(HttpContext http) =>
        ApiError.WriteAsync(
            http.Response,
            StatusCode.NotFound,
            $"no path {Spelling.Shown(http.Request.Path)}; /api/v1/openapi.json lists them"
        );
}
