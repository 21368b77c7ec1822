using ClusterRas.Node.Archive;
using ClusterRas.Node.Services;
using ClusterRas.Node.Stats;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiError;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that read what has happened: incidents, the audit log and statistics.</summary>
internal sealed class ApiRecords(NodeOptions options, ClusterService cluster, StatsService stats) : IApiRoutes
{
    // With all its evidence an incident has about 10 KB.
    private const int IncidentsMax = 100;

    private const string AboutBefore = "The next_before of the previous page.";
    private const string AboutSince = "Only incidents opened at or after this.";

    public ApiRoute[] Routes =>
        [
            Get("/incidents", "Cluster/ListIncidents", given => new IncidentsQuery(given), ListIncidentsAsync),
            Get("/incidents/{id}", "Cluster/GetIncident", GetIncidentAsync),
            Get("/crashes", "Cluster/ListCrashes", given => new CrashesQuery(given), ListCrashesAsync),
            Get("/audit", "Cluster/ListActs", given => new AuditQuery(given), ListAuditAsync),
            Get("/stats", "Statistics/GetStats", given => new StatsQuery(given), GetStatsAsync, Write) with
            {
                TextType = "text/csv",
            },
        ];

    private static string AboutSearch(string texts) =>
        $"Words that must all match, ignoring case: parts of node names, label values or the {texts}; KEY=VALUE of a label; or a host list."
        + " A request searches for half a second, so a page with more can be short or empty.";

    private static string Write(StatsQuery query, StatsJson report) =>
        query.Csv.Length > 0 ? StatsTables.Csv(report, query.Csv) : report.ToJson();

    /// <summary>List incidents, newest first.</summary>
    private async Task<IncidentListJson> ListIncidentsAsync(IncidentsQuery query, ApiRequest request)
    {
        var filter = new ListIncidentsRequest
        {
            Search = query.Search,
            VictimNodeName = query.Hosts,
            Kinds = { query.Kind },
            Signature = query.Signature,
            Job = query.Job,
            Before = query.Before,
            Count = query.Count,
        };
        if (query.State is { } state)
        {
            filter.State = state;
        }

        if (query.Ongoing is { } isOngoing)
        {
            filter.Ongoing = isOngoing;
        }

        if (query.Since is { } since)
        {
            filter.SinceUnixMs = (ulong)since;
        }

        if (query.Until is { } until)
        {
            filter.UntilUnixMs = query.Since > until ? throw Invalid("since is later than until") : (ulong)until;
        }

        var reply = await cluster.ListIncidents(filter, request.Call);
        return IncidentListJson.Of(options.Node.Name, reply, new(await cluster.GetStatus(new(), request.Call)));
    }

    /// <summary>Show one incident.</summary>
    private async Task<IncidentJson> GetIncidentAsync(ApiRequest request)
    {
        var incident = await cluster.GetIncident(new() { Id = request.Id }, request.Call);
        return IncidentJson.Of(incident, new(await cluster.GetStatus(new(), request.Call)));
    }

    /// <summary>Group incidents by crash signature, most frequent first.</summary>
    private async Task<CrashListJson> ListCrashesAsync(CrashesQuery query, ApiRequest request)
    {
        // The RPC pages by signature, so the ranking needs all its pages.
        var filter = new ListCrashesRequest { SinceUnixMs = (ulong)(query.Since ?? 0) };
        var (crashes, page) = (new List<Crash>(), new ListCrashesReply { More = true });
        while (page.More)
        {
            filter.AfterSignature = crashes.LastOrDefault()?.Signature ?? "";
            page = await cluster.ListCrashes(filter, request.Call);
            crashes.AddRange(page.Crashes);
        }

        return CrashListJson.Of(crashes, page.Warnings);
    }

    /// <summary>List the actions, newest first.</summary>
    private async Task<AuditJson> ListAuditAsync(AuditQuery query, ApiRequest request)
    {
        var page = new ListActsRequest
        {
            Search = query.Search,
            SinceUnixMs = (ulong)(query.Since ?? 0),
            Before = query.Before,
            Count = query.Count,
        };
        return AuditJson.Of(options.Node.Name, await cluster.ListActs(page, request.Call));
    }

    /// <summary>Show the time in service, outages and failure rates.</summary>
    private async Task<StatsJson> GetStatsAsync(StatsQuery query, ApiRequest request)
    {
        var period = new GetStatsRequest
        {
            Hosts = query.Hosts,
            Top = (int)query.Count,
            By = query.By,
        };
        if (query.Since is { } since)
        {
            period.SinceUnixMs = since;
        }

        if (query.Until is { } until)
        {
            period.UntilUnixMs = until;
        }

        request.ReplyType = query.Csv.Length > 0 ? "text/csv; charset=utf-8" : JsonType;
        return StatsJson.Of(await stats.GetStats(period, request.Call));
    }

    private sealed class IncidentsQuery(ApiValues given)
    {
        public string Hosts { get; } = given.Text(About.HostFilter);
        public string Search { get; } = given.Text(AboutSearch("title, cause, signature, notes or owner"));
        public bool? Ongoing { get; } =
            given.Either("True: only incidents that are open, or record an active condition. False: only the others.");
        public IncidentState? State { get; } = given.Choice<IncidentState>("Only open or only closed incidents.");
        public List<EventKind> Kind { get; } = given.Choices<EventKind>("Only incidents of any of these kinds.");
        public string Signature { get; } = given.Text(About.Signature);
        public string Job { get; } =
            given.Text("Only incidents in which this job, pod or unit was running, lost or on the node.");
        public long? Since { get; } = given.Time(AboutSince);
        public long? Until { get; } = given.Time("Only incidents opened at or before this.");
        public ulong Before { get; } = given.Number(AboutBefore);
        public uint Count { get; } = given.Count(20, IncidentsMax, "The most incidents in a page.");
    }

    private sealed class CrashesQuery(ApiValues given)
    {
        public long? Since { get; } = given.Time(AboutSince);
    }

    private sealed class AuditQuery(ApiValues given)
    {
        public string Search { get; } = given.Text(AboutSearch("text, operator or reason"));
        public long? Since { get; } = given.Time("Only actions at or after this.");
        public ulong Before { get; } = given.Number(AboutBefore);
        public uint Count { get; } = given.Count(100, RecordRpcs.CountMax, "The most entries in a page.");
    }

    private sealed class StatsQuery(ApiValues given)
    {
        public string Hosts { get; } = given.Text(About.HostFilter);
        public long? Since { get; } = given.Time("The start of the period, by default 30 days before its end.");
        public long? Until { get; } = given.Time("The end of the period, by default now.");
        public uint Count { get; } =
            given.Count(StatsTables.TopMax, StatsTables.TopMax, "The most rows of each ranking.");
        public string Csv { get; } = given.OneOf(StatsTables.Names, "Return this table as CSV.");

        public string By { get; } =
            given.Text("Group the outages by cause, node or the key of a label. Default: cause.");
    }
}
