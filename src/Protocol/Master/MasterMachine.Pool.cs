using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    private const int PoolMax = 4096;
    private static readonly TimeSpan PoolKeeps = TimeSpan.FromMinutes(1);

    // A word goes to all control nodes at once.
    private static readonly TimeSpan ReachesAllWithin = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ReportId, PooledReport> pool = [];
    private readonly LinkedList<PooledReport> poolOrder = new();
    private readonly UnansweredReports unanswered = new();
    private readonly Dictionary<NodeId, List<PooledReport>> failureReports = [];

    /// <summary>A word held here about the life that a node is in now, not closed in the book; null: none.</summary>
    public Report? ReportOn(NodeId node)
    {
        foreach (var held in failureReports.GetValueOrDefault(node) ?? [])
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
        if (ReportedFailing(report) != node)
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
            : !BootCorrelation.IsAboutPreviousBoot(report, boots, PresentAt(node, boots.Current));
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

    /// <summary>The victim of a word that says that its life ends; null: it says no such thing.</summary>
    /// <remarks>Who has just left the map gets no incident (F5), but may lead and vote still (ADR 53).</remarks>
    private NodeId? ReportedFailing(Report report) =>
        report.Event is { Kind: EventKind.Panic or EventKind.KernelReboot, IsDrill: false }
            ? Correlation.Victim(report.Event, nodes) ?? activeTopology.FormerVictim(report.Event)
            : null;

    /// <summary>Words older than this, and those beyond the limit, are not held; their witnesses say them again.</summary>
    public void Prune()
    {
        while (
            poolOrder.First is { Value: var oldest } first
            && step.Now - oldest.ReceivedAt > PoolKeeps
            && (oldest.IsForgotten || IsKnownOrNobodys(oldest.Report))
            && !OwesAnswer(oldest)
        )
        {
            Drop(first);
        }

        while (poolOrder.Count > PoolMax + (2 * State.Agents.Active.Count))
        {
            Drop(LeastNeeded());
        }
    }

    /// <summary>The oldest of those that are needed least; never the newest, which is yet to be folded.</summary>
    private LinkedListNode<PooledReport> LeastNeeded()
    {
        var least = (Place: poolOrder.First!, Need: Need.Highest);
        for (var place = poolOrder.First!; place != poolOrder.Last && least.Need > Need.None; place = place.Next!)
        {
            if (NeedOf(place.Value) is var need && need < least.Need)
            {
                least = (place, need);
            }
        }

        return least.Place;
    }

    /// <summary>A storm of memory faults pushes out no death that the log lacks, whose witness may be dead, and no other word for which somebody waits (S12).</summary>
    private Need NeedOf(PooledReport held)
    {
        if (held.IsForgotten || !unanswered.Contains(held))
        {
            return Need.None;
        }

        if (held.Report.IsWaitedFor && step.Now < held.Report.WindowEnds)
        {
            return held.Report.Event.Kind.IsOnlyNoted() ? Need.AwaitedNote : Need.Highest;
        }

        // That is a look through all incidents, and each word of a storm asks it anew while nothing is committed.
        if (held.Report.Event.Kind.IsFatal() && (held.LackedAt == raft.CommitIndex || !IsKnownOrNobodys(held.Report)))
        {
            held.LackedAt = raft.CommitIndex;
            return Need.Highest;
        }

        return Need.None;
    }

    /// <summary>The committed book is about to drop these closed incidents, and so does all that is known of them here.</summary>
    /// <remarks>A leader that knew their words for longer than its book would neither open an incident for one that is said again
    /// nor have one to answer with.</remarks>
    /// <param name="before">The book that has them.</param>
    public void Forget(ClusterState before, EquatableArray<Incident> incidents)
    {
        ForgetBeyondLimit(before, incidents);
        states.Appended = Appended.Without(incidents.Select(incident => incident.Id));
        foreach (var incident in incidents)
        {
            transferred.Remove(incident.Id);
            beyondLimit.Remove(incident.Id);
            foreach (var recorded in incident.Reports)
            {
                var isElsewhere = State.FindByReport(recorded.Report.Id) is { } other && other.Id != incident.Id;
                if (!isElsewhere && pool.TryGetValue(recorded.Report.Id, out var held))
                {
                    held.IsForgotten = true;
                }
            }
        }
    }

    /// <summary>What was said of a full incident is in no book, and would be news to the next master.</summary>
    private void ForgetBeyondLimit(ClusterState before, EquatableArray<Incident> incidents)
    {
        if (!incidents.Any(incident => incident.IsFull))
        {
            return;
        }

        foreach (var held in poolOrder)
        {
            held.IsForgotten |=
                FullIncident(before, held.Report) is { } full && incidents.Any(incident => incident.Id == full.Id);
        }
    }

    /// <summary>The committed book is a snapshot now, whose sender may have dropped what this node has read, and what it has not.</summary>
    public void OnRestored(ClusterState before)
    {
        var state = State;
        Forget(before, [.. before.Incidents.Values.Where(incident => !state.Incidents.ContainsKey(incident.Id))]);

        // Whoever sent it had these words long ago, too. One that was never answered is said again; a death is not left to that.
        foreach (var held in poolOrder)
        {
            held.IsForgotten |=
                step.Now - held.ReceivedAt > ReachesAllWithin
                && !held.Report.Event.Kind.IsFatal()
                && !state.ByReport.ContainsKey(held.Report.Id);
        }
    }

    /// <summary>The log has the word, or nobody is in the map whom it could be about (F5): there is nothing to make of it.</summary>
    private bool IsKnownOrNobodys(Report report) =>
        State.ByReport.ContainsKey(report.Id)
        || Correlation.Victim(report.Event, nodes) is null
        || FullIncident(report) is not null;

    /// <summary>The log has the word, and this master has yet to say so to its witness: by AckBy at the latest.</summary>
    /// <remarks>A group that had no master for longer than words are kept commits them when they are already old.</remarks>
    private bool OwesAnswer(PooledReport held) =>
        raft.IsLeader && unanswered.Contains(held) && State.ByReport.ContainsKey(held.Report.Id);

    private void Hold(PooledReport held)
    {
        pool.Add(held.Report.Id, held);
        poolOrder.AddLast(held);
        NoteFailureReport(held);
    }

    /// <summary>Another map is in force: a word may be about somebody by now who was nobody, or the other way round.</summary>
    public void OnTopologyTaken(Topology before)
    {
        failureReports.Clear();
        foreach (var held in poolOrder)
        {
            // What was nobody's is answered so, and must not be somebody's by this map: who still waits says it again.
            held.IsForgotten |= Correlation.Victim(held.Report.Event, before) is null;
            NoteFailureReport(held);
        }
    }

    private void NoteFailureReport(PooledReport held)
    {
        if (ReportedFailing(held.Report) is { } victim)
        {
            if (!failureReports.TryGetValue(victim, out var reports))
            {
                failureReports.Add(victim, reports = []);
            }

            reports.Add(held);
        }
    }

    private void Drop(LinkedListNode<PooledReport> place)
    {
        var held = place.Value;
        poolOrder.Remove(place);
        pool.Remove(held.Report.Id);
        unanswered.Remove(held);
        if (ReportedFailing(held.Report) is { } victim && failureReports[victim] is var reports)
        {
            reports.Remove(held);
            if (reports.Count == 0)
            {
                failureReports.Remove(victim);
            }
        }
    }

    private bool IsCurrentBoot(Incident incident) =>
        State.IsCurrentBoot(incident, liveness.AnnouncedBoot(incident.Victim));

    private enum Need
    {
        None,
        AwaitedNote,
        Highest,
    }
}
