using ClusterRas.Node.Services;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes for the nodes that are out of service.</summary>
internal sealed class ApiOutages(NodeOptions options, NodesService nodes) : IApiRoutes
{
    public const string AboutTicket = "The outage's ticket, of at most 200 characters, or none to remove it.";
    public const string AboutDue =
        "When the outage should be over: a duration such as 14d, a date or a time; or none to remove it.";

    private const string AboutHosts = "A host list such as cn[001-100]. Give either this or label.";
    private const string AboutLabels = "The nodes with all of these labels, each KEY or KEY=VALUE.";

    public ApiRoute[] Routes =>
        [
            Get("/outages", "Nodes/ListOutages", given => new OutagesQuery(given), ListOutagesAsync),
            Post("/nodes/take", "Nodes/TakeOutages", given => new TakeBody(given), TakeOutagesAsync),
            Post("/nodes/note", "Nodes/NoteOutages", given => new NoteBody(given), NoteOutagesAsync),
        ];

    /// <summary>List the nodes that are out of service, longest first.</summary>
    private async Task<OutageListJson> ListOutagesAsync(OutagesQuery query, ApiRequest request)
    {
        var filter = new ListOutagesRequest
        {
            Hosts = query.Hosts,
            Labels = { query.Label.Select(ApiNodes.LabelFilter) },
            After = query.After,
            Count = query.Count,
        };
        return OutageListJson.Of(options.Node.Name, await nodes.ListOutages(filter, request.Call));
    }

    /// <summary>Become the owner of the nodes' outages, or give them up.</summary>
    private async Task<ChangedNodesJson> TakeOutagesAsync(TakeBody body, ApiRequest request)
    {
        var take = new TakeOutagesRequest
        {
            Hosts = body.Hosts,
            Labels = { body.Label.Select(ApiNodes.LabelFilter) },
            Off = body.Off,
            Force = body.Force,
            Why = body.Why,
        };
        return ChangedNodesJson.Of(await nodes.TakeOutages(take, request.Call));
    }

    /// <summary>Add a note to the nodes' outages, or change their ticket or due date.</summary>
    private async Task<ChangedNodesJson> NoteOutagesAsync(NoteBody body, ApiRequest request)
    {
        var note = new NoteOutagesRequest
        {
            Hosts = body.Hosts,
            Labels = { body.Label.Select(ApiNodes.LabelFilter) },
            Text = body.Text,
            Ticket = body.Ticket,
            Due = body.Due,
        };
        return ChangedNodesJson.Of(await nodes.NoteOutages(note, request.Call));
    }

    private sealed class OutagesQuery(ApiValues given)
    {
        public string Hosts { get; } = given.Text(About.HostFilter);

        public string[] Label { get; } = given.Texts(AboutLabels);

        public ulong After { get; } = given.Number("The last id of the previous page.");

        public uint Count { get; } = given.Count(100, OutageMessages.CountMax, "The most outages in a page.");
    }

    private sealed class TakeBody(ApiValues given)
    {
        public string Hosts { get; } = given.Text(AboutHosts);

        public string[] Label { get; } = given.Texts(AboutLabels);

        public bool Off { get; } = given.Flag("Leave them without an owner.");

        public bool Force { get; } = given.Flag("Also if another operator has taken one.");

        public string Why { get; } = given.Text("Shown among the notes.");
    }

    private sealed class NoteBody(ApiValues given)
    {
        public string Hosts { get; } = given.Text(AboutHosts);

        public string[] Label { get; } = given.Texts(AboutLabels);

        public string Text { get; } = given.Text("At most 512 characters.");

        public string Ticket { get; } = given.Text(AboutTicket);

        public string Due { get; } = given.Text(AboutDue);
    }
}
