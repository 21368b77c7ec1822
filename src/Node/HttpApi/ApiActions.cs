using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiError;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that change something. The RPC methods validate and audit, under the caller's authenticated name.</summary>
internal sealed class ApiActions(ClusterService cluster, NodesService nodes) : IApiRoutes
{
    private const string AboutHosts = "A host list such as cn[001-100].";
    private const string AboutFor = "A duration such as 30m, 2h or 1d, at most 366d.";
    private const string AboutOrder =
        "Only what this order or incident has set. If a node has another one instead, the error is replaced.";

    public ApiRoute[] Routes =>
        [
            Post("/incidents/{id}/close", "Cluster/CloseIncident", given => new ReasonBody(given), CloseIncidentAsync),
            Post("/incidents/release", "Cluster/ReleaseActions", given => new HeldBody(given), ReleaseActionsAsync),
            Post("/mutes", "Cluster/Mute", given => new MuteBody(given), AddMuteAsync),
            Post("/maintenance", "Cluster/Mute", given => new MaintenanceBody(given), StartMaintenanceAsync),
            Post("/mutes/{id}/end", "Cluster/Unmute", given => new EndMuteBody(given), EndMuteAsync),
            Post("/nodes/label", "Nodes/LabelNodes", given => new LabelBody(given), LabelNodesAsync),
            Post(
                "/nodes/quarantine",
                "Nodes/QuarantineNodes",
                given => new QuarantineBody(given),
                QuarantineNodesAsync
            ),
            Post("/nodes/release", "Nodes/ReleaseNodes", given => new ReleaseBody(given), ReleaseNodesAsync),
            Post("/conditions/clear", "Nodes/ClearConditions", given => new ClearBody(given), ClearConditionsAsync),
            Post("/servers/{name}/drain", "Cluster/Drain", given => new DrainBody(given), DrainServerAsync),
        ];

    private static NodeLabel Label(string text) =>
        text.Split('=', 2) is [var key, var value]
            ? new() { Key = key, Value = value }
            : throw Invalid($"set takes KEY=VALUE, not {Spelling.Shown(text)}");

    /// <summary>Close an open incident.</summary>
    private async Task<IncidentJson> CloseIncidentAsync(ReasonBody body, ApiRequest request)
    {
        var reply = await cluster.CloseIncident(new() { Id = request.Id, Why = body.Why }, request.Call);
        return IncidentJson.Of(reply.Incident, new(await cluster.GetStatus(new(), request.Call)), !reply.Unchanged);
    }

    /// <summary>Start the actions that were held because many nodes became unresponsive.</summary>
    private async Task<ReleasedIncidentsJson> ReleaseActionsAsync(HeldBody body, ApiRequest request)
    {
        var release = new ReleaseActionsRequest
        {
            Incidents = { body.Incidents },
            All = body.All,
            Why = body.Why,
        };
        return new((await cluster.ReleaseActions(release, request.Call)).Incidents);
    }

    /// <summary>Mute notifications. Incidents are still recorded and handled.</summary>
    private Task<MuteJson> AddMuteAsync(MuteBody body, ApiRequest request) =>
        body.All == (body.Hosts.Length == 0)
            ? AddAsync(new() { NodeName = body.Hosts, Kinds = { body.Kinds } }, body.For, body.Why, request)
            : throw Invalid("give either hosts, or all: true for every node");

    /// <summary>Mute nodes during planned work.</summary>
    private Task<MuteJson> StartMaintenanceAsync(MaintenanceBody body, ApiRequest request) =>
        AddAsync(
            new()
            {
                NodeName = body.Hosts,
                Maintenance = true,
                Drain = body.Drain,
            },
            body.For,
            body.Why,
            request
        );

    private async Task<MuteJson> AddAsync(Mute mute, TimeSpan duration, string why, ApiRequest request)
    {
        mute.UntilUnixMs = (ulong)(ClusterTime.Now + duration).ToUnixTimeMilliseconds();
        mute.Why = why;
        return MuteJson.Of((await cluster.Mute(new() { Mute = mute }, request.Call)).Mute);
    }

    /// <summary>End a mute or a maintenance window early.</summary>
    private async Task<EndedMuteJson> EndMuteAsync(EndMuteBody body, ApiRequest request)
    {
        var end = new UnmuteRequest
        {
            Id = request.Id,
            Hosts = body.Hosts,
            Why = body.Why,
        };
        return EndedMuteJson.Of(request.Id, await cluster.Unmute(end, request.Call));
    }

    /// <summary>Set or remove labels.</summary>
    private async Task<ChangedNodesJson> LabelNodesAsync(LabelBody body, ApiRequest request)
    {
        var change = new LabelNodesRequest
        {
            Hosts = body.Hosts,
            Set = { body.Set.Select(Label) },
            RemoveKeys = { body.Remove },
            Why = body.Why,
        };
        var reply = await nodes.LabelNodes(change, request.Call);
        return ChangedNodesJson.Of(reply.Hosts, reply.Count);
    }

    /// <summary>Keep nodes out of service until they are released.</summary>
    private async Task<ChangedNodesJson> QuarantineNodesAsync(QuarantineBody body, ApiRequest request) =>
        ChangedNodesJson.Of(
            await nodes.QuarantineNodes(
                new()
                {
                    Hosts = body.Hosts,
                    Why = body.Why,
                    Ticket = body.Ticket,
                    Due = body.Due,
                },
                request.Call
            )
        );

    /// <summary>End the quarantine of nodes.</summary>
    private async Task<ChangedNodesJson> ReleaseNodesAsync(ReleaseBody body, ApiRequest request)
    {
        var release = new QuarantineRequest
        {
            Hosts = body.Hosts,
            Order = body.Order,
            Why = body.Why,
        };
        return ChangedNodesJson.Of(await nodes.ReleaseNodes(release, request.Call));
    }

    /// <summary>Clear conditions other than quarantine.</summary>
    private async Task<ChangedNodesJson> ClearConditionsAsync(ClearBody body, ApiRequest request)
    {
        var clear = new ClearConditionsRequest
        {
            Hosts = body.Hosts,
            Type = body.Type,
            Subject = body.Subject,
            Order = body.Order,
            Why = body.Why,
        };
        return ChangedNodesJson.Of(await nodes.ClearConditions(clear, request.Call));
    }

    /// <summary>Move a server's vote and master role to other servers before stopping it.</summary>
    private async Task<DrainJson> DrainServerAsync(DrainBody body, ApiRequest request)
    {
        var drain = new DrainRequest
        {
            NodeName = request.InPath("name"),
            Off = body.Off,
            Why = body.Why,
        };
        return DrainJson.Of(drain.NodeName, drain.Off, await cluster.Drain(drain, request.Call));
    }

    private sealed class HeldBody(ApiValues given) : ReasonBody(given)
    {
        public List<ulong> Incidents { get; } = given.Numbers("Give either this or all.");
        public bool All { get; } = given.Flag("Every held incident.");
    }

    private sealed class MuteBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Text("A host list. Give either this or all.");
        public bool All { get; } = given.Flag("Every node.");
        public List<EventKind> Kinds { get; } = given.Choices<EventKind>("Only these kinds.");
        public TimeSpan For { get; } = given.Duration(AboutFor);
    }

    private sealed class MaintenanceBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Required(AboutHosts);
        public TimeSpan For { get; } = given.Duration(AboutFor);

        public bool Drain { get; } = given.Flag("Also take the nodes out of service for the window.");
    }

    private sealed class EndMuteBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Text("End it only for the nodes of this host list.");
    }

    private sealed class LabelBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Required(AboutHosts);
        public string[] Set { get; } = given.Texts("Labels as KEY=VALUE.");
        public string[] Remove { get; } = given.Texts("Keys.");
    }

    private sealed class QuarantineBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Required(AboutHosts);

        public string Ticket { get; } = given.Text(ApiOutages.AboutTicket);

        public string Due { get; } = given.Text(ApiOutages.AboutDue);
    }

    private sealed class ReleaseBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Required(AboutHosts);
        public ulong Order { get; } = given.Number(AboutOrder);
    }

    private sealed class ClearBody(ApiValues given) : ReasonBody(given)
    {
        public string Hosts { get; } = given.Required(AboutHosts);
        public string Type { get; } = given.Text("Only this type.");
        public string Subject { get; } = given.Text("Only this subject.");
        public ulong Order { get; } = given.Number(AboutOrder);
    }

    private sealed class DrainBody(ApiValues given) : ReasonBody(given)
    {
        public bool Off { get; } = given.Flag("End the drain.");
    }
}
