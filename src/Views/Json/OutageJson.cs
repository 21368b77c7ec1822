using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl nodes out prints.</summary>
/// <param name="Node">The server that answered.</param>
/// <param name="AgeMs">How long ago that server was last in sync with the master. Null: it knows no master, so the reply may be out of date.</param>
/// <param name="Count">The matching outages of all pages.</param>
/// <param name="Unowned">Those that wait for a person and have no owner, outside maintenance.</param>
/// <param name="More">Ask again with after set to the last id.</param>
/// <param name="Outages">Longest first.</param>
public sealed record OutageListJson(
    string? Node,
    ulong? AgeMs,
    ulong Count,
    ulong Unowned,
    ulong Overdue,
    bool More,
    IEnumerable<OutageJson> Outages
) : IReply
{
    public static OutageListJson Of(string asked, ListOutagesReply reply) =>
        new(
            Node: asked.OrNull(),
            AgeMs: reply.HasAgeMs ? reply.AgeMs : null,
            Count: reply.Count,
            Unowned: reply.Unowned,
            Overdue: reply.Overdue,
            More: reply.More,
            Outages: reply.Outages.Select(OutageJson.Of)
        );
}

/// <summary>A node's time out of service. See docs/guides/outages.md. Its texts are untrusted.</summary>
/// <param name="Id">Its first incident.</param>
/// <param name="EndedUnixMs">Null: it lasts.</param>
/// <param name="Cause">Of its first hold: a condition's type, panic, unresponsive, reboot, power-off, quarantine, maintenance or scheduler.</param>
/// <param name="Holds">What keeps the node out now.</param>
/// <param name="WaitsFor">jobs, reboot, test, budget or person.</param>
/// <param name="SchedulerState">Such as drained. Null: no controller has recorded one.</param>
/// <param name="WayBack">The commands that return it after the repair, separated by semicolons.</param>
/// <param name="Notes">Oldest first. A list of nodes has only the newest 3.</param>
/// <param name="Incidents">The first 20.</param>
public sealed record OutageJson(
    ulong Id,
    string Node,
    ulong? SinceUnixMs,
    ulong? EndedUnixMs,
    string Cause,
    string Reason,
    IEnumerable<HoldJson> Holds,
    string? WaitsFor,
    string? SchedulerState,
    string? SchedulerDetail,
    string? WayBack,
    string? Owner,
    string? Ticket,
    ulong? DueUnixMs,
    bool Overdue,
    IEnumerable<NoteJson> Notes,
    ulong NoteCount,
    IEnumerable<ulong> Incidents
)
{
    public static OutageJson Of(OutageView outage) =>
        new(
            Id: outage.Id,
            Node: outage.NodeName,
            SinceUnixMs: outage.SinceUnixMs.OrNull(),
            EndedUnixMs: outage.EndedUnixMs.OrNull(),
            Cause: outage.Cause,
            Reason: outage.Reason,
            Holds: outage.Holds.Select(static hold => new HoldJson(
                EnumNames.Word(hold.Kind),
                hold.Incident,
                hold.SinceUnixMs.OrNull(),
                hold.Reason
            )),
            WaitsFor: outage.WaitsFor.Word(),
            SchedulerState: outage.SchedulerState.OrNull(),
            SchedulerDetail: outage.SchedulerDetail.OrNull(),
            WayBack: outage.WayBack.OrNull(),
            Owner: outage.Owner.OrNull(),
            Ticket: outage.Ticket.OrNull(),
            DueUnixMs: outage.DueUnixMs.OrNull(),
            Overdue: outage.Overdue,
            Notes: outage.Notes.Select(NoteJson.Of),
            NoteCount: outage.NoteCount,
            Incidents: outage.Incidents
        );
}

/// <summary>One reason for which a node is out of service.</summary>
/// <param name="Kind">failure, condition, operator, repair, test or scheduler.</param>
public sealed record HoldJson(string Kind, ulong Incident, ulong? SinceUnixMs, string Reason);
