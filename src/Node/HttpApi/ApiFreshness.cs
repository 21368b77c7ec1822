using ClusterRas.Local;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.HttpApi;

/// <summary>Answers "unavailable" where a server that is out of sync would otherwise give a wrong answer that looks final.</summary>
/// <remarks>A command needs no guard, because it waits for a master.</remarks>
internal sealed class ApiFreshness(StatusFeed feed)
{
    public ApiRoute Guard(ApiRoute route) =>
        route is { IsDirect: true } or { Method: "POST" } or { Path: "/health" or "/status" or "/commands/{key}" }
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
        var stop = request.Call.CancellationToken;
        var before = await feed.ReadAsync().WaitAsync(stop);
        if (before.IsCatchingUp)
        {
            throw Unavailable(before, "ask again or ask another server");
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
