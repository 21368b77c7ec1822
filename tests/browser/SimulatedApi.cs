using ClusterRas.Console.Stream;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterRas.Browser.Tests;

/// <summary>The routes that the overview and the node list read, over a site that is too large to start.</summary>
internal sealed class SimulatedApi(Protocol.NodeStatus status)
{
    private readonly StatusView view = new(status.Nodes.NameOf, "1");

    public void Map(IEndpointRouteBuilder routes)
    {
        var message = view.Of(status);
        Get("health", _ => HealthJson.Of(message, HealthReport.Of(message)));
        Get("heat-map", query =>
            HeatMapJson.Of(HeatMap.Of(status, new() { By = $"{query["by"]}", Search = $"{query["search"]}" }, "1"))
        );
        Get("nodes", query => NodeListJson.Of("n01", NodeMessages.List(status, NodeFilter(query), null, "1")));
        Get("incidents", query => IncidentListJson.Of("n01", Incidents(query["state"] == "open"), new(message)));
        Get("outages", _ => OutageListJson.Of("n01", OutageMessages.List(status, new() { Count = 10 }, _ => true)));
        routes.MapGet("/api/v1/stream", StreamAsync);

        void Get(string path, Func<IQueryCollection, IReply> answer) =>
            routes.MapGet($"/api/v1/{path}", http => http.Response.WriteAsync(answer(http.Request.Query).ToJson()));
    }

    private static async Task StreamAsync(HttpContext http) =>
        await http.RequestServices.GetRequiredService<OpenStreams>().TryServeAsync(http, "", isOnce: false);

    private static ListNodesRequest NodeFilter(IQueryCollection query) =>
        new()
        {
            Role = query["role"] == "server" ? NodeRole.Server : default,
            Severity = query["severity"] == "critical" ? ConditionSeverity.Critical : default,
        };

    private ListIncidentsReply Incidents(bool areOpen) =>
        new()
        {
            Incidents =
            {
                status
                    .State.NewestFirst()
                    .Where(one => areOpen && one.IsOpen)
                    .Select(one => view.Of(one, status.State.KnownIssues)),
            },
        };
}
