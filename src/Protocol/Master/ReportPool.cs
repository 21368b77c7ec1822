using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The reports that this node has received recently, up to a limit (S12).</summary>
/// <remarks>Followers keep them too, so that a new master can append them without waiting for a witness that may be dead by then.</remarks>
/// <param name="fullIncident">Finds the incident to which a report belongs, if that incident has too many reports to store it.</param>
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

    // A witness sends a report to all voters at about the same time.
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

    /// <summary>The victim of a panic or reboot report; null for a drill or any other kind.</summary>
    /// <remarks>A node that has just left the topology gets no incident (F5), but still counts here, because it may still lead or vote.</remarks>
    public NodeId? ReportedFailing(Report report) =>
        report.Event is { Kind: EventKind.Panic or EventKind.KernelReboot, IsDrill: false }
            ? Correlation.Victim(report.Event, nodes) ?? activeTopology.FormerVictim(report.Event)
            : null;

    /// <summary>Drops old reports that need no more work, and then any excess. A witness that still waits resends its report.</summary>
    public void Prune()
    {
        while (
            oldestFirst.First is { Value: var oldest } first
            && step.Now - oldest.ReceivedAt > PoolKeeps
            && (oldest.IsForgotten || IsSettled(oldest.Report))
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

    /// <summary>The oldest of the least needed reports. It is never the newest one, which has yet to be correlated.</summary>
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

    /// <summary>Ranks a report for eviction (S12).</summary>
    /// <remarks>
    /// A storm of memory faults must not evict a report for which a kernel waits, or a failure that the log lacks, because the witness of
    /// that failure may be dead.
    /// </remarks>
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

        // IsSettled searches the incidents, and every report of a storm comes here. So cache its result until the next commit.
        if (held.Report.Event.Kind.IsFatal() && (held.LackedAt == raft.CommitIndex || !IsSettled(held.Report)))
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

    /// <summary>
    /// Marks the reports that dropped incidents were too full to store. The next master would otherwise take them for new failures.
    /// </summary>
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
        // The snapshot's sender also received these older reports, and may have dropped their incidents already. If one was never answered,
        // its witness resends it. Failures are kept, because their witnesses may be dead.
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

    /// <summary>Nothing is left to append: the report is committed, its victim is unknown (F5), or its incident is full.</summary>
    private bool IsSettled(Report report) =>
        State.ByReport.ContainsKey(report.Id)
        || Correlation.Victim(report.Event, nodes) is null
        || fullIncident(State, report) is not null;

    /// <summary>The report is committed, and this master has yet to answer its witness, by AckBy at the latest.</summary>
    /// <remarks>After more than a minute without a master, reports are already old enough to be pruned when they commit.</remarks>
    private bool OwesAnswer(PooledReport held) =>
        raft.IsLeader && unanswered.Contains(held) && State.ByReport.ContainsKey(held.Report.Id);

    public void Add(PooledReport held)
    {
        byId.Add(held.Report.Id, held);
        oldestFirst.AddLast(held);
        NoteFailureReport(held);
    }

    /// <summary>Rebuilds the index of failures, because the new topology may resolve a report's address differently.</summary>
    public void OnTopologyTaken(Topology before)
    {
        failureReports.Clear();
        foreach (var held in oldestFirst)
        {
            // A report about an unknown victim was answered as such, and must not be blamed on a node that has that address now. A witness
            // that still waits resends it.
            held.IsForgotten |= Correlation.Victim(held.Report.Event, before) is null;
            NoteFailureReport(held);
        }
    }

    private void NoteFailureReport(PooledReport held)
    {
        held.IndexedVictim = ReportedFailing(held.Report);
        if (held.IndexedVictim is { } victim)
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
        if (held.IndexedVictim is { } victim && failureReports[victim] is var reports)
        {
            reports.Remove(held);
            if (reports.Count == 0)
            {
                failureReports.Remove(victim);
            }
        }
    }

    /// <summary>
    /// How much a report is needed. An awaited note is an event that the node survives, and whose sender waits for the ack.
    /// </summary>
    private enum Need
    {
        None,
        AwaitedNote,
        Highest,
    }
}
