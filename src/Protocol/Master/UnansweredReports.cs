namespace ClusterRas.Protocol;

/// <summary>The reports whose witnesses wait for an answer. Those that wait for handlers are parked, in deadline order.</summary>
/// <remarks>A report is due at its AckBy, shortly before its window ends. But thousands of acks take seconds to send, so the more failures
/// are parked, the earlier they fall due (H4).</remarks>
internal sealed class UnansweredReports
{
    /// <summary>This many acks can be sent within the margin between AckBy and the window's end.</summary>
    private const int BacklogFrom = 100;

    /// <summary>
    /// The interval at which a backlog is answered, so that the acks and the kernels' receipts for them overflow no socket.
    /// </summary>
    private static readonly TimeSpan AnswerEvery = TimeSpan.FromMicroseconds(500);

    /// <summary>For each report of the backlog, the time that is left after the last answer: for a slow server, and for repeats.</summary>
    private static readonly TimeSpan ReservePerReport = TimeSpan.FromMilliseconds(1);

    // The reports that are not parked, normally because they wait for their commit.
    private readonly HashSet<PooledReport> undecided = [];
    private readonly Dictionary<PooledReport, IncidentId> parked = [];
    private readonly SortedList<IncidentId, List<PooledReport>> byIncident = [];
    private readonly IncidentTurns turns = new();
    private readonly DeadlineHeap<PooledReport> failures;

    // The parked reports that are not failures. These are never answered before AckBy, because an answer that lacks a required handler's
    // consent vetoes a power-off.
    private readonly DeadlineHeap<PooledReport> others;
    private int parkedFailures;
    private int answeredEarly;

    // The most failures that were parked at once, plus those answered early. It is kept until their AckBy, so that a failure which commits
    // late in the storm is also answered early enough.
    private (int Count, Instant Until) peak;

    public UnansweredReports() => (failures, others) = (new(DeadlineOf), new(DeadlineOf));

    /// <summary>More reports wait for their commit than a quiet cluster has.</summary>
    public bool IsBacklogged => undecided.Count > BacklogFrom;

    /// <summary>A report waits for its commit.</summary>
    public bool HasUndecided => undecided.Count > 0;

    public Instant NextWake =>
        Instant.Min(others.Earliest, failures.Earliest is var first && first != Instant.Never ? first - Lead : first);

    /// <summary>How long before its AckBy the most urgent failure is answered.</summary>
    private TimeSpan Lead =>
        (AnswerEvery * Math.Max(0, parkedFailures - BacklogFrom))
        + (ReservePerReport * Math.Max(0, peak.Count - BacklogFrom));

    public bool Contains(PooledReport held) => undecided.Contains(held) || parked.ContainsKey(held);

    /// <returns>False: it is unanswered already.</returns>
    public bool Add(PooledReport held) => !parked.ContainsKey(held) && undecided.Add(held);

    public void Remove(PooledReport held)
    {
        Unpark(held);
        undecided.Remove(held);
    }

    /// <summary>The report is committed, and waits for the handlers of its incident. Call it again when its window shrinks.</summary>
    public void Park(PooledReport held, IncidentId incident, Instant now)
    {
        if (!parked.TryGetValue(held, out var known) || known != incident)
        {
            Remove(held);
            parked.Add(held, incident);
            byIncident.TryAdd(incident, []);
            byIncident[incident].Add(held);
            if (IsFailure(held))
            {
                CountFailure(held.AckBy, now);
            }
        }

        (IsFailure(held) ? failures : others).Note(held);
    }

    /// <summary>Counts a failure that is answered at once because its handlers cannot start in time. It still counts towards the peak,
    /// because its kernel's log and receipts add to the load.</summary>
    public void NoteAnsweredEarly() => answeredEarly++;

    /// <summary>The report waits for its commit again.</summary>
    public void Unpark(PooledReport held)
    {
        if (!parked.Remove(held, out var incident))
        {
            return;
        }

        undecided.Add(held);
        byIncident[incident].Remove(held);
        if (byIncident[incident].Count == 0)
        {
            byIncident.Remove(incident);
        }

        parkedFailures -= IsFailure(held) ? 1 : 0;
    }

    /// <summary>Call when leadership changes, because only a ready master parks reports.</summary>
    public void UnparkAll()
    {
        undecided.UnionWith(parked.Keys);
        parked.Clear();
        byIncident.Clear();
        failures.Clear();
        others.Clear();
        (parkedFailures, answeredEarly, peak) = (0, 0, default);
    }

    /// <summary>The reports that are not parked.</summary>
    public PooledReport[] Undecided() => [.. undecided];

    public PooledReport[] ParkedFor(IncidentId incident) => [.. byIncident.GetValueOrDefault(incident) ?? []];

    /// <summary>The parked reports of the next few incidents, in rotation, so that polling them never makes a step long.</summary>
    public PooledReport[] NextTurn() => [.. turns.Next(byIncident).SelectMany(static reports => reports)];

    /// <summary>A parked report that can wait no longer; null: none. The caller answers it before it takes the next.</summary>
    public PooledReport? TakeDue(Instant now) => others.TakeDue(now) ?? failures.TakeDue(now + Lead);

    private static bool IsFailure(PooledReport held) => held.Report.Event.Kind.IsFatal();

    private void CountFailure(Instant ackBy, Instant now)
    {
        if (now > peak.Until)
        {
            (answeredEarly, peak) = (0, default);
        }

        if (++parkedFailures + answeredEarly is var count && count >= peak.Count)
        {
            peak = (count, Instant.Max(peak.Until, ackBy));
        }
    }

    private Instant DeadlineOf(PooledReport held) => parked.ContainsKey(held) ? held.AckBy : Instant.Never;
}
