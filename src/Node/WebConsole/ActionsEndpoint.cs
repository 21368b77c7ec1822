using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Node.Security;
using ClusterRas.Node.Services;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace ClusterRas.Node;

/// <summary><c>POST /api/actions/{action}</c>. The RPC methods validate and audit; <see cref="AccessRules"/> has checked the role.</summary>
internal sealed class ActionsEndpoint(ClusterService cluster, NodesService nodes)
{
    private const int BodyBytesMax = 8192;
    private const ulong MinutesMax = 365 * 24 * 60;

    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(20);

    public async Task PostAsync(HttpContext context)
    {
        var (status, problem) = ConsoleLogin.WhyReadOnly(context) is { } refusal
            ? (StatusCodes.Status403Forbidden, refusal)
            : await TryAsync(context).ConfigureAwait(false);
        context.Response.StatusCode = status;
        if (problem.Length > 0)
        {
            context.Response.ContentType = "text/plain; charset=utf-8";
            await context.Response.WriteAsync(problem + "\n").ConfigureAwait(false);
        }
    }

    private static RpcException Invalid(string why) => new(new Status(StatusCode.InvalidArgument, why));

    private async Task<(int Status, string Problem)> TryAsync(HttpContext context)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        deadline.CancelAfter(CommitWithin);
        try
        {
            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = BodyBytesMax;
            var form = context.Request.HasFormContentType
                ? await context.Request.ReadFormAsync(deadline.Token).ConfigureAwait(false)
                : throw Invalid("send the fields as application/x-www-form-urlencoded");
            var isChange = await CallAsync(
                    context.Request.RouteValues["action"] as string,
                    form,
                    new(context, deadline.Token)
                )
                .ConfigureAwait(false);
            return isChange
                ? (StatusCodes.Status204NoContent, "")
                : (StatusCodes.Status200OK, "Nothing was changed, because this is so already.");
        }
        catch (RpcException error)
        {
            return (HttpApi.ApiError.Of(error.StatusCode).Status, error.Status.Detail);
        }
        catch (Exception error) when (error is OperationCanceledException or CoreRestartedException)
        {
            return (
                StatusCodes.Status503ServiceUnavailable,
                "The cluster has not confirmed the action. Check that it has a master, and read the audit log before you try again."
            );
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            return (StatusCodes.Status400BadRequest, $"the form is malformed or larger than {BodyBytesMax} bytes");
        }
    }

    /// <returns>False: the master has found nothing to change, so there is no audit entry.</returns>
    private async Task<bool> CallAsync(string? action, IFormCollection form, ConsoleCall call)
    {
        switch (action)
        {
            case "close":
                var close = cluster.CloseIncident(new() { Id = Number("id"), Why = Optional("why").Trim() }, call);
                return !(await close.ConfigureAwait(false)).Unchanged;
            case "maintenance":
                await cluster.Mute(new() { Mute = Maintenance() }, call).ConfigureAwait(false);
                return true;
            case "end-maintenance":
                var hosts = form.ContainsKey("node") ? Text("node") : "";
                await cluster
                    .Unmute(
                        new()
                        {
                            Id = Number("id"),
                            Hosts = hosts,
                            Why = Text("why"),
                        },
                        call
                    )
                    .ConfigureAwait(false);
                return true;
            default:
                return (await OrderAsync().ConfigureAwait(false)).Count > 0;
        }

        Task<Wire.V1.ChangedNodes> OrderAsync() =>
            action switch
            {
                "quarantine" => nodes.QuarantineNodes(new() { Hosts = Text("node"), Why = Text("why") }, call),
                "release" => nodes.ReleaseNodes(new() { Hosts = Text("node"), Why = Text("why") }, call),
                "clear" => nodes.ClearConditions(Clearing(), call),
                _ => throw Invalid(
                    "the action must be close, maintenance, end-maintenance, quarantine, release or clear"
                ),
            };

        Wire.V1.ClearConditionsRequest Clearing() =>
            new()
            {
                Hosts = Text("node"),
                Type = Text("type"),
                Subject = Optional("subject"),
                Why = Text("why"),
            };

        string Optional(string field) =>
            form[field].Count <= 1 ? form[field].ToString() : throw Invalid($"the field \"{field}\" is given twice");

        Wire.V1.Mute Maintenance() =>
            new()
            {
                Maintenance = true,
                NodeName = Text("node"),
                Why = Text("why"),
                UntilUnixMs = (ulong)ClusterTime.Now.AddMinutes(Number("minutes", MinutesMax)).ToUnixTimeMilliseconds(),
            };

        // Never empty: a mute without a node would cover the whole cluster.
        string Text(string field) =>
            form[field] is [{ } value] && !string.IsNullOrWhiteSpace(value)
                ? value.Trim()
                : throw Invalid($"the field \"{field}\" needs one value that is not blank");

        ulong Number(string field, ulong max = long.MaxValue) =>
            ulong.TryParse(Text(field), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number > 0
            && number <= max
                ? number
                : throw Invalid($"the field \"{field}\" must be a number from 1 to {max}");
    }
}
