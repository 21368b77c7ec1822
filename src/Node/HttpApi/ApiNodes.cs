using ClusterRas.Fabric;
using ClusterRas.Node.Collectors.Serial;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Services;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiError;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that read about nodes.</summary>
internal sealed class ApiNodes(
    NodeOptions options,
    NodesService nodes,
    ConfigurationsService configurations,
    SerialConsolesService consoles,
    ReadinessService readiness
) : IApiRoutes
{
    private const string AboutSearch =
        "Words that must all match: a part of a name, label value, kernel release or condition; KEY=VALUE; a host list; a state or a fact.";
    private const string AboutFacts = "Only nodes to which all of these facts apply.";

    public ApiRoute[] Routes =>
        [
            Get("/nodes", "Nodes/ListNodes", given => new NodesQuery(given), ListNodesAsync),
            Get("/conditions", "Nodes/ListNodes", given => new ConditionsQuery(given), ListConditionsAsync),
            Get("/heat-map", "Nodes/GetHeatMap", given => new HeatMapQuery(given), GetHeatMapAsync),
            Get("/refused-joins", "Nodes/ListRefusedJoins", given => new JoinsQuery(given), ListRefusedJoinsAsync),
            Get("/nodes/{name}/history", "Nodes/GetNodeHistory", GetNodeHistoryAsync),
            Get("/nodes/{name}/configuration", "Configurations/GetConfiguration", GetNodeConfigurationAsync),
            Get(
                "/nodes/{name}/serial",
                "SerialConsoles/ReadConsole",
                given => new SerialQuery(given),
                ReadSerialConsoleAsync
            ),
            Get("/nodes/{name}/power", "SerialConsoles/ReadPower", ReadPowerAsync),
            Get("/readiness", "Readiness/CheckCluster", given => new ReadinessQuery(given), CheckReadinessAsync),
        ];

    internal static NodeLabel LabelFilter(string text) =>
        text.Split('=', 2) is var parts && DnsLabel.IsValid(parts[0]) && parts.Skip(1).All(SiteLabel.IsValid)
            ? new() { Key = parts[0], Value = parts.ElementAtOrDefault(1) ?? "" }
            : throw Invalid($"label takes KEY or KEY=VALUE, not {Spelling.Shown(text)}");

    private static ListNodesRequest FilterOf(ConditionsQuery query, ConditionSeverity leastSeverity) =>
        new()
        {
            Hosts = query.Hosts,
            Labels = { query.Label.Select(LabelFilter) },
            Severity = query.Severity ?? leastSeverity,
            ConditionType = query.Type,
            After = query.After,
            Strict = true,
            Count = query.Count,
        };

    /// <summary>List servers and agents by name.</summary>
    private async Task<NodeListJson> ListNodesAsync(NodesQuery query, ApiRequest request)
    {
        var filter = FilterOf(query, default);
        (filter.Search, filter.Role, filter.Problem) = (query.Search, query.Role ?? default, query.Problem);
        filter.Facts.Add(query.Is);
        filter.States.Add(query.State);
        filter.PanicReporting.Add(query.PanicReporting);
        filter.Capture.Add(query.Capture);
        return NodeListJson.Of(options.Node.Name, await nodes.ListNodes(filter, request.Call));
    }

    /// <summary>List the nodes that have an active condition.</summary>
    private async Task<NodeListJson> ListConditionsAsync(ConditionsQuery query, ApiRequest request) =>
        NodeListJson.Of(
            options.Node.Name,
            await nodes.ListNodes(FilterOf(query, ConditionSeverity.Info), request.Call)
        );

    /// <summary>Group the matching nodes by a label, with one digit for each node.</summary>
    private async Task<HeatMapJson> GetHeatMapAsync(HeatMapQuery query, ApiRequest request)
    {
        var filter = new GetHeatMapRequest
        {
            Search = query.Search,
            Facts = { query.Is },
            By = query.By,
        };
        return HeatMapJson.Of(await nodes.GetHeatMap(filter, request.Call));
    }

    /// <summary>List the machines that ask to join and are refused.</summary>
    private async Task<RefusedJoinListJson> ListRefusedJoinsAsync(JoinsQuery query, ApiRequest request)
    {
        // The master keeps a limited number of them, so one reply can hold all.
        var joins = new List<RefusedJoin>();
        ListRefusedJoinsReply page;
        do
        {
            var after = joins.LastOrDefault()?.Name ?? "";
            page = await nodes.ListRefusedJoins(new() { Hosts = query.Hosts, After = after }, request.Call);
            joins.AddRange(page.Joins);
        } while (page is { More: true, Joins.Count: > 0 });

        return new(joins.Select(RefusedJoinJson.Of));
    }

    /// <summary>Show one node with its boots and incidents. It may have been removed.</summary>
    private async Task<NodeHistoryJson> GetNodeHistoryAsync(ApiRequest request) =>
        NodeHistoryJson.Of(await nodes.GetNodeHistory(new() { Name = request.InPath("name") }, request.Call));

    /// <summary>Show a node's health checks and the digests of what it has loaded.</summary>
    private async Task<NodeConfigurationJson> GetNodeConfigurationAsync(ApiRequest request)
    {
        var asked = new GetConfigurationRequest { Node = request.InPath("name") };
        return new(ConfigurationJson.Of(await configurations.GetConfiguration(asked, request.Call)));
    }

    /// <summary>Read the newest output of a node's serial console, at most 32 KiB.</summary>
    private async Task<SerialOutputJson> ReadSerialConsoleAsync(SerialQuery query, ApiRequest request)
    {
        var asked = new ReadConsoleRequest { NodeName = request.InPath("name"), Cursor = (long)query.Cursor };
        return SerialOutputJson.Of(await consoles.ReadConsole(asked, request.Call));
    }

    /// <summary>Ask a node's BMC whether it is powered on.</summary>
    private async Task<PowerJson> ReadPowerAsync(ApiRequest request)
    {
        var name = request.InPath("name");
        return PowerJson.Of(name, await consoles.ReadPower(new() { NodeName = name }, request.Call));
    }

    /// <summary>Run the doctor's checks. A node that does not answer takes 15 seconds.</summary>
    private async Task<ReadinessJson> CheckReadinessAsync(ReadinessQuery query, ApiRequest request) =>
        ReadinessJson.Of(await readiness.ReportAsync(query.Node, request.Call.CancellationToken));

    private class ConditionsQuery(ApiValues given)
    {
        public string Hosts { get; } = given.Text(About.HostFilter);
        public string[] Label { get; } = given.Texts("Only nodes with all of these labels, each KEY or KEY=VALUE.");
        public ConditionSeverity? Severity { get; } =
            given.Choice<ConditionSeverity>("Only nodes with a condition that is at least this severe.");
        public string Type { get; } = given.Text("Only nodes with a condition of this type.");
        public string After { get; } = given.Text("The last name of the previous page.");
        public uint Count { get; } = given.Count(100, NodeQuery.CountMax, "The most nodes in a page.");
    }

    private sealed class NodesQuery(ApiValues given) : ConditionsQuery(given)
    {
        private static readonly string[] Codes = [.. AgentFaultViewBuilder.All.Select(static known => known.Code)];

        public string Search { get; } = given.Text(AboutSearch);
        public string[] Is { get; } = given.Facts(AboutFacts);
        public List<Wire.V1.NodeState> State { get; } =
            given.Choices<Wire.V1.NodeState>("Only nodes in any of these states.");
        public NodeRole? Role { get; } = given.Choice<NodeRole>("Only servers or only agents.");
        public List<PanicReportingState> PanicReporting { get; } =
            given.Choices<PanicReportingState>("Only nodes in any of these panic reporting states.");
        public List<CaptureMethod> Capture { get; } =
            given.Choices<CaptureMethod>("Only nodes with any of these capture methods.");
        public string Problem { get; } = given.OneOf(Codes, "Only agents that report this health code.");
    }

    private sealed class HeatMapQuery(ApiValues given)
    {
        public string Search { get; } = given.Text(AboutSearch);
        public string[] Is { get; } = given.Facts(AboutFacts);
        public string By { get; } =
            given.Text("The key of the label. If no node has it: the rack, or else the most common label.");
    }

    private sealed class JoinsQuery(ApiValues given)
    {
        public string Hosts { get; } = given.Text(About.HostFilter);
    }

    private sealed class SerialQuery(ApiValues given)
    {
        public ulong Cursor { get; } = given.Number("From the previous reply, to read on from there.");
    }

    private sealed class ReadinessQuery(ApiValues given)
    {
        public string Node { get; } = given.Text("Only this server or agent.");
    }
}
