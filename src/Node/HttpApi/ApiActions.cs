using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiError;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that change something. The RPC methods validate and audit, under the caller's authenticated name.</summary>
internal sealed class ApiActions(ClusterService cluster, NodesService nodes, ApiQueries queries)
{
    public ApiRoute[] Routes =>
        [
            Post("/incidents/{id}/close", "Cluster/CloseIncident", "why", CloseAsync),
            Post("/incidents/release", "Cluster/ReleaseActions", "incidents all why", ReleaseActionsAsync),
            Post("/mutes", "Cluster/Mute", "hosts all kinds for why", MuteAsync),
            Post("/maintenance", "Cluster/Mute", "hosts for why", MaintenanceAsync),
            Post("/mutes/{id}/end", "Cluster/Unmute", "hosts why", EndMuteAsync),
            Post("/nodes/label", "Nodes/LabelNodes", "hosts set remove why", LabelAsync),
            Post("/nodes/quarantine", "Nodes/QuarantineNodes", "hosts why", request =>
                JsonAsync(nodes.QuarantineNodes(Quarantine(request), request.Call))
            ),
            Post("/nodes/release", "Nodes/ReleaseNodes", "hosts order why", request =>
                JsonAsync(nodes.ReleaseNodes(Quarantine(request), request.Call))
            ),
            Post("/conditions/clear", "Nodes/ClearConditions", "hosts type subject order why", ClearAsync),
            Post("/servers/{name}/drain", "Cluster/Drain", "off why", DrainAsync),
        ];

    private static ApiRoute Post(string path, string rpc, string parameters, Func<ApiRequest, Task<string>> answer) =>
        new("POST", path, rpc, parameters, answer);

    private static QuarantineRequest Quarantine(ApiRequest request) =>
        new()
        {
            Hosts = request.Required("hosts"),
            Order = OrderOf(request),
            Why = request.Text("why"),
        };

    // A script whose variable is 0 or unset must not end whatever is active.
    private static ulong OrderOf(ApiRequest request) =>
        request.Number("order") switch
        {
            0 => throw Invalid("order must be the number from the reply of a change"),
            var order => order ?? 0,
        };

    private static NodeLabel Label(string text) =>
        text.Split('=', 2) is [var key, var value]
            ? new() { Key = key, Value = value }
            : throw Invalid($"set takes KEY=VALUE, not {Spelling.Shown(text)}");

    private static async Task<string> JsonAsync(Task<ChangedNodes> change)
    {
        var reply = await change;
        return NodesJson.Of(reply.Hosts, reply.Count, reply.Order);
    }

    private async Task<string> CloseAsync(ApiRequest request)
    {
        var close = new CloseIncidentRequest { Id = request.Id, Why = request.Text("why") };
        var reply = await cluster.CloseIncident(close, request.Call);
        return await queries.JsonAsync(reply.Incident, request, changed: !reply.Unchanged);
    }

    private async Task<string> ReleaseActionsAsync(ApiRequest request)
    {
        var release = new ReleaseActionsRequest
        {
            Incidents = { request.Numbers("incidents") },
            All = request.Flag("all"),
            Why = request.Text("why"),
        };
        return ActionJson.Of(await cluster.ReleaseActions(release, request.Call));
    }

    private Task<string> MuteAsync(ApiRequest request)
    {
        var mute = new Mute { NodeName = request.Text("hosts"), Kinds = { request.Choices<EventKind>("kinds") } };
        return request.Flag("all") == (mute.NodeName.Length == 0)
            ? AddAsync(mute, request)
            : throw Invalid("give either hosts, or all: true for every node");
    }

    private Task<string> MaintenanceAsync(ApiRequest request) =>
        AddAsync(new() { NodeName = request.Required("hosts"), Maintenance = true }, request);

    private async Task<string> AddAsync(Mute mute, ApiRequest request)
    {
        mute.UntilUnixMs = (ulong)(ClusterTime.Now + request.Duration("for")).ToUnixTimeMilliseconds();
        mute.Why = request.Text("why");
        return MuteJson.Of((await cluster.Mute(new() { Mute = mute }, request.Call)).Mute);
    }

    private async Task<string> EndMuteAsync(ApiRequest request)
    {
        var end = new UnmuteRequest
        {
            Id = request.Id,
            Hosts = request.Text("hosts"),
            Why = request.Text("why"),
        };
        return ActionJson.MuteEnded(request.Id, await cluster.Unmute(end, request.Call));
    }

    private async Task<string> LabelAsync(ApiRequest request)
    {
        var change = new LabelNodesRequest
        {
            Hosts = request.Required("hosts"),
            Set = { request.Texts("set").Select(Label) },
            RemoveKeys = { request.Texts("remove") },
            Why = request.Text("why"),
        };
        var reply = await nodes.LabelNodes(change, request.Call);
        return NodesJson.Of(reply.Hosts, reply.Count);
    }

    private Task<string> ClearAsync(ApiRequest request)
    {
        var clear = new ClearConditionsRequest
        {
            Hosts = request.Required("hosts"),
            Type = request.Text("type"),
            Subject = request.Text("subject"),
            Order = OrderOf(request),
            Why = request.Text("why"),
        };
        return JsonAsync(nodes.ClearConditions(clear, request.Call));
    }

    private async Task<string> DrainAsync(ApiRequest request)
    {
        var drain = new DrainRequest
        {
            NodeName = request.InPath("name"),
            Off = request.Flag("off"),
            Why = request.Text("why"),
        };
        return ActionJson.Of(drain.NodeName, drain.Off, await cluster.Drain(drain, request.Call));
    }
}
