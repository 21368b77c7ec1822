using System.Globalization;
using ClusterRas.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterRas.Node.Security;

/// <summary>Answers a denied request with the reason, as a gRPC status or as HTTP, and logs denials and privileged calls.</summary>
internal sealed class Refusals(ILoggerFactory logs) : IAuthorizationMiddlewareResultHandler
{
    private const string GrpcContent = "application/grpc";

    private readonly ILogger log = logs.CreateLogger("auth");

    public Task HandleAsync(
        RequestDelegate next,
        HttpContext context,
        AuthorizationPolicy policy,
        PolicyAuthorizationResult authorizeResult
    )
    {
        var (caller, needed) = (Caller.Of(context), AccessRules.RoleFor(context));
        var address = context.Features.GetRequiredFeature<CallerConnection>().Address;
        if (authorizeResult.Succeeded)
        {
            if (needed is AccessRole.Operator or AccessRole.Admin && caller.Name is { } name)
            {
                log.PrivilegedCall(name, context.Request.Path.Value, address);
            }

            return next(context);
        }

        if (caller.IsUndecided)
        {
            return WriteAsync(context, StatusCode.Unavailable, caller.Failure);
        }

        if (needed is { } wanted && caller.Has(wanted) && AccessRules.TokenRefusal(context) is { } refusal)
        {
            log.RequestRefused(address, refusal.Detail);
            return WriteAsync(context, refusal.StatusCode, refusal.Detail);
        }

        var reason = (caller.Credential, needed) switch
        {
            (null, _) => caller.Failure,
            (_, null) => "no role may make this request",
            ({ Role: AccessRole.Node }, not (AccessRole.Join or AccessRole.Agent)) =>
                $"the certificate of node {caller.Name} works as a login only on that node",
            ({ } held, { } role) =>
                $"{held.Name} has the role {held.Role.Name()}, but this request needs {role.Name()}",
        };
        log.RequestRefused(address, reason);
        return WriteAsync(
            context,
            caller.Credential is null ? StatusCode.Unauthenticated : StatusCode.PermissionDenied,
            reason
        );
    }

    public static Task WriteAsync(HttpContext context, StatusCode code, string reason)
    {
        var response = context.Response;
        if (
            HttpProtocol.IsHttp2(context.Request.Protocol)
            && context.Request.ContentType?.StartsWith(GrpcContent, StringComparison.Ordinal) == true
        )
        {
            response.ContentType = GrpcContent;
            response.Headers.GrpcStatus = ((int)code).ToString(CultureInfo.InvariantCulture);
            response.Headers.GrpcMessage = Uri.EscapeDataString(reason);
            return Task.CompletedTask;
        }

        response.Headers.WWWAuthenticate = "Bearer";
        if (context.Request.Path.StartsWithSegments(HttpApi.ApiRoute.Prefix))
        {
            return HttpApi.ApiError.WriteAsync(response, code, reason);
        }

        response.StatusCode = code switch
        {
            StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
            StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
            StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
            _ => StatusCodes.Status429TooManyRequests,
        };
        response.ContentType = "text/plain; charset=utf-8";
        return response.WriteAsync(reason + "\n");
    }
}
