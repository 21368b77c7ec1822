using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Triage;

/// <summary>Notes, owners and known issues. Each change is an order, which the master decides.</summary>
internal sealed class TriageService(StatusFeed feed, NodeOrders orders, ArchiveAccess archive, RecordRpcs record)
    : V1.Triage.TriageBase
{
    public override Task<V1.IncidentChangeReply> AddNote(V1.AddNoteRequest request, ServerCallContext context) =>
        string.IsNullOrWhiteSpace(request.Text)
            ? throw Invalid("the note is empty")
            : ChangeAsync(request.Id, New(OrderKind.Note, request.By, request.Text), context.CancellationToken);

    public override Task<V1.IncidentChangeReply> TakeIncident(V1.TakeIncidentRequest request, ServerCallContext context)
    {
        var order = New(request.Off ? OrderKind.Untake : OrderKind.Take, request.By, request.Why);
        return ChangeAsync(request.Id, order with { IsForced = request.Force }, context.CancellationToken);
    }

    public override async Task<V1.ListKnownIssuesReply> ListKnownIssues(
        V1.ListKnownIssuesRequest request,
        ServerCallContext context
    )
    {
        var status = await feed.ReadAsync().WaitAsync(context.CancellationToken);
        var issues = status.State.KnownIssues.BySignature.Values.OrderByDescending(static one => one.Index.Value);
        var (listed, warning) = await ListAsync(status, issues, context.CancellationToken);
        string?[] warnings =
        [
            warning,
            status.CopyAge is null ? "This server is not in sync with a master, so the list may be out of date." : null,
        ];
        return new() { Issues = { listed }, Warnings = { warnings.OfType<string>() } };
    }

    public override Task<V1.ChangeIssueReply> MarkKnown(V1.ChangeIssueRequest request, ServerCallContext context) =>
        ChangeAsync(OrderKind.MarkKnown, request, context.CancellationToken);

    public override Task<V1.ChangeIssueReply> MarkFixed(V1.ChangeIssueRequest request, ServerCallContext context) =>
        ChangeAsync(OrderKind.MarkFixed, request, context.CancellationToken);

    public override Task<V1.ChangeIssueReply> ForgetIssue(V1.ChangeIssueRequest request, ServerCallContext context) =>
        ChangeAsync(OrderKind.ForgetIssue, request, context.CancellationToken);

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));

    private static Order New(OrderKind kind, string by, string text) =>
        text.Length <= FreeText.LengthMax
            ? NodeOrders.New(kind, ClusterService.Signed(by, text.Trim()))
            : throw Invalid(
                $"the text has {text.Length} characters, and the limit is {FreeText.LengthMax}; shorten it, or link to a ticket"
            );

    private async Task<V1.IncidentChangeReply> ChangeAsync(ulong id, Order order, CancellationToken stop)
    {
        var status = await orders.ReadyAsync(stop);
        var incident = await FindAsync(status, (long)Math.Min(id, long.MaxValue), stop);

        // The archive may be ahead of the status, and the master adds what follows that.
        var notes = incident.Notes.Where(note => note.Index.Value <= status.CommitIndex.Value).ToList();
        order = order with { Incident = incident.Id, NoteCount = notes.Count, Owner = IncidentNote.OwnerAfter(notes) };
        var (decision, _) = await orders.DecideAsync(status, order, stop);

        var after = await feed.ReadAsync().WaitAsync(stop);
        if (!after.State.Incidents.ContainsKey(incident.Id))
        {
            await archive.SyncAsync(after, 0, stop);
        }

        var shown = await record.GetIncidentAsync(id, stop);
        return new() { Incident = shown, Changed = decision.IsChange };
    }

    /// <summary>With all its notes up to the status's commit index.</summary>
    private async Task<Incident> FindAsync(NodeStatus status, long id, CancellationToken stop)
    {
        if (status.State.Incidents.TryGetValue(new(new(id)), out var current))
        {
            return current;
        }

        var (archived, warning) = await archive.ReadAsync(
            status,
            reader => new ClusterRecord(status, reader).Find(id),
            stop
        );
        return warning is not null
            ? throw new RpcException(new(StatusCode.FailedPrecondition, $"nothing was changed. {warning}"))
            : archived ?? throw new RpcException(new(StatusCode.NotFound, $"no incident {id}; nothing was changed"));
    }

    private async Task<V1.ChangeIssueReply> ChangeAsync(
        OrderKind kind,
        V1.ChangeIssueRequest request,
        CancellationToken stop
    )
    {
        var given = IssueMessages.Read(request.Details ?? new());
        var details = given with { Signature = given.Signature.ToLowerInvariant(), Note = given.Note.Trim() };
        if (details.Problem() is { } problem)
        {
            throw Invalid(problem);
        }

        var order = New(kind, request.By, request.Why) with
        {
            Issue = details,
            Only = NodeOrders.IndexOf(request.Order),
        };
        var before = await orders.ReadyAsync(stop);
        var (decision, index) = await orders.DecideAsync(before, order, stop);
        var after = await feed.ReadAsync().WaitAsync(stop);
        var issue = (kind == OrderKind.ForgetIssue ? before : after).State.KnownIssues.BySignature.GetValueOrDefault(
            details.Signature
        )
            // Another operator has changed it in the same moment.
            ?? new(new((long)index), decision.Order.Issue ?? details, kind == OrderKind.MarkFixed, order.Audit);
        var (listed, _) = await ListAsync(after, [issue], stop);
        return new() { Issue = listed[0], Changed = decision.IsChange };
    }

    private Task<(List<V1.ListedIssue> Issues, string? Warning)> ListAsync(
        NodeStatus status,
        IEnumerable<KnownIssue> issues,
        CancellationToken stop
    )
    {
        return archive.TryReadAsync(status, 0, reader => issues.Select(issue => Listed(reader, issue)).ToList(), stop);

        static V1.ListedIssue Listed(ArchiveReader? reader, KnownIssue issue)
        {
            var crashes = reader?.Group(issue.Details.Signature, 0, 1);
            return new()
            {
                Issue = TriageView.Of(issue, crashes is not null && issue.IsRegression(crashes.Newest[0])),
                CrashCount = (uint)(crashes?.Count ?? 0),
                LastIncident = (ulong)(crashes?.Newest[0].Index.Value ?? 0),
            };
        }
    }
}
