using ClusterRas.Codec;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Commands;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Triage;

/// <summary>Notes, owners and known issues. Each change is an order, which the master decides.</summary>
internal sealed class TriageService(StatusFeed feed, CommandExecutor commands, ArchiveAccess archive, RecordRpcs record)
    : V1.Triage.TriageBase
{
    public override Task<V1.IncidentChangeReply> AddNote(V1.AddNoteRequest request, ServerCallContext context) =>
        string.IsNullOrWhiteSpace(request.Text)
            ? throw Invalid("the note is empty")
            : AnnotateAsync(
                commands.Begin(context, request, request.By, request.Text.Trim()),
                request.Id,
                NoteKind.Note,
                _ => false
            );

    public override Task<V1.IncidentChangeReply> TakeIncident(
        V1.TakeIncidentRequest request,
        ServerCallContext context
    ) =>
        AnnotateAsync(
            commands.Begin(context, request, request.By, request.Why.Trim()),
            request.Id,
            request.Off ? NoteKind.Untake : NoteKind.Take,
            owner => request.From.Length > 0 ? owner == request.From : request.Force
        );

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
        ChangeAsync(IssueChange.MarkKnown, request, context);

    public override Task<V1.ChangeIssueReply> MarkFixed(V1.ChangeIssueRequest request, ServerCallContext context) =>
        ChangeAsync(IssueChange.MarkFixed, request, context);

    public override Task<V1.ChangeIssueReply> ForgetIssue(V1.ChangeIssueRequest request, ServerCallContext context) =>
        ChangeAsync(IssueChange.Forget, request, context);

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));

    /// <param name="overrides">Whether the caller means to override this owner.</param>
    private async Task<V1.IncidentChangeReply> AnnotateAsync(
        CommandCall call,
        ulong id,
        NoteKind kind,
        Func<string, bool> overrides
    )
    {
        var (index, stop) = ((long)Math.Min(id, long.MaxValue), call.Stop);
        var (after, changes) = await commands.RunAsync(call, PrepareAsync);
        if (!after.State.Incidents.ContainsKey(new(new(index))))
        {
            await archive.SyncAsync(after, 0, stop);
        }

        var shown = await record.GetIncidentAsync(id, stop);
        return new() { Incident = shown, Changed = changes.Count > 0 };

        async Task<CommandPlan> PrepareAsync(NodeStatus status)
        {
            var incident = await FindAsync(status, index, stop);

            // The archive may be ahead of the status, and the master adds what follows that.
            var notes = incident.Notes.Where(note => note.Index.Value <= status.CommitIndex.Value).ToList();
            var owner = IncidentNote.OwnerAfter(notes);
            var order = new Order.Annotate(kind, incident.Id, call.Audit)
            {
                NoteCount = notes.Count,
                Owner = owner,
                IsForced = overrides(owner),
            };
            return call.Request(order, status);
        }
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
        IssueChange change,
        V1.ChangeIssueRequest request,
        ServerCallContext context
    )
    {
        var given = IssueMessages.Read(request.Details ?? new());
        var details = given with { Signature = given.Signature.ToLowerInvariant(), Note = given.Note.Trim() };
        if (details.Problem() is { } problem)
        {
            throw Invalid(problem);
        }

        var call = commands.Begin(context, request, request.By, request.Why.Trim());
        var order = new Order.ChangeIssue(change, details, call.Audit) { Only = NodeOrders.IndexOf(request.Order) };
        KnownIssue? before = null;
        var outcome = await commands.OrderAsync(call, status =>
        {
            before = status.State.KnownIssues.BySignature.GetValueOrDefault(details.Signature);
            return order;
        });
        var issue = outcome.Change
            is { Payload: EntryPayload.Ordered { Order: Order.ChangeIssue { Issue: { } now } made } } entry
            ? (change == IssueChange.Forget ? before : null) ?? KnownIssue.Of(entry.Index, made, now)
            : outcome.After.State.KnownIssues.BySignature.GetValueOrDefault(details.Signature)
                ?? KnownIssue.Of(default, order, details);
        var (listed, _) = await ListAsync(outcome.After, [issue], call.Stop);
        return new() { Issue = listed[0], Changed = outcome.Change is not null };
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
                Issue = TriageView.Of(issue, crashes is not null && issue.HasRegressed(crashes.Newest[0])),
                CrashCount = (uint)(crashes?.Count ?? 0),
                LastIncident = (ulong)(crashes?.Newest[0].Index.Value ?? 0),
            };
        }
    }
}
