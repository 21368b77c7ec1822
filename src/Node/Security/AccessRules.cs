using ClusterRas.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace ClusterRas.Node.Security;

/// <summary>The role that each RPC and route needs. Whatever is not listed is denied to everyone.</summary>
internal static class AccessRules
{
    /// <summary>Applies the rules to every endpoint that does not allow anonymous access.</summary>
    public static IServiceCollection AddAccessRules(this IServiceCollection services) =>
        services
            .AddSingleton<IAuthorizationMiddlewareResultHandler, Refusals>()
            .AddAuthorization(options =>
                options.FallbackPolicy = new AuthorizationPolicyBuilder()
                    .RequireAssertion(check =>
                        check.Resource is HttpContext http
                        && RoleFor(http) is { } role
                        && TokenRefusal(http) is null
                        && (
                            Caller.Of(http).Has(role)
                            || (AdmitsNodes(http) && Caller.Of(http).Has(AccessRole.Node))
                            || IsLapsedJoin(http, role)
                            || IsPageFile(http)
                        )
                    )
                    .Build()
            );

    public static AccessRole? RoleFor(HttpContext context) =>
        RouteOf(context) switch
        {
            // These only answer "not found".
            null => AccessRole.Viewer,
            [_, var method] when method.StartsWith("{unimplemented", StringComparison.Ordinal) => AccessRole.Viewer,
            ["clusterras.v1.Agents", "Join"] when context.Features.Get<Caller>()?.Agent is null => AccessRole.Join,
            ["clusterras.v1.Agents", _] => AccessRole.Agent,
            ["clusterras.v1.Attachments", "GetText"] => AccessRole.Viewer,
            ["clusterras.v1.Attachments", "ExportTexts"] => AccessRole.Admin,
            ["clusterras.v1.Attachments", "AttachLog"] => AccessRole.Operator,
            ["clusterras.v1.Attachments", "StoreText" or "StoreTexts"] => AccessRole.Node,
            ["clusterras.v1.Configurations", "GetConfiguration"] => AccessRole.Viewer,
            // Only the HTTP API has this one.
            ["clusterras.v1.Console", "Session"] => AccessRole.Viewer,
            ["clusterras.v1.DumpAnalysis", "AnalyzeDump"] => AccessRole.Operator,
            ["clusterras.v1.DumpAnalysis", "RelayAnalysis"] => AccessRole.Node,
            ["clusterras.v1.Link", "Open" or "Bulk"] => AccessRole.Node,
            ["clusterras.v1.Events", "Report" or "Subscribe" or "Complete"] => AccessRole.Reporter,
            ["clusterras.v1.Readiness", "CheckNode" or "CheckCluster"] => AccessRole.Viewer,
            ["clusterras.v1.Restore", _] => AccessRole.Admin,
            ["clusterras.v1.Scheduler", "GetScheduler"] => AccessRole.Viewer,
            ["clusterras.v1.Statistics", "GetStats"] => AccessRole.Viewer,
            ["clusterras.v1.Statistics", "GetHistory"] => AccessRole.Admin,
            ["clusterras.v1.Tokens", "RevokeTokens"] => AccessRole.Admin,
            ["clusterras.v1.SentryDrivers", "GetSettings" or "GetMonitorStatus"] => AccessRole.Viewer,
            ["clusterras.v1.SentryDrivers", "SetSettings"] => AccessRole.Admin,
            ["clusterras.v1.SerialConsoles", "ReadConsole" or "ReadPower"] => AccessRole.Viewer,
            ["clusterras.v1.SerialConsoles", "SendSysRq"] => AccessRole.Operator,
            ["clusterras.v1.SerialConsoles", "SendDestructiveSysRq" or "AttachConsole" or "Vouch"] => AccessRole.Admin,
            ["clusterras.v1.SerialRelay", _] => AccessRole.Node,
            [
                "clusterras.v1.Nodes",
                "ListNodes"
                or "GetHeatMap"
                or "GetNodeHistory"
                or "ListRefusedJoins"
                or "ListOutages",
            ] => AccessRole.Viewer,
            ["clusterras.v1.Nodes", "LabelNodes" or "QuarantineNodes" or "ReleaseNodes" or "ClearConditions"] =>
                AccessRole.Operator,
            ["clusterras.v1.Nodes", "TakeOutages" or "NoteOutages"] => AccessRole.Operator,
            ["clusterras.v1.Nodes", "AddNodes" or "RemoveNodes" or "ApproveJoins"] => AccessRole.Admin,
            ["clusterras.v1.Triage", "ListKnownIssues"] => AccessRole.Viewer,
            ["clusterras.v1.Triage", "AddNote" or "TakeIncident" or "MarkKnown" or "MarkFixed" or "ForgetIssue"] =>
                AccessRole.Operator,
            ["clusterras.v1.Notifications", "Test"] => AccessRole.Operator,
            ["clusterras.v1.Cluster", "ConfirmDeath"] => AccessRole.Viewer,
            ["clusterras.v1.Cluster", var method] => RoleForCluster(method),
            ["grpc.health.v1.Health", _] or [_, "ServerReflectionInfo"] => AccessRole.Viewer,
            // These only describe the HTTP API, or refuse a path or method.
            ["api", "v1", ..] => AccessRole.Viewer,
            ["metrics"] when HttpMethods.IsGet(context.Request.Method) => AccessRole.Metrics,
            ["{file?}"] when HttpMethods.IsGet(context.Request.Method) => AccessRole.Viewer,
            _ => null,
        };

    /// <summary>Why a valid token may not make this request here, whatever its role; null: it may, or the caller has none.</summary>
    public static Status? TokenRefusal(HttpContext context) =>
        Caller.Of(context) is { HasToken: true } caller
            ? RouteOf(context) switch
            {
                // The token would stop working halfway.
                ["clusterras.v1.Restore", _] => new(
                    StatusCode.PermissionDenied,
                    "a restore ends all earlier tokens, so it needs an admin's certificate, such as cluster/admin from rasctl init"
                ),
                var route when caller.TokenDoubt is { } doubt && !AllowsDoubt(route) => new(
                    StatusCode.Unavailable,
                    HttpMethods.IsPost(context.Request.Method) ? $"nothing was changed: {doubt}" : doubt
                ),
                _ => null,
            }
            : null;

    /// <summary>The console's scripts and styles, which show the sign-in form. They are the same in every cluster, so anybody may load them.</summary>
    public static bool IsPageFile(HttpContext context) =>
        Authenticator.UsesTls(context) && context.GetEndpoint() is RouteEndpoint { RoutePattern.RawText: "/{file?}" };

    /// <summary>What a token may do although it may have been revoked.</summary>
    private static bool AllowsDoubt(string[]? route) =>
        route switch
        {
            ["clusterras.v1.Cluster", "GetStatus"] or ["grpc.health.v1.Health", _] or ["metrics"] => true,
            // These are the same in every cluster.
            [_, "ServerReflectionInfo"] or ["{file?}"] => true,
            // A ticket can do no more than its token, and signing out must always work.
            ["clusterras.v1.Console", "Session"] => true,
            // It refuses the token itself, once it has noted that the node is alive.
            ["clusterras.v1.Agents", "Join"] => true,
            _ => false,
        };

    /// <summary>The Join RPC refuses these itself, once it has read which node is asking.</summary>
    private static bool IsLapsedJoin(HttpContext context, AccessRole needed) =>
        needed == AccessRole.Join && Caller.Of(context).LapsedToken is not null;

    /// <summary>The RPCs of other roles that one node may also call on another.</summary>
    private static bool AdmitsNodes(HttpContext context) =>
        RouteOf(context) switch
        {
            ["clusterras.v1.Readiness", "CheckNode"] => true,
            ["clusterras.v1.Configurations", "GetConfiguration"] => true,
            ["clusterras.v1.Attachments", "GetText" or "ExportTexts"] => true,
            ["clusterras.v1.Statistics", "GetHistory"] => true,
            ["clusterras.v1.Scheduler", "GetScheduler"] => true,
            _ => false,
        };

    /// <summary>An operation of the HTTP API counts as the RPC that it calls.</summary>
    private static string[]? RouteOf(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<HttpApi.ApiRoute>() is { } route
            ? $"clusterras.v1.{route.Rpc}".Split('/')
            : (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText?.Trim('/').Split('/');

    private static AccessRole? RoleForCluster(string method) =>
        method switch
        {
            "Watch" or "GetStatus" or "ListIncidents" or "GetIncident" or "ListMutes" or "ListActs" or "GetTopology" =>
                AccessRole.Viewer,
            "ListCrashes" => AccessRole.Viewer,
            "CloseIncident" or "Drill" or "Transfer" or "Drain" or "Mute" or "Unmute" or "VerifyLedger" =>
                AccessRole.Operator,
            "ReleaseActions" or "GetCommand" => AccessRole.Operator,
            "DropHandler"
            or "Init"
            or "GetSurvivor"
            or "PlanRecovery"
            or "Recover"
            or "ApplyTopology"
            or "BackupLedger" => AccessRole.Admin,
            _ => null,
        };
}
