using ClusterRas.Local;
using ClusterRas.Protocol;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.HttpApi;

/// <summary>Answers "unavailable" where a server that is out of sync would otherwise give a wrong answer that looks final.</summary>
internal sealed class ApiFreshness(StatusFeed feed)
{
    /// <summary>An action waits this long, which outlasts an election.</summary>
    private static readonly TimeSpan SyncWithin = TimeSpan.FromSeconds(5);

    public ApiRoute Guard(ApiRoute route) =>
        route is { IsDirect: true } or { Path: "/health" or "/status" }
            ? route
            : route with
            {
                Answer = request => AnswerAsync(route, request),
            };

    private static RpcException Unavailable(NodeStatus status, string consequence)
    {
        var cause = status.IsCatchingUp ? "is still catching up with the master" : "knows no master";
        return new(new(StatusCode.Unavailable, $"{status.OwnName()} {cause}, so {consequence}"));
    }

    private async Task<string> AnswerAsync(ApiRoute route, ApiRequest request)
    {
        var (isAction, stop) = (HttpMethods.IsPost(route.Method), request.Call.CancellationToken);
        var before = await feed.ReadAsync().WaitAsync(stop);
        if (isAction && before.CopyAge is null)
        {
            var inSync = await feed.ReadInSyncAsync(SyncWithin, stop);
            before = Services.CurrentReads.StillAdmitted(before, inSync);
        }

        if (isAction ? before.CopyAge is null : before.IsCatchingUp)
        {
            throw Unavailable(before, isAction ? "nothing was changed" : "ask again or ask another server");
        }

        try
        {
            return await route.Answer(request);
        }
        catch (RpcException error) when (error.StatusCode is StatusCode.NotFound or StatusCode.FailedPrecondition)
        {
            var after = await feed.ReadAsync().WaitAsync(stop);
            if (before.CopyAge is not null && after.CopyAge is not null)
            {
                throw;
            }

            throw Unavailable(after.CopyAge is null ? after : before, $"this may not be final: {error.Status.Detail}");
        }
    }
}
