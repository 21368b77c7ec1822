using ClusterRas.Node.Triage;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes for notes, owners and known issues.</summary>
internal sealed class ApiTriage(TriageService triage, ApiQueries queries)
{
    public ApiRoute[] Routes =>
        [
            new("POST", "/incidents/{id}/notes", "Triage/AddNote", "text", NoteAsync),
            new("POST", "/incidents/{id}/take", "Triage/TakeIncident", "off force why", TakeAsync),
            new("GET", "/issues", "Triage/ListKnownIssues", "", ListAsync),
            new("POST", "/issues/{signature}", "Triage/MarkKnown", "note link pages order why", request =>
                JsonAsync(triage.MarkKnown(Change(request), request.Call))
            ),
            new("POST", "/issues/{signature}/fixed", "Triage/MarkFixed", "note link order why", request =>
                JsonAsync(triage.MarkFixed(Change(request), request.Call))
            ),
            new("POST", "/issues/{signature}/remove", "Triage/ForgetIssue", "why", request =>
                JsonAsync(triage.ForgetIssue(Change(request), request.Call))
            ),
        ];

    private static ChangeIssueRequest Change(ApiRequest request) =>
        new()
        {
            Details = new()
            {
                Signature = request.InPath("signature"),
                Note = request.Text("note"),
                Link = request.Text("link"),
                Paging = request.Choice<IssuePaging>("pages") ?? default,
            },
            Order = request.Number("order") ?? 0,
            Why = request.Text("why"),
        };

    private static async Task<string> JsonAsync(Task<ChangeIssueReply> change) => TriageJson.Of(await change);

    private async Task<string> ListAsync(ApiRequest request) =>
        TriageJson.Of(await triage.ListKnownIssues(new(), request.Call));

    private Task<string> NoteAsync(ApiRequest request) =>
        JsonAsync(triage.AddNote(new() { Id = request.Id, Text = request.Required("text") }, request.Call), request);

    private Task<string> TakeAsync(ApiRequest request)
    {
        var take = new TakeIncidentRequest
        {
            Id = request.Id,
            Off = request.Flag("off"),
            Force = request.Flag("force"),
            Why = request.Text("why"),
        };
        return JsonAsync(triage.TakeIncident(take, request.Call), request);
    }

    private async Task<string> JsonAsync(Task<IncidentChangeReply> change, ApiRequest request)
    {
        var reply = await change;
        return await queries.JsonAsync(reply.Incident, request, reply.Changed);
    }
}
