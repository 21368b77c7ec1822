using ClusterRas.Codec;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Notes, owners and known issues in the API.</summary>
public static class TriageView
{
    public static void Write(Incident incident, KnownIssues issues, V1.Incident view)
    {
        view.Owner = incident.Owner;
        view.Notes.Add(incident.Notes.Select(Of));
        view.KnownIssue = issues.NoteOf(incident);
        view.Issue = Of(issues, incident);
    }

    /// <summary>As it applies to this incident; null: it has none.</summary>
    public static V1.KnownIssueView? Of(KnownIssues issues, Incident incident) =>
        issues.Of(incident) is { } issue ? Of(issue, issues.IsRegression(incident)) : null;

    public static V1.KnownIssueView Of(KnownIssue issue, bool isRegression) =>
        new()
        {
            Details = IssueMessages.Write(issue.Details),
            State = (isRegression, issue.IsFixed) switch
            {
                (true, _) => V1.IssueState.Regression,
                (_, true) => V1.IssueState.Fixed,
                _ => V1.IssueState.Known,
            },
            By = issue.Audit.By,
            UnixMs = (ulong)issue.Audit.UnixMs,
            Order = (ulong)issue.Index.Value,
        };

    /// <summary>For lists: known, fixed or regression. A site rule's note makes it known. Empty: it is no known issue.</summary>
    public static string StateOf(V1.KnownIssueView? issue, string note) =>
        issue is not null ? EnumNames.Word(issue.State)
        : note.Length > 0 ? EnumNames.Word(V1.IssueState.Known)
        : "";

    /// <summary>For people: who has marked it, and what that means for pages.</summary>
    public static string Standing(V1.KnownIssueView issue) =>
        (issue.State, issue.Details.Paging) switch
        {
            (V1.IssueState.Regression, _) => $"regression: it had been marked as fixed; last changed by {issue.By}",
            (V1.IssueState.Fixed, _) => $"marked as fixed by {issue.By}",
            (_, V1.IssuePaging.Normal) => $"marked by {issue.By}",
            (_, var paging) => $"marked by {issue.By}; pages are {EnumNames.Word(paging)}",
        };

    /// <summary>For people, without its time.</summary>
    public static string Describe(V1.NoteView note) =>
        IncidentNote.Describe((NoteKind)(note.Kind - 1), note.By, note.Text);

    /// <summary>An order's action and detail, as the audit log names them.</summary>
    public static (string Action, string Detail) ActionOf(Order.Annotate order) =>
        order.Kind switch
        {
            NoteKind.Note => ("note", ""),
            NoteKind.Take => ("take", order.Owner.Length > 0 ? $"from {order.Owner}" : ""),
            _ => ("untake", $"from {order.Owner}"),
        };

    /// <inheritdoc cref="ActionOf(Order.Annotate)"/>
    public static (string Action, string Detail) ActionOf(Order.ChangeIssue order) =>
        order.Change switch
        {
            IssueChange.MarkKnown => ("mark_known", Describe(order.Issue)),
            IssueChange.MarkFixed => ("mark_fixed", Describe(order.Issue)),
            _ => ("forget_issue", Describe(order.Issue)),
        };

    /// <inheritdoc cref="ActionOf(Order.Annotate)"/>
    public static (string Action, string Detail) ActionOf(Order.AnnotateOutages order) =>
        order.Notes switch
        {
            [{ Kind: NoteKind.Take }] => ("take_outage", order.IsForced ? "by force" : ""),
            [{ Kind: NoteKind.Untake }] => ("untake_outage", order.IsForced ? "by force" : ""),
            var notes => ("note_outage", FieldsOf(notes)),
        };

    /// <summary>Such as "ticket OPS-7, due date removed"; empty: the notes change neither.</summary>
    public static string FieldsOf(EquatableArray<OutageNote> notes) =>
        string.Join(
            ", ",
            notes
                .Where(static note => note.Kind is NoteKind.Ticket or NoteKind.Due)
                .Select(static note =>
                    $"{(note.Kind == NoteKind.Due ? "due date" : "ticket")} {(note.Text.Length > 0 ? note.Text : "removed")}"
                )
        );

    /// <summary>For the daemon's log: what an operator did, without the subject and the reason.</summary>
    public static string Sentence(Order.Annotate order) =>
        order.Kind switch
        {
            NoteKind.Note => $"added a note to incident {order.Incident}",
            NoteKind.Take => $"took incident {order.Incident} {ActionOf(order).Detail}".TrimEnd(),
            _ => $"removed {order.Owner} as the owner of incident {order.Incident}",
        };

    /// <inheritdoc cref="Sentence(Order.Annotate)"/>
    public static string Sentence(Order.ChangeIssue order) =>
        order.Change switch
        {
            IssueChange.MarkKnown => $"marked as known: {Describe(order.Issue)}",
            IssueChange.MarkFixed => $"marked as fixed: {Describe(order.Issue)}",
            _ => $"removed the known issue {Describe(order.Issue)}",
        };

    private static string Describe(IssueDetails? issue) =>
        issue is null
            ? ""
            : $"{issue.Signature}, pages {EnumNames.Word((V1.IssuePaging)issue.Paging)}: {issue.Note} {issue.Link}".TrimEnd();

    internal static V1.NoteView Of(IncidentNote note) =>
        new()
        {
            LogIndex = (ulong)note.Index.Value,
            Kind = (V1.NoteKind)(note.Kind + 1),
            By = note.By,
            Text = note.Text,
            UnixMs = (ulong)note.UnixMs,
        };
}
