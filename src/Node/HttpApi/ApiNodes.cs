using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Node.Collectors.Serial;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Services;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiError;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that read about nodes.</summary>
internal sealed class ApiNodes(
    NodeOptions options,
    NodesService nodes,
    ConfigurationsService configurations,
    SerialConsolesService consoles,
    ReadinessService readiness
)
{
    public ApiRoute[] Routes =>
        [
            new(
                "GET",
                "/nodes",
                "Nodes/ListNodes",
                "hosts search is state role label panic_reporting capture problem severity type after count",
                request => ListAsync(request, default)
            ),
            new("GET", "/conditions", "Nodes/ListNodes", "hosts label severity type after count", request =>
                ListAsync(request, ConditionSeverity.Info)
            ),
            new("GET", "/heat-map", "Nodes/GetHeatMap", "search is by", HeatMapAsync),
            new("GET", "/nodes/{name}/history", "Nodes/GetNodeHistory", "", HistoryAsync),
            new("GET", "/nodes/{name}/configuration", "Configurations/GetConfiguration", "", ConfigurationAsync),
            new("GET", "/nodes/{name}/serial", "SerialConsoles/ReadConsole", "cursor", SerialAsync),
            new("GET", "/readiness", "Readiness/CheckCluster", "node", ReadinessAsync),
        ];

    private static NodeLabel LabelFilter(string text) =>
        text.Split('=', 2) is var parts && DnsLabel.IsValid(parts[0]) && parts.Skip(1).All(SiteLabel.IsValid)
            ? new() { Key = parts[0], Value = parts.ElementAtOrDefault(1) ?? "" }
            : throw Invalid($"label takes KEY or KEY=VALUE, not {Spelling.Shown(text)}");

    private async Task<string> ListAsync(ApiRequest request, ConditionSeverity leastSeverity)
    {
        var filter = new ListNodesRequest
        {
            Hosts = request.Text("hosts"),
            Search = request.Text("search"),
            Facts = { request.Texts("is") },
            States = { request.Choices<Wire.V1.NodeState>("state") },
            Role = request.Choice<NodeRole>("role") ?? default,
            Labels = { request.Texts("label").Select(LabelFilter) },
            PanicReporting = { request.Choices<PanicReportingState>("panic_reporting") },
            Capture = { request.Choices<CaptureMethod>("capture") },
            Problem = request.OneOf("problem", [.. AgentFaultViewBuilder.All.Select(static known => known.Code)]),
            Severity = request.Choice<ConditionSeverity>("severity") ?? leastSeverity,
            ConditionType = request.Text("type"),
            After = request.Text("after"),
            Strict = true,
            Count = (uint)(request.Number("count", NodeQuery.CountMax) ?? 100),
        };
        return NodesJson.Of(options.Node.Name, await nodes.ListNodes(filter, request.Call));
    }

    private async Task<string> HeatMapAsync(ApiRequest request)
    {
        var filter = new GetHeatMapRequest
        {
            Search = request.Text("search"),
            Facts = { request.Texts("is") },
            By = request.Text("by"),
        };
        return NodesJson.Of(await nodes.GetHeatMap(filter, request.Call));
    }

    private async Task<string> HistoryAsync(ApiRequest request) =>
        NodeHistoryJson.Of(await nodes.GetNodeHistory(new() { Name = request.InPath("name") }, request.Call));

    private async Task<string> ConfigurationAsync(ApiRequest request)
    {
        var asked = new GetConfigurationRequest { Node = request.InPath("name") };
        var configuration = await configurations.GetConfiguration(asked, request.Call);
        return JsonLine.Of(json => ConfigurationJson.Write(json, configuration));
    }

    private async Task<string> SerialAsync(ApiRequest request)
    {
        var asked = new ReadConsoleRequest
        {
            NodeName = request.InPath("name"),
            Cursor = (long)(request.Number("cursor") ?? 0),
        };
        var reply = await consoles.ReadConsole(asked, request.Call);
        return JsonLine.Of(json =>
        {
            json.WriteString("text", reply.Text);
            json.WriteNumber("cursor", reply.Cursor);
            json.WriteBoolean("gap", reply.Gap);
            json.Word("location", reply.Location);
            json.Word("problem", reply.Problem);
        });
    }

    private async Task<string> ReadinessAsync(ApiRequest request)
    {
        var stop = request.Call.CancellationToken;
        var reports = await readiness.ReportAsync(request.Text("node"), stop);
        return JsonLine.Of(json => NodeReport.WriteMembers(json, reports));
    }
}
