using ClusterRas.Node.Services;
using ClusterRas.Node.Triage;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes for notes, owners and known issues.</summary>
internal sealed class ApiTriage(TriageService triage, ClusterService cluster) : IApiRoutes
{
    private const string AboutLink = "An http or https URL, or none to remove it. Default: the current link.";
    private const string AboutOrder =
        "The order of the issue as you have read it, or 1 if there was none. If it has changed since, the error is replaced.";

    public ApiRoute[] Routes =>
        [
            Post("/incidents/{id}/notes", "Triage/AddNote", given => new NoteBody(given), AddNoteAsync),
            Post("/incidents/{id}/take", "Triage/TakeIncident", given => new TakeBody(given), TakeIncidentAsync),
            Get("/issues", "Triage/ListKnownIssues", ListKnownIssuesAsync),
            Post("/issues/{signature}", "Triage/MarkKnown", given => new KnownBody(given), MarkKnownAsync),
            Post("/issues/{signature}/fixed", "Triage/MarkFixed", given => new FixedBody(given), MarkFixedAsync),
            Post("/issues/{signature}/remove", "Triage/ForgetIssue", given => new ReasonBody(given), ForgetIssueAsync),
        ];

    private static ChangeIssueRequest Change(
        ApiRequest request,
        string why,
        ulong order = 0,
        string note = "",
        string link = ""
    ) =>
        new()
        {
            Details = new()
            {
                Signature = request.InPath("signature"),
                Note = note,
                Link = link,
            },
            Order = order,
            Why = why,
        };

    /// <summary>Add a note to an incident.</summary>
    private async Task<IncidentJson> AddNoteAsync(NoteBody body, ApiRequest request) =>
        await JsonAsync(await triage.AddNote(new() { Id = request.Id, Text = body.Text }, request.Call), request);

    /// <summary>Become the owner of an incident, or give it up.</summary>
    private async Task<IncidentJson> TakeIncidentAsync(TakeBody body, ApiRequest request)
    {
        var take = new TakeIncidentRequest
        {
            Id = request.Id,
            Off = body.Off,
            Force = body.Force,
            From = body.From,
            Why = body.Why,
        };
        return await JsonAsync(await triage.TakeIncident(take, request.Call), request);
    }

    /// <summary>List the known issues.</summary>
    private async Task<KnownIssueListJson> ListKnownIssuesAsync(ApiRequest request) =>
        KnownIssueListJson.Of(await triage.ListKnownIssues(new(), request.Call));

    /// <summary>Mark a crash signature as known, change its issue, or reopen it.</summary>
    private async Task<KnownIssueJson> MarkKnownAsync(KnownBody body, ApiRequest request)
    {
        var change = Change(request, body.Why, body.Order, body.Note, body.Link);
        change.Details.Paging = body.Pages ?? default;
        return KnownIssueJson.Of(await triage.MarkKnown(change, request.Call));
    }

    /// <summary>Mark a known issue as fixed. A further crash is a regression.</summary>
    private async Task<KnownIssueJson> MarkFixedAsync(FixedBody body, ApiRequest request)
    {
        var change = Change(request, body.Why, body.Order, body.Note, body.Link);
        return KnownIssueJson.Of(await triage.MarkFixed(change, request.Call));
    }

    /// <summary>Forget a known issue.</summary>
    private async Task<KnownIssueJson> ForgetIssueAsync(ReasonBody body, ApiRequest request) =>
        KnownIssueJson.Of(await triage.ForgetIssue(Change(request, body.Why), request.Call));

    private async Task<IncidentJson> JsonAsync(IncidentChangeReply reply, ApiRequest request) =>
        IncidentJson.Of(reply.Incident, new(await cluster.GetStatus(new(), request.Call)), reply.Changed);

    private sealed class NoteBody(ApiValues given)
    {
        public string Text { get; } = given.Required("At most 512 characters.");
    }

    private sealed class TakeBody(ApiValues given)
    {
        public bool Off { get; } = given.Flag("Leave it without an owner.");
        public bool Force { get; } = given.Flag("Also if another operator has taken it.");
        public string From { get; } = given.Text("Like force, but refused if yet another operator owns it.");
        public string Why { get; } = given.Text("Shown among the notes.");
    }

    private sealed class KnownBody(ApiValues given) : ReasonBody(given)
    {
        public string Note { get; } =
            given.Text("At most 512 characters. A new issue needs one; otherwise the default is the current note.");
        public string Link { get; } = given.Text(AboutLink);
        public IssuePaging? Pages { get; } = given.Choice<IssuePaging>("How its crashes page.");
        public ulong Order { get; } = given.Number(AboutOrder);
    }

    private sealed class FixedBody(ApiValues given) : ReasonBody(given)
    {
        public string Note { get; } = given.Text("Default: the current note.");
        public string Link { get; } = given.Text(AboutLink);
        public ulong Order { get; } = given.Number(AboutOrder);
    }
}
