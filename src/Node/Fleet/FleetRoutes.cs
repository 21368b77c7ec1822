using System.Diagnostics;
using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Fabric;
using ClusterRas.Options;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace ClusterRas.Node;

/// <summary>The console's fleet API. However many pages are open, they share one read of etcd every two seconds.</summary>
internal sealed class FleetRoutes(EtcdSettings settings) : IDisposable
{
    private const int EventsShown = 100;

    private readonly Lock gate = new();
    private EtcdConnection? etcd;
    private Task<IReadOnlyList<PublishedCluster>>? reading;
    private long readAt;

    public static Task WriteJsonAsync(HttpContext context, string json)
    {
        context.Response.ContentType = "application/json; charset=utf-8";
        return context.Response.WriteAsync(json, context.RequestAborted);
    }

    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(
            "/api/fleet/status",
            context => ServeAsync(context, clusters => FleetStatus.Of(clusters).ToJson())
        );
        routes.MapGet("/api/fleet/events", ServeEventsAsync);
    }

    public void Dispose() => etcd?.Dispose();

    private static string Events(IReadOnlyList<PublishedCluster> clusters, string signature) =>
        FleetEvents
            .Of(
                clusters,
                incident => incident.Signature.StartsWith(signature, StringComparison.OrdinalIgnoreCase),
                EventsShown
            )
            .ToJson();

    private static Task RefuseAsync(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    private Task ServeEventsAsync(HttpContext context)
    {
        var signature = context.Request.Query["signature"].ToString();
        return SignatureFilter.Refusal(signature) is { } refusal
            ? RefuseAsync(context, StatusCodes.Status400BadRequest, refusal)
            : ServeAsync(context, clusters => Events(clusters, signature));
    }

    private async Task ServeAsync(HttpContext context, Func<IReadOnlyList<PublishedCluster>, string> render)
    {
        try
        {
            await WriteJsonAsync(context, render(await ReadAsync().ConfigureAwait(false))).ConfigureAwait(false);
        }
        catch (EtcdException error)
        {
            await RefuseAsync(context, StatusCodes.Status503ServiceUnavailable, error.Message).ConfigureAwait(false);
        }
    }

    private Task<IReadOnlyList<PublishedCluster>> ReadAsync()
    {
        lock (gate)
        {
            if (reading is null || (reading.IsCompleted && Stopwatch.GetElapsedTime(readAt) > FleetPublisher.Interval))
            {
                readAt = Stopwatch.GetTimestamp();
                reading = new FleetDirectory(etcd ??= new(settings)).ReadAsync(CancellationToken.None);
            }

            return reading;
        }
    }
}
