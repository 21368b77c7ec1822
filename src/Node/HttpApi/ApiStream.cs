using ClusterRas.Console.Stream;
using Grpc.Core;

namespace ClusterRas.Node.HttpApi;

/// <summary>The route that keeps the web console up to date.</summary>
internal sealed class ApiStream : IApiRoutes
{
    public ApiRoute[] Routes =>
        [
            ApiRoute.Direct("GET", "/stream", "Cluster/Watch", given => new StreamQuery(given), FollowViewsAsync) with
            {
                TextType = "text/event-stream",
            },
        ];

    /// <summary>
    /// Follow the web console's views as the server-sent events reset, overview, topology, elections, links and age, for at most 64 clients.
    /// Their data is JSON for display, and its members can change in any release.
    /// </summary>
    private static async Task FollowViewsAsync(StreamQuery query, ApiRequest request)
    {
        var streams = request.Http.RequestServices.GetRequiredService<OpenStreams>();
        if (!await streams.TryServeAsync(request.Http, query.Last, query.Once))
        {
            throw new RpcException(
                new(StatusCode.Unavailable, "This node has too many open consoles. Close one, or use another node.")
            );
        }
    }

    private sealed class StreamQuery(ApiValues given)
    {
        public bool Once { get; } = given.Flag("End after one event of each kind.");
        public string Last { get; } =
            given.Text("Like the header Last-Event-ID: only the views that have changed since this event.");
    }
}
