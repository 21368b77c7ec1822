using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl events list prints.</summary>
/// <param name="Node">The server that answered.</param>
/// <param name="AgeMs">How long ago that server was last in sync with the master. Null: it knows no master, so the reply may be out of date.</param>
/// <param name="More">Older ones match too, or have not been searched.</param>
/// <param name="NextBefore">With more: the value of before for the next page. It is the last id, unless a search ran out of time.</param>
/// <param name="Warnings">Why records may be missing from the period that this page covers. For people; empty: none are.</param>
/// <param name="Incidents">Newest first.</param>
public sealed record IncidentListJson(
    string Node,
    ulong? AgeMs,
    bool More,
    [property: JsonIgnore(Condition = WhenWritingNull)] ulong? NextBefore,
    IEnumerable<string> Warnings,
    IEnumerable<IncidentJson> Incidents
) : IReply
{
    public static IncidentListJson Of(string node, ListIncidentsReply reply, NodeNames names) =>
        new(
            Node: node,
            AgeMs: reply.HasAgeMs ? reply.AgeMs : null,
            More: reply.More,
            NextBefore: reply.NextBefore.OrNull(),
            Warnings: reply.Warnings,
            Incidents: reply.Incidents.Select(one => IncidentJson.Of(one, names))
        );
}

/// <summary>What rasctl events show prints. A list leaves out the timeline, the next step, the jobs, the related incidents and the boot details.</summary>
/// <param name="Victim">The affected node.</param>
/// <param name="Kind">An EventKind.</param>
/// <param name="State">An IncidentState.</param>
/// <param name="Verdict">recorded, handled or failed.</param>
/// <param name="Silent">The node's heartbeats have stopped.</param>
/// <param name="Signature">Equal for the same crash.</param>
/// <param name="KnownIssue">The note of its known issue, or else of a site rule.</param>
/// <param name="KnownIssueLink">An http or https URL.</param>
/// <param name="KnownIssueState">known, fixed or regression.</param>
/// <param name="UnauthenticatedPanic">Present if the kind is silent, but the kernel printed a panic on netconsole first.</param>
/// <param name="Missing">Attachment types that were expected.</param>
/// <param name="OnNode">The jobs or pods on a node that had a critical condition, or failed without being marked. They do not count as lost.</param>
/// <param name="Owner">The operator who has taken it.</param>
/// <param name="Notes">Oldest first.</param>
/// <param name="Held">Its actions wait for an operator.</param>
/// <param name="ConditionActive">For the kind condition: it has not been cleared, although its incident is closed.</param>
/// <param name="Title">For people, such as: n05 panicked.</param>
/// <param name="Ending">For people: open, how it ended, or whether its condition is active.</param>
/// <param name="Severity">How urgent it is now: critical, warning or info. Null: it is over.</param>
/// <param name="DowntimeText">For people: the downtime, or why there is none. Null: this kind has none.</param>
/// <param name="Timeline">Oldest first.</param>
/// <param name="Changed">Only in the reply to an action. False: it was so already, and the call made no audit entry.</param>
public sealed record IncidentJson(
    ulong Id,
    string Victim,
    BootJson? Life,
    ulong Claim,
    string? Kind,
    string? State,
    string? CloseReason,
    string? ClosedBy,
    ulong? ClosedIndex,
    string? Verdict,
    ulong Result,
    ulong OpenedTerm,
    bool Silent,
    bool Drill,
    IEnumerable<ReportJson> Reports,
    IEnumerable<string> Handlers,
    IEnumerable<HandlerResultJson> HandlerResults,
    IEnumerable<NotificationJson> Notices,
    IEnumerable<AckJson> Releases,
    ulong ReportCount,
    ulong ReleaseCount,
    ulong AckedCount,
    ulong? OpenedUnixMs,
    ulong? ClosedUnixMs,
    string? Message,
    string? Cause,
    string? CauseSource,
    bool CauseUnauthenticated,
    string? Signature,
    string? KnownIssue,
    string? KnownIssueLink,
    string? KnownIssueState,
    bool Dumping,
    [property: JsonIgnore(Condition = WhenWritingNull)] bool? UnauthenticatedPanic,
    IEnumerable<AttachmentJson> Attachments,
    IEnumerable<string> Missing,
    ulong? DowntimeMs,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? NextStep,
    [property: JsonIgnore(Condition = WhenWritingNull)] TextOrNull? NextCommand,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<ConditionJson>? PrecedingConditions,
    [property: JsonIgnore(Condition = WhenWritingNull)] RunningTaskJson? Running,
    [property: JsonIgnore(Condition = WhenWritingNull)] RepeatSuspectJson? RepeatSuspect,
    [property: JsonIgnore(Condition = WhenWritingNull)] ulong? LostCount,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<WorkloadJson>? Lost,
    [property: JsonIgnore(Condition = WhenWritingNull)] ulong? OnNodeCount,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<WorkloadJson>? OnNode,
    [property: JsonIgnore(Condition = WhenWritingNull)] SameCrashJson? SameCrash,
    [property: JsonIgnore(Condition = WhenWritingNull)] BootDetailsJson? BootDetails,
    string? Owner,
    IEnumerable<NoteJson> Notes,
    bool FoundAtBoot,
    bool Held,
    IEnumerable<string> HeldHandlers,
    [property: JsonIgnore(Condition = WhenWritingNull)] bool? ConditionActive,
    [property: JsonIgnore(Condition = WhenWritingNull)] SilenceJson? Silence,
    string Title,
    string Ending,
    string? Severity,
    string? DowntimeText,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<TimelineStepJson>? Timeline,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<MissingHintJson>? MissingHints,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<WorkloadLineJson>? WorkloadLines,
    [property: JsonIgnore(Condition = WhenWritingNull)] AckWindow? AckWindow,
    [property: JsonIgnore(Condition = WhenWritingNull)] ConditionJson? Condition,
    [property: JsonIgnore(Condition = WhenWritingNull)] IncidentIssueJson? Issue,
    [property: JsonIgnore(Condition = WhenWritingNull)] bool? Changed
) : IReply
{
    public static IncidentJson Of(Incident incident, NodeNames names, bool? changed = null)
    {
        var (account, workloads) = (new IncidentAccount(incident, names.Of), incident.Workloads);

        // Only the reply of GetIncident has a next step, and the times of the entries.
        var isWhole = incident.NextStep.Length > 0;
        return new(
            Id: incident.Id,
            Victim: account.Victim,
            Life: BootJson.Of(incident.Life),
            Claim: incident.Claim,
            Kind: incident.Kind.Word(),
            State: incident.State.Word(),
            CloseReason: incident.CloseReason.Word(),
            ClosedBy: incident.ClosedBy.OrNull(),
            ClosedIndex: incident.ClosedIndex.OrNull(),
            Verdict: incident.Verdict.Word(),
            Result: incident.Result,
            OpenedTerm: incident.OpenedTerm,
            Silent: incident.Silent,
            Drill: incident.Drill,
            Reports: incident.Reports.Select(report => ReportJson.Of(report, names)),
            Handlers: incident.Handlers,
            HandlerResults: incident.HandlerResults.Select(HandlerResultJson.Of),
            Notices: incident.Notices.Select(NotificationJson.Of),
            Releases: incident.Releases.Select(ack => AckJson.Of(ack, names)),
            ReportCount: incident.ReportCount,
            ReleaseCount: incident.ReleaseCount,
            AckedCount: incident.AckedCount,
            OpenedUnixMs: incident.HasOpenedUnixMs ? incident.OpenedUnixMs : null,
            ClosedUnixMs: incident.HasClosedUnixMs ? incident.ClosedUnixMs : null,
            Message: incident.Message.OrNull(),
            Cause: incident.Cause.OrNull(),
            CauseSource: incident.CauseSource.OrNull(),
            CauseUnauthenticated: incident.CauseUnauthenticated,
            Signature: incident.Signature.OrNull(),
            KnownIssue: incident.KnownIssue.OrNull(),
            KnownIssueLink: incident.Issue?.Details.Link.OrNull(),
            KnownIssueState: TriageView.StateOf(incident.Issue, incident.KnownIssue).OrNull(),
            Dumping: incident.Dumping,
            UnauthenticatedPanic: incident.UnauthenticatedPanic ? true : null,
            Attachments: incident.Attachments.Select(one => AttachmentJson.Of(one, names)),
            Missing: incident.Missing.Select(missing => missing.Type),
            DowntimeMs: IncidentAccount.DowntimeMs(incident),
            NextStep: incident.NextStep.OrNull(),
            NextCommand: isWhole ? new(incident.NextCommand) : null,
            PrecedingConditions: isWhole ? incident.PrecedingConditions.Select(ConditionJson.Of) : null,
            Running: workloads?.Task is { } task ? RunningTaskJson.Of(task, workloads.Running ?? new()) : null,
            RepeatSuspect: workloads?.Repeat is { } r ? new(r.Workload.Kind, r.Workload.Id, r.NodeCount) : null,
            LostCount: workloads?.Lost?.Count,
            Lost: workloads?.Lost?.Listed.Select(WorkloadJson.Of),
            OnNodeCount: workloads?.OnNode?.Count,
            OnNode: workloads?.OnNode?.Listed.Select(WorkloadJson.Of),
            SameCrash: SameCrashJson.Of(incident.SameCrash),
            BootDetails: BootDetailsJson.Of(incident.BootDetails),
            Owner: incident.Owner.OrNull(),
            Notes: incident.Notes.Select(NoteJson.Of),
            FoundAtBoot: incident.FoundAtBoot,
            Held: incident.Held,
            HeldHandlers: incident.HeldHandlers,
            ConditionActive: incident.HasConditionActive ? incident.ConditionActive : null,
            Silence: SilenceJson.Of(incident.Silence, names),
            Title: account.Title,
            Ending: account.Ending,
            Severity: account.Severity.Word(),
            DowntimeText: account.Downtime.OrNull(),
            Timeline: isWhole ? IncidentTimeline.Of(account).Select(TimelineStepJson.Of) : null,
            MissingHints: isWhole ? incident.Missing.Select(one => new MissingHintJson(one.Type, one.Hint)) : null,
            WorkloadLines: isWhole ? WorkloadLineJson.AllOf(incident) : null,
            AckWindow: isWhole ? AckWindow.Of(incident) : null,
            Condition: isWhole && incident.ConditionRecord is { } condition ? ConditionJson.Of(condition) : null,
            Issue: isWhole ? IncidentIssueJson.Of(incident.Issue) : null,
            Changed: changed
        );
    }
}

/// <summary>One step of an incident.</summary>
/// <param name="What">report, silent, ack, no_ack, handlers, rejoin, closed, limit, or the type of an attachment.</param>
/// <param name="Text">For people. It includes untrusted text.</param>
/// <param name="Routine">It adds nothing to the other steps, like a repeated report.</param>
public sealed record TimelineStepJson(string What, string Text, ulong? LogIndex, ulong? UnixMs, bool Routine)
{
    public static TimelineStepJson Of(TimelineStep step) =>
        new(step.What, step.Text, step.LogIndex, step.UnixMs, step.IsRoutine);
}

/// <summary>The answer of one handler.</summary>
/// <param name="Outcome">done, failed, absent, timed_out or unknown.</param>
public sealed record HandlerResultJson(string Handler, string? Outcome, ulong Result, string? Message)
{
    public static HandlerResultJson Of(HandlerResult result) =>
        new(result.Handler, result.Outcome.Word(), result.Result, result.Message.OrNull());
}

/// <summary>One notification of one channel.</summary>
/// <param name="Stage">started, sent, failed, unknown, muted or inhibited.</param>
public sealed record NotificationJson(
    string Channel,
    string? Moment,
    string? Stage,
    ulong Attempt,
    string? By,
    string? Detail
)
{
    public static NotificationJson Of(NoticeView one) =>
        new(
            Channel: one.Channel,
            Moment: one.Moment.Word(),
            Stage: one.Stage.Word(),
            Attempt: one.Attempt,
            By: one.ByNodeName.OrNull(),
            Detail: one.Detail.OrNull()
        );
}
