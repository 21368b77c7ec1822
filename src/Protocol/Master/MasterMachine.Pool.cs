using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    /// <summary>A word held here about the life that a node is in now, not closed in the book; null: none.</summary>
    public Report? ReportOn(NodeId node)
    {
        foreach (var held in pool.FailureReportsOn(node))
        {
            if (!held.IsForgotten && IsAbout(held.Report, node))
            {
                return held.Report;
            }
        }

        return
            (LetGoByOwnEntry(node) ?? State.OpenFatal(node)) is { Reports.Count: > 0 } incident
            && IsCurrentBoot(incident)
            ? new Report(
                incident.Reports[0].Report,
                incident.FirstReportedAt ?? incident.OccurredAt,
                incident.WindowEnds
            )
            : null;
    }

    /// <summary>Whether a word claims the end of the life that a node is in now.</summary>
    public bool IsAbout(Report report, NodeId node)
    {
        if (pool.ReportedFailing(report) != node)
        {
            // A request to power off claims it once it was let go, which only the book can tell.
            return State.OpenFatal(node) is { } open
                && open.Id == State.FindByReport(report.Id)?.Id
                && IsCurrentBoot(open);
        }

        // One of two voters can commit nothing of the other's death before it has removed it: what it has appended must do.
        if ((State.FindByReport(report.Id) ?? OwnFinding(report.Id) ?? FullIncident(report)) is { } known)
        {
            return known.IsOpen && IsCurrentBoot(known);
        }

        var boots = State.NodeBoots.GetValueOrDefault(node);
        if (boots is null)
        {
            return true;
        }

        // What it has told itself may not be in the log yet.
        var reported = liveness.AnnouncedBoot(node) is { } boot && boot != boots.Previous ? boot : boots.Current;
        if (report.Event.VictimBoot != default)
        {
            return report.Event.VictimBoot == boots.Current.Id || report.Event.VictimBoot == reported.Id;
        }

        // Where two disks in a row have given its tag, time tells, as when it is folded.
        return BootCorrelation.NamesBoot(report.Event, boots) && !boots.ShareBootCounter(report.Event.BootCounter)
            ? report.Event.BootCounter == boots.Current.Counter || report.Event.BootCounter == reported.Counter
            : !BootCorrelation.IsAboutPreviousBoot(report, boots, bootRegistry.PresentAt(node, boots.Current));
    }

    /// <summary>A request to power off that was let go by what this leader has appended: the machine may be off before it has that entry.</summary>
    private Incident? LetGoByOwnEntry(NodeId node) =>
        raft.IsLeader && Appended.OpenFatal(node) is { Kind: EventKind.PowerOff } incident ? incident : null;

    /// <summary>The incident that this leader has appended the word to; null: none, or it does not lead.</summary>
    private Incident? OwnFinding(ReportId reportId) => raft.IsLeader ? Appended.FindByReport(reportId) : null;

    /// <summary>The incident that the word belongs to, and that stores no more of them; null: none.</summary>
    private Incident? FullIncident(Report report) => FullIncident(State, report);

    private Incident? FullIncident(ClusterState state, Report report) =>
        Correlate(state, report) is CorrelationDecision.Into { Incident: var full } && !full.Stores(report.Event.Kind)
            ? full
            : null;

    /// <summary>The committed book is about to drop these closed incidents, and so does all that is known of them here.</summary>
    /// <remarks>A leader that knew their words for longer than its book would neither open an incident for one that is said again
    /// nor have one to answer with.</remarks>
    /// <param name="before">The book that has them.</param>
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

    /// <summary>The committed book is a snapshot now, whose sender may have dropped what this node has read, and what it has not.</summary>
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
