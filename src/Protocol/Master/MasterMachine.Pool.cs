using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    /// <summary>A report that the node's current boot is failing, from the pool or from an open incident; null if there is none.</summary>
    /// <remarks>The pool has the reports that this node has received recently, as master or follower, even if they are not in the log.</remarks>
    public Report? ReportOn(NodeId node)
    {
        foreach (var held in pool.FailureReportsOn(node))
        {
            // A report is forgotten if, for example, its incident was closed and has been dropped.
            if (!held.IsForgotten && IsAbout(held.Report, node))
            {
                return held.Report;
            }
        }

        return
            (AppendedPowerOff(node) ?? State.OpenFatal(node)) is { Reports.Count: > 0 } incident
            && IsCurrentBoot(incident)
            ? new Report(
                incident.Reports[0].Report,
                incident.FirstReportedAt ?? incident.OccurredAt,
                incident.WindowEnds
            )
            : null;
    }

    /// <summary>Whether a report says that the node's current boot is ending.</summary>
    public bool IsAbout(Report report, NodeId node)
    {
        if (pool.ReportedFailing(report) != node)
        {
            // A power-off request counts only once it is granted, and only its incident shows that.
            return State.OpenFatal(node) is { } open
                && open.Id == State.FindByReport(report.Id)?.Id
                && IsCurrentBoot(open);
        }

        // An appended entry has to be enough. In a group of two, the survivor cannot commit the other voter's panic until it has removed
        // that voter, and it removes the voter because of this report.
        if ((State.FindByReport(report.Id) ?? AppendedIncidentOf(report.Id) ?? FullIncident(report)) is { } known)
        {
            return known.IsOpen && IsCurrentBoot(known);
        }

        var boots = State.NodeBoots.GetValueOrDefault(node);
        if (boots is null)
        {
            return true;
        }

        // The boot that the node has announced may not be in the log yet. A report that names either it or the registered boot counts.
        // An announcement of the previous boot is outdated.
        var announced = liveness.AnnouncedBoot(node) is { } boot && boot != boots.Previous ? boot : boots.Current;
        if (report.Event.VictimBoot != default)
        {
            return report.Event.VictimBoot == boots.Current.Id || report.Event.VictimBoot == announced.Id;
        }

        // If the counter is missing, or two boots share it after a disk was replaced, the time decides, as in BootCorrelation. PresentAt is
        // when the current boot was last known to be running.
        return BootCorrelation.NamesBoot(report.Event, boots) && !boots.ShareBootCounter(report.Event.BootCounter)
            ? report.Event.BootCounter == boots.Current.Counter || report.Event.BootCounter == announced.Counter
            : !BootCorrelation.IsAboutPreviousBoot(report, boots, bootRegistrar.PresentAt(node, boots.Current));
    }

    /// <summary>A power-off whose grant this leader has appended. The machine may be off before that entry commits.</summary>
    private Incident? AppendedPowerOff(NodeId node) =>
        raft.IsLeader && Appended.OpenFatal(node) is { Kind: EventKind.PowerOff } incident ? incident : null;

    /// <summary>The incident to which this leader has appended the report; null on a follower.</summary>
    private Incident? AppendedIncidentOf(ReportId reportId) => raft.IsLeader ? Appended.FindByReport(reportId) : null;

    /// <summary>The incident to which the report belongs, if that incident is too full to store it.</summary>
    private Incident? FullIncident(Report report) => FullIncident(State, report);

    private Incident? FullIncident(ClusterState state, Report report) =>
        Correlate(state, report) is CorrelationDecision.Into { Incident: var full } && !full.Stores(report.Event.Kind)
            ? full
            : null;

    /// <summary>Forgets closed incidents that the committed state is about to drop.</summary>
    /// <remarks>
    /// The appended state must drop them too. Otherwise a resent report would count as known, so it would open no incident, and there would
    /// be no committed incident to answer it with.
    /// </remarks>
    /// <param name="before">The state that still has them.</param>
    public void Forget(ClusterState before, EquatableArray<Incident> incidents)
    {
        pool.ForgetBeyondLimit(before, incidents);
        states.Appended = Appended.Without(incidents.Select(incident => incident.Id));
        foreach (var incident in incidents)
        {
            transferred.Remove(incident.Id);
            beyondLimit.Remove(incident.Id);
            pool.ForgetReportsOf(incident);
        }
    }

    /// <summary>A snapshot has replaced the committed state. Its sender may have dropped incidents that this node still had.</summary>
    public void OnRestored(ClusterState before)
    {
        var state = State;
        Forget(before, [.. before.Incidents.Values.Where(incident => !state.Incidents.ContainsKey(incident.Id))]);
        pool.OnRestored();
    }

    public void OnTopologyTaken(Topology before) => pool.OnTopologyTaken(before);

    private bool IsCurrentBoot(Incident incident) =>
        State.IsCurrentBoot(incident, liveness.AnnouncedBoot(incident.Victim));
}
