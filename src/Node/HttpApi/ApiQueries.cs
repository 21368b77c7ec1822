using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Node.Stats;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiError;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that read. Each calls the RPC that rasctl calls, and writes the reply with rasctl's code.</summary>
internal sealed class ApiQueries(ClusterService cluster, StatsService stats)
{
    // With all its evidence an incident has about 10 KB.
    private const int IncidentsMax = 100;

    public ApiRoute[] Routes =>
        [
            Get("/health", "Cluster/GetStatus", "", HealthAsync),
            Get("/status", "Cluster/GetStatus", "links", StatusAsync),
            Get(
                "/incidents",
                "Cluster/ListIncidents",
                "hosts search ongoing state kind signature job since until before count",
                IncidentsAsync
            ),
            Get("/incidents/{id}", "Cluster/GetIncident", "", IncidentAsync),
            Get("/mutes", "Cluster/ListMutes", "", MutesAsync),
            Get("/audit", "Cluster/ListActs", "search before count", AuditAsync),
            Get("/stats", "Statistics/GetStats", "hosts since until count csv", StatsAsync),
        ];

    public async Task<string> JsonAsync(Incident incident, ApiRequest request, bool? changed = null)
    {
        var names = new NodeNames(await StatusOfAsync(request));
        return JsonLine.Of(json =>
        {
            IncidentJson.Write(json, incident, names);
            if (changed is { } value)
            {
                json.WriteBoolean("changed", value);
            }
        });
    }

    private static ApiRoute Get(string path, string rpc, string parameters, Func<ApiRequest, Task<string>> answer) =>
        new("GET", path, rpc, parameters, answer);

    private Task<Status> StatusOfAsync(ApiRequest request) => cluster.GetStatus(new(), request.Call);

    private async Task<string> HealthAsync(ApiRequest request)
    {
        var status = await StatusOfAsync(request);
        return HealthJson.Of(status, HealthReport.Of(status));
    }

    private async Task<string> StatusAsync(ApiRequest request)
    {
        var withLinks = request.Flag("links");
        var status = await StatusOfAsync(request);
        return JsonLine.Of(json => StatusJson.Write(json, status, new(status), withLists: true, withLinks));
    }

    private async Task<string> IncidentsAsync(ApiRequest request)
    {
        var filter = new ListIncidentsRequest
        {
            Search = request.Text("search"),
            VictimNodeName = request.Text("hosts"),
            Kinds = { request.Choices<EventKind>("kind") },
            Signature = request.Text("signature"),
            Job = request.Text("job"),
            Before = request.Number("before") ?? 0,
            Count = (uint)(request.Number("count", IncidentsMax) ?? 20),
        };
        if (request.Choice<IncidentState>("state") is { } state)
        {
            filter.State = state;
        }

        if (request.Text("ongoing").Length > 0)
        {
            filter.Ongoing = request.Flag("ongoing");
        }

        if (request.Time("since") is { } since)
        {
            filter.SinceUnixMs = (ulong)since;
        }

        if (request.Time("until") is { } until)
        {
            filter.UntilUnixMs =
                (ulong)until >= filter.SinceUnixMs ? (ulong)until : throw Invalid("since is later than until");
        }

        var reply = await cluster.ListIncidents(filter, request.Call);
        var status = await StatusOfAsync(request);
        return IncidentJson.Of(status.NodeName, reply, new(status));
    }

    private async Task<string> IncidentAsync(ApiRequest request)
    {
        var incident = await cluster.GetIncident(new() { Id = request.Id }, request.Call);
        return await JsonAsync(incident, request);
    }

    private async Task<string> MutesAsync(ApiRequest request)
    {
        var reply = await cluster.ListMutes(new(), request.Call);
        return MuteJson.Of((await StatusOfAsync(request)).NodeName, reply);
    }

    private async Task<string> AuditAsync(ApiRequest request)
    {
        var page = new ListActsRequest
        {
            Search = request.Text("search"),
            Before = request.Number("before") ?? 0,
            Count = (uint)(request.Number("count", Archive.RecordRpcs.CountMax) ?? 0),
        };
        var reply = await cluster.ListActs(page, request.Call);
        return AuditJson.Of((await StatusOfAsync(request)).NodeName, reply);
    }

    private async Task<string> StatsAsync(ApiRequest request)
    {
        var table = request.OneOf("csv", StatsTables.Names);
        var period = new GetStatsRequest
        {
            Hosts = request.Text("hosts"),
            Top = (int)(request.Number("count", StatsTables.TopMax) ?? StatsTables.TopMax),
        };
        if (request.Time("since") is { } since)
        {
            period.SinceUnixMs = since;
        }

        if (request.Time("until") is { } until)
        {
            period.UntilUnixMs = until;
        }

        var report = await stats.GetStats(period, request.Call);
        if (table.Length == 0)
        {
            return JsonLine.Of(json => StatsTables.WriteMembers(json, report));
        }

        request.ReplyType = "text/csv; charset=utf-8";
        return StatsTables.Csv(report, table);
    }
}
