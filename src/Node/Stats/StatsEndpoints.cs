using System.Globalization;
using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Node.Archive;
using ClusterRas.Wire;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Node.Stats;

/// <summary>The data of the Trends and node pages.</summary>
internal sealed class StatsEndpoints(StatusFeed feed, ArchiveAccess archive, StatsService service)
{
    private const int DaysMax = 36_500;

    /// <summary><c>GET /api/stats?days=&amp;hosts=&amp;top=&amp;csv=</c>.</summary>
    public async Task StatsAsync(HttpContext http)
    {
        try
        {
            var query = http.Request.Query;
            var table = query["csv"].LastOrDefault();
            if (table is not null && !StatsTables.Names.Contains(table))
            {
                throw Invalid($"csv must be one of {string.Join(", ", StatsTables.Names)}");
            }

            var request = new Wire.V1.GetStatsRequest
            {
                Hosts = query["hosts"].ToString(),
                Top = Number(query, "top", StatsTables.TopMax) ?? (table is null ? 0 : StatsTables.TopMax),
            };
            if (Number(query, "days", DaysMax) is { } days)
            {
                request.SinceUnixMs = ClusterTime.Now.AddDays(-days).ToUnixTimeMilliseconds();
            }

            var report = await service.GetAsync(request, http.RequestAborted).ConfigureAwait(false);
            if (table is not null)
            {
                http.Response.ContentType = "text/csv; charset=utf-8";
                http.Response.Headers.ContentDisposition = $"attachment; filename=clusterras-{table}.csv";
                await http.Response.WriteAsync(StatsTables.Csv(report, table)).ConfigureAwait(false);
                return;
            }

            http.Response.ContentType = "application/json; charset=utf-8";
            using var json = new Utf8JsonWriter(http.Response.BodyWriter);
            json.WriteStartObject();
            StatsTables.WriteMembers(json, report);
            json.WriteEndObject();
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.FailedPrecondition)
        {
            await FailAsync(http, StatusCodes.Status503ServiceUnavailable, error.Status.Detail).ConfigureAwait(false);
        }
        catch (RpcException error)
        {
            var code =
                error.StatusCode == StatusCode.NotFound
                    ? StatusCodes.Status404NotFound
                    : StatusCodes.Status400BadRequest;
            await FailAsync(http, code, $"Invalid filter: {error.Status.Detail}.").ConfigureAwait(false);
        }
    }

    /// <summary><c>GET /api/nodes/NAME</c>.</summary>
    public async Task NodeAsync(HttpContext http)
    {
        var status = await feed.ReadAsync().WaitAsync(http.RequestAborted).ConfigureAwait(false);
        if (status.Nodes.FindEver(http.Request.RouteValues["name"] as string ?? "") is not { } node)
        {
            await FailAsync(http, StatusCodes.Status404NotFound, "No server or agent has this name.")
                .ConfigureAwait(false);
            return;
        }

        var (view, _) = await archive
            .TryReadAsync(
                status,
                lag: 0,
                reader => NodePageView.Of(status, node, reader?.History.Of(node) ?? new(), new(status, reader)),
                http.RequestAborted
            )
            .ConfigureAwait(false);
        await http.Response.WriteAsJsonAsync(view, NodePageJson.Default.NodePageView).ConfigureAwait(false);
    }

    private static int? Number(IQueryCollection query, string name, int max) =>
        query[name].LastOrDefault() is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number > 0
        && number <= max
            ? number
        : throw Invalid($"{name} must be 1 to {max}");

    private static RpcException Invalid(string reason) => new(new Status(StatusCode.InvalidArgument, reason));

    private static Task FailAsync(HttpContext http, int code, string message)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (code, "text/plain; charset=utf-8");
        return http.Response.WriteAsync(message + "\n");
    }
}
