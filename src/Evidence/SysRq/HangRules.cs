using ClusterRas.Evidence.Bmc;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.SysRq;

/// <summary>When the hang policy may act. Its progress is write-once attachments, so all nodes and masters agree on it.</summary>
public static class HangRules
{
    public const string Start = "start";
    public const string Crash = "crash";
    public const string Result = "result";

    /// <summary>The examination found no sign of life. Recorded only for power recovery.</summary>
    public const string Hung = "hung";

    public static AttachmentRecord? Step(Incident incident, string name) =>
        incident.Attachments.FirstOrDefault(record =>
            record.Attachment.Key == (AttachmentTypes.Action, AttachmentSources.Policy, name)
        );

    /// <summary>Oldest first.</summary>
    public static IEnumerable<Incident> OpenIncidents(ClusterState state) =>
        state.Open.Values.SelectMany(static ids => ids).Order().Select(id => state.Incidents[id]);

    /// <summary>Why the incident's node must not be examined or crashed; null: no reason.</summary>
    public static string? Objection(Incident incident, NodeHealth health, NotificationRules mutes, long nowUnixMs) =>
        Has(incident, AttachmentTypes.CrashKernel, AttachmentTypes.Dump) ? "the node has started a dump"
        : incident.Kind != EventKind.Silent || incident.Reports.Count > 0 ? "the node has reported its failure"
        : Has(incident, AttachmentTypes.Watchdog, AttachmentTypes.Hypervisor, AttachmentTypes.Boot)
            ? "the node has already crashed or been reset"
        : ObjectionToAnyAction(incident, health, mutes, nowUnixMs);

    /// <summary>Why the incident's node must be left alone; null: no reason.</summary>
    public static string? ObjectionToAnyAction(
        Incident incident,
        NodeHealth health,
        NotificationRules mutes,
        long nowUnixMs
    ) =>
        !incident.IsOpen ? "the incident is closed"
        : incident.Hold.State == HoldState.Held ? "many nodes became unresponsive together, so actions are held"
        : incident.Hold.State == HoldState.Pending
            ? "the master is checking whether other nodes became unresponsive too"
        : incident.IsDrill ? "it is a drill"
        : BmcAttachments.Has(incident, BmcAttachments.Off) ? "the node was found powered off"
        : health == NodeHealth.AgentDown ? "the node's kernel refuses connections, so only rasd is down"
        : health is NodeHealth.Up or NodeHealth.Degraded ? "the node is sending heartbeats"
        : mutes.IsInMaintenance(incident.Victim, nowUnixMs) ? "the node is in maintenance"
        : null;

    /// <summary>Lost history may have had a quarantine, a maintenance or a power cycle of a node that is down when it resumes.</summary>
    /// <remarks>The hour is that of <c>power_cycles_per_hour</c>, whose count is lost too.</remarks>
    public static string? ObjectionAfterLoss(LostHistory lost, Incident incident) =>
        lost.IsUnconfirmed ? "the ledger was lost, and no administrator has confirmed that"
        : incident.Id.Index.Value < lost.ResumedAt.Value
        || incident.OpenedUnixMs < lost.UnixMs + TimeSpan.MillisecondsPerHour
            ? "the failure began before history was lost, or within an hour after, so orders for the node may be missing"
        : null;

    /// <summary>An open incident that the policy started earlier, and is still examining or has crashed; null: none.</summary>
    /// <remarks>Whoever sees its own start in the log also sees every earlier one, so two nodes never both get null.</remarks>
    public static Incident? Blocker(IEnumerable<Incident> all, Incident incident)
    {
        var own = Step(incident, Start)?.Index.Value ?? long.MaxValue;
        return all.FirstOrDefault(other =>
            other.IsOpen
            && Step(other, Start)?.Index.Value < own
            && (Step(other, Result) is null || Step(other, Crash) is not null)
        );
    }

    public static bool Has(Incident incident, params string[] types) =>
        incident.Attachments.Any(record => types.Contains(record.Attachment.Type));
}
