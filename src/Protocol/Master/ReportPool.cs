using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The reports that this node has received recently, up to a limit (S12).</summary>
/// <remarks>Followers keep them too, so that a new master can append them without waiting for a witness that may be dead by then.</remarks>
/// <param name="fullIncident">Finds the incident to which a report belongs, if that incident is too full to store it.</param>
internal sealed class ReportPool(
    ActiveTopology activeTopology,
    INodeDirectory nodes,
    StepContext step,
    IReplicatedLog raft,
    StateVersions states,
    UnansweredReports unanswered,
    Func<ClusterState, Report, Incident?> fullIncident
)
{
    private const int PoolMax = 4096;
    private static readonly TimeSpan PoolKeeps = TimeSpan.FromMinutes(1);

    // A word goes to all control nodes at once.
    private static readonly TimeSpan ReachesAllWithin = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ReportId, PooledReport> byId = [];
    private readonly LinkedList<PooledReport> oldestFirst = new();
    private readonly Dictionary<NodeId, List<PooledReport>> failureReports = [];

    /// <summary>Oldest first.</summary>
    public IEnumerable<PooledReport> All => oldestFirst;

    private ClusterState State => states.Committed;

    public PooledReport? Find(ReportId id) => byId.GetValueOrDefault(id);

    /// <summary>The panic and reboot reports about a node, for any of its boots.</summary>
    public List<PooledReport> FailureReportsOn(NodeId node) => failureReports.GetValueOrDefault(node) ?? [];

    /// <summary>The victim of a word that says that its life ends; null: it says no such thing.</summary>
    /// <remarks>Who has just left the map gets no incident (F5), but may lead and vote still (ADR 53).</remarks>
    public NodeId? ReportedFailing(Report report) =>
        report.Event is { Kind: EventKind.Panic or EventKind.KernelReboot, IsDrill: false }
            ? Correlation.Victim(report.Event, nodes) ?? activeTopology.FormerVictim(report.Event)
            : null;

    /// <summary>Words older than this, and those beyond the limit, are not held; their witnesses say them again.</summary>
    public void Prune()
    {
        while (
            oldestFirst.First is { Value: var oldest } first
            && step.Now - oldest.ReceivedAt > PoolKeeps
            && (oldest.IsForgotten || IsKnownOrNobodys(oldest.Report))
            && !OwesAnswer(oldest)
        )
        {
            Drop(first);
        }

        while (oldestFirst.Count > PoolMax + (2 * State.Agents.Active.Count))
        {
            Drop(LeastNeeded());
        }
    }

    /// <summary>The oldest of those that are needed least; never the newest, which is yet to be folded.</summary>
    private LinkedListNode<PooledReport> LeastNeeded()
    {
        var least = (Place: oldestFirst.First!, Need: Need.Highest);
        for (var place = oldestFirst.First!; place != oldestFirst.Last && least.Need > Need.None; place = place.Next!)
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

    /// <summary>Marks the reports of a dropped incident, so that they do not open it again.</summary>
    public void ForgetReportsOf(Incident incident)
    {
        foreach (var recorded in incident.Reports)
        {
            var isElsewhere = State.FindByReport(recorded.Report.Id) is { } other && other.Id != incident.Id;
            if (!isElsewhere && byId.TryGetValue(recorded.Report.Id, out var held))
            {
                held.IsForgotten = true;
            }
        }
    }

    /// <summary>What was said of a full incident is in no book, and would be news to the next master.</summary>
    public void ForgetBeyondLimit(ClusterState before, EquatableArray<Incident> incidents)
    {
        if (!incidents.Any(incident => incident.IsFull))
        {
            return;
        }

        foreach (var held in oldestFirst)
        {
            held.IsForgotten |=
                fullIncident(before, held.Report) is { } full && incidents.Any(incident => incident.Id == full.Id);
        }
    }

    /// <summary>Call when a snapshot has replaced the committed state.</summary>
    public void OnRestored()
    {
        // Whoever sent it had these words long ago, too. One that was never answered is said again; a death is not left to that.
        foreach (var held in oldestFirst)
        {
            held.IsForgotten |=
                step.Now - held.ReceivedAt > ReachesAllWithin
                && !held.Report.Event.Kind.IsFatal()
                && !State.ByReport.ContainsKey(held.Report.Id);
        }
    }

    /// <summary>A witness whose outcome is committed needs no further answer, from this master or the next.</summary>
    public void OnCommitted(EquatableArray<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Payload is EntryPayload.Released released && byId.TryGetValue(released.Report, out var held))
            {
                unanswered.Remove(held);

                // If the log lacks the report even now, a full incident answered it, and the log will never have it.
                held.IsForgotten |= !State.ByReport.ContainsKey(released.Report);
            }
        }
    }

    /// <summary>The log has the word, or nobody is in the map whom it could be about (F5): there is nothing to make of it.</summary>
    private bool IsKnownOrNobodys(Report report) =>
        State.ByReport.ContainsKey(report.Id)
        || Correlation.Victim(report.Event, nodes) is null
        || fullIncident(State, report) is not null;

    /// <summary>The log has the word, and this master has yet to say so to its witness: by AckBy at the latest.</summary>
    /// <remarks>A group that had no master for longer than words are kept commits them when they are already old.</remarks>
    private bool OwesAnswer(PooledReport held) =>
        raft.IsLeader && unanswered.Contains(held) && State.ByReport.ContainsKey(held.Report.Id);

    public void Add(PooledReport held)
    {
        byId.Add(held.Report.Id, held);
        oldestFirst.AddLast(held);
        NoteFailureReport(held);
    }

    /// <summary>Another map is in force: a word may be about somebody by now who was nobody, or the other way round.</summary>
    public void OnTopologyTaken(Topology before)
    {
        failureReports.Clear();
        foreach (var held in oldestFirst)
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
        oldestFirst.Remove(place);
        byId.Remove(held.Report.Id);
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

    private enum Need
    {
        None,
        AwaitedNote,
        Highest,
    }
}
