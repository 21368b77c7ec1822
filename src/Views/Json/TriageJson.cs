using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl issues prints.</summary>
public sealed record KnownIssueListJson(IEnumerable<string> Warnings, IEnumerable<KnownIssueJson> Issues) : IReply
{
    public static KnownIssueListJson Of(ListKnownIssuesReply reply) =>
        new(reply.Warnings, reply.Issues.Select(one => KnownIssueJson.Of(one)));
}

/// <summary>A crash signature that an operator has marked.</summary>
/// <param name="State">known, fixed, or regression if it has crashed a node since it was fixed.</param>
/// <param name="Note">Untrusted text.</param>
/// <param name="Pages">An IssuePaging.</param>
/// <param name="By">Who changed it last.</param>
/// <param name="Crashes">In this server's archive.</param>
/// <param name="Changed">Only in the reply to an action. False: it made no audit entry.</param>
public sealed record KnownIssueJson(
    string Signature,
    string State,
    string Note,
    string? Link,
    string Pages,
    string By,
    ulong UnixMs,
    ulong Crashes,
    ulong? LastIncident,
    [property: JsonIgnore(Condition = WhenWritingNull)] bool? Changed
) : IReply
{
    public static KnownIssueJson Of(ListedIssue listed, bool? changed = null) =>
        new(
            Signature: listed.Issue.Details.Signature,
            State: EnumNames.Word(listed.Issue.State),
            Note: listed.Issue.Details.Note,
            Link: listed.Issue.Details.Link.OrNull(),
            Pages: EnumNames.Word(listed.Issue.Details.Paging),
            By: listed.Issue.By,
            UnixMs: listed.Issue.UnixMs,
            Crashes: listed.CrashCount,
            LastIncident: listed.LastIncident.OrNull(),
            Changed: changed
        );

    public static KnownIssueJson Of(ChangeIssueReply reply) => Of(reply.Issue, reply.Changed);
}

/// <summary>The known issue that an operator has marked for this crash.</summary>
/// <param name="Pages">An IssuePaging.</param>
/// <param name="Standing">For people: who has marked it, and how.</param>
/// <param name="Order">The log index of its last change.</param>
public sealed record IncidentIssueJson(string Signature, string Pages, string Standing, ulong Order)
{
    public static IncidentIssueJson? Of(KnownIssueView? issue) =>
        issue is null
            ? null
            : new(
                issue.Details.Signature,
                EnumNames.Word(issue.Details.Paging),
                TriageView.Standing(issue),
                issue.Order
            );
}

/// <summary>An operator's note, or a change of an incident's owner.</summary>
/// <param name="Kind">note, take, untake, ticket or due.</param>
/// <param name="Text">Untrusted text.</param>
public sealed record NoteJson(ulong LogIndex, string Kind, string By, string? Text, ulong UnixMs)
{
    public static NoteJson Of(NoteView note) =>
        new(note.LogIndex, EnumNames.Word(note.Kind), note.By, note.Text.OrNull(), note.UnixMs);
}
