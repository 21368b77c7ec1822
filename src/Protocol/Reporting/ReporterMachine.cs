using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Words caught on this node, on their way out: release by the window, delivery until answered (protocol.md 3, 4).</summary>
internal sealed partial class ReporterMachine
{
    private const int DoneMax = 1000;
    private const int StormFrom = 64;

    /// <summary>A kernel shows a record each second, and where its wake-up is lost that is read by the next look, a quarter of a second later (D3).</summary>
    public static readonly TimeSpan CopyWithin = TimeSpan.FromMilliseconds(1400);
    private static readonly TimeSpan StormScanEvery = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ReleasingEvery = TimeSpan.FromSeconds(1);

    private readonly NodeId self;
    private readonly ProtocolOptions options;
    private readonly StepContext step;
    private readonly SortedList<long, ReportCase> open = [];
    private readonly Dictionary<ReportId, ReportCase> cases = [];
    private readonly Queue<ReportCase> done = new();
    private readonly LastRead lastRead = new();
    private readonly RepeatPace pace;
    private readonly OlderRecords older;
    private readonly DeadlineHeap<ReportCase> deadlines;
    private long order;
    private Instant scannedAt;

    public ReporterMachine(
        NodeId self,
        BootIdentity boot,
        StoredState stored,
        ProtocolOptions options,
        StepContext step,
        Instant now
    )
    {
        this.self = self;
        this.options = options;
        this.step = step;
        pace = new RepeatPace(options.ResendEvery);
        older = new OlderRecords(now);
        deadlines = new(DueAt);
        foreach (var kept in stored.Outbox)
        {
            // The descriptor that it came from is gone with the old process, and with another boot so is the window (D1).
            // Another boot's clock means nothing here, but that the word is older than this boot.
            var report =
                kept.Report.Id.Boot == boot.Id
                    ? kept.Report
                    : kept.Report with
                    {
                        RaisedAt = Instant.Zero,
                        WindowEnds = now,
                        AgeIsAtLeast = true,
                    };
            var restored = new ReportCase(++order, report, null) { SendAt = now, LostDevice = kept.Device is not null };
            cases[report.Id] = restored;
            open.Add(restored.Order, restored);
            deadlines.Note(restored);
        }
    }

    public required IReportRoute Route { get; init; }

    /// <summary>Words that no master has answered yet.</summary>
    public int OutboxCount => open.Values.Count(known => known.Answer is null);

    /// <summary>The reports that <see cref="OutboxCount"/> counts, oldest first.</summary>
    public IEnumerable<Report> Unanswered =>
        open.Values.Where(static known => known.Answer is null).Select(static known => known.Report);

    public Instant NextWake
    {
        get
        {
            // A site's storm has too many reports to look at them all in every step.
            if (open.Count > StormFrom && Route.AgentCount > 0)
            {
                return Instant.Max(deadlines.Earliest, scannedAt + StormScanEvery);
            }

            if (!pace.IsHolding(step.Now))
            {
                return deadlines.Earliest;
            }

            // Which reports the pace holds back changes with time, so the heap cannot tell.
            var wake = Instant.Never;
            for (var at = 0; at < open.Count; at++)
            {
                var known = open.GetValueAtIndex(at);
                wake = Instant.Min(Instant.Min(wake, known.CopyAt), pace.DueAt(step.Now, known));
                if (known.Answer is null && !known.WindowIsOver)
                {
                    wake = Instant.Min(wake, known.Report.WindowOverAt);
                }
            }

            return wake;
        }
    }

    /// <summary>This process stood still: what it reads now, the kernel may have shown at any time since its last step.</summary>
    /// <remarks>So the copy that an ack leaves behind may be read that much later and still be that copy (D3).</remarks>
    public void OnPaused(TimeSpan sinceLastStep)
    {
        foreach (var known in cases.Values)
        {
            known.AckedAt += sinceLastStep;
            known.ReleasingSince += sinceLastStep;
        }

        older.OnPaused(sinceLastStep);
    }

    public void OnRaised(Report report, DeviceRef? device)
    {
        if (device is { } at)
        {
            lastRead.Note(at, report.Id);
        }

        var isWithheld = older.IsWithheld(step.Now, report, device);
        if (cases.TryGetValue(report.Id, out var known))
        {
            lastRead.NoteSource(known, device?.Source);
            if (!isWithheld)
            {
                OnCopy(known, device);
            }

            return;
        }

        if (!TryMakeRoom(report))
        {
            step.Note(new DiagnosticEvent.OutboxShed(report.Id));
            return;
        }

        var raised = new ReportCase(++order, report, isWithheld ? null : device) { LostDevice = isWithheld };
        lastRead.NoteSource(raised, device?.Source);
        cases[report.Id] = raised;
        open.Add(raised.Order, raised);
        step.WriteOutbox(new StoredReport(report, device));
        step.Note(new DiagnosticEvent.ReportRaised(report.Event, LeftMs(report)));
        deadlines.Note(raised);
        SendFirst(raised);
    }

    /// <summary>Nothing is written to the former opening (D1), and the copy that an ack has left behind may have waited for this one (D3).</summary>
    public void OnDeviceReopened(DeviceRef device)
    {
        older.OnDeviceReopened(step.Now, device);
        foreach (var known in cases.Values)
        {
            if (known.Device is { } from && from.Source == device.Source && from.Epoch != device.Epoch)
            {
                known.LostDevice = true;
                known.AckedAt = device.KeepsCopies && known.AckedAt is not null ? step.Now : known.AckedAt;
            }
        }
    }

    /// <summary>The master has answered a word of this node.</summary>
    public void OnAnswer(Message.Answering answer)
    {
        if (!cases.TryGetValue(answer.Report, out var known) || known.Answer is not null)
        {
            return;
        }

        if (answer.Verdict == Verdict.UnknownVictim && Route.VictimOf(known.Report.Event) is not null)
        {
            // Two maps: a master that was cut off may have an older one than we. The word is said again until both agree.
            return;
        }

        pace.NoteAnswered(step.Now, known);
        known.Answer = answer;
        known.CopyAt = Instant.Never;
        if (known.Report.IsWaitedFor)
        {
            Release(known);
        }
        else
        {
            Deliver(known, isLate: false);
            Finish(known, ReleaseOutcome.NobodyWaits);
        }
    }

    /// <summary>The runner tells what became of a release.</summary>
    public void OnReleased(ReportId id, ReleaseOutcome outcome)
    {
        if (cases.TryGetValue(id, out var known) && known.Answer is not null)
        {
            known.ReleasingSince = null;
            if (outcome == ReleaseOutcome.Acked)
            {
                known.AckedAt = step.Now;
            }

            Finish(known, outcome);
        }
    }

    /// <summary>A release came too late out of this process: decide anew, if there is still time.</summary>
    public void OnReturned(Effect.Release release)
    {
        if (cases.TryGetValue(release.Report, out var known) && known.ReleasingSince is not null)
        {
            step.Note(new DiagnosticEvent.DecisionStale($"release of {release.Report}"));
            known.ReleasingSince = null;
            Release(known);
        }
    }

    /// <summary>The log says what became of a word: nobody needs to be told any more, unless its waiter was let go after that was told.</summary>
    public void OnCommitted(EntryPayload.Released released)
    {
        if (
            cases.TryGetValue(released.Report, out var known)
            && ReleasingOf(known) is { } reported
            && Route.IsRecorded(reported)
        )
        {
            Retire(known);
        }
    }

    /// <summary>A new master: everything that waits goes to it at once.</summary>
    public void OnMasterChanged()
    {
        foreach (var known in open.Values)
        {
            Hasten(known);
        }
    }

    /// <summary>A road to the master carries again: words with a window that runs do not wait for their next turn.</summary>
    public void OnMasterReached()
    {
        foreach (var known in open.Values)
        {
            if (known.Answer is null && !known.WindowIsOver)
            {
                Hasten(known);
            }
        }
    }

    /// <summary>Windows that are over, and words that are to be said again.</summary>
    public void Wake()
    {
        if (step.Now < NextWake)
        {
            return;
        }

        scannedAt = step.Now;
        var reports = open.Values.ToArray();
        List<ReportCase>? crowded = null;
        pace.Count(step.Now, reports);
        foreach (var known in reports)
        {
            if (known.Answer is null && !known.WindowIsOver && step.Now >= known.Report.WindowOverAt)
            {
                known.WindowIsOver = true;
                step.Note(new DiagnosticEvent.WindowEnded(known.Report.Id));
                step.Emit(new Effect.WindowOver(known.Report.Id));
            }

            if (step.Now >= known.CopyAt)
            {
                CopyToVoters(known);
            }

            if (step.Now < pace.DueAt(step.Now, known))
            {
                continue;
            }

            if (pace.IsCrowded(step.Now, known))
            {
                (crowded ??= []).Add(known);
            }
            else
            {
                Send(known);
            }
        }

        if (crowded is not null)
        {
            SendInTurn(crowded);
        }
    }

    private void OnCopy(ReportCase known, DeviceRef? device)
    {
        if (device is not null)
        {
            known.Device = device;
            known.LostDevice = false;
        }

        if (known.Answer is null || known.Outcome is null)
        {
            return;
        }

        if (!known.Report.IsWaitedFor)
        {
            // Its sender says it again because the first answer was lost on the way.
            Deliver(known, isLate: false);
            return;
        }

        // An ack is under way, or written and not yet told: this may be the very copy that the kernel leaves behind it.
        if (known.ReleasingSince is { } since && step.Now - since <= CopyWithin)
        {
            return;
        }

        // The kernel leaves one equal copy behind an ack that it took, and one that it showed before may be read after it. To ack
        // either would ack a later event; a kernel that waits yet shows another (D3).
        if (known.AckedAt is { } ackedAt && step.Now - ackedAt <= CopyWithin && device is not null)
        {
            step.Note(new DiagnosticEvent.CopySwallowed(known.Report.Id));
            return;
        }

        Release(known);
    }

    private void Release(ReportCase known)
    {
        var answer = known.Answer!;
        if (step.Now >= known.Report.WindowOverAt)
        {
            Deliver(known, isLate: true);
            Finish(known, ReleaseOutcome.Late);
        }
        else if (known.LostDevice || lastRead.HasAnotherThan(known))
        {
            Finish(known, ReleaseOutcome.Overtaken);
        }
        else
        {
            known.ReleasingSince = step.Now;
            step.Emit(
                new Effect.Release(
                    answer.Report,
                    known.Device,
                    answer.Incident,
                    answer.Verdict,
                    answer.Result,
                    new Decision(answer.Term, step.Now)
                )
            );
        }
    }

    private void Deliver(ReportCase known, bool isLate)
    {
        if (known.Answer is { } answer && !IsAnsweredHere(known.Report.Event))
        {
            step.Emit(new Effect.Delivered(answer.Report, answer.Incident, answer.Verdict, answer.Result, isLate));
        }
    }

    /// <summary>Its caller waits for the handlers of this node, and not for the cluster (protocol.md 9).</summary>
    private static bool IsAnsweredHere(EventReport report) =>
        report
            is {
                Id.Origin: not ReportOrigin.Device,
                WindowMs: not null,
                Detail: EventDetail.OutOfMemory { Sync: true }
            };

    /// <summary>What the log is to know of the end of a word; null: nothing, or not yet.</summary>
    private static Message.Releasing? ReleasingOf(ReportCase known) =>
        known is { Outcome: { } outcome, Answer: { Incident: { } incident } answer }
            ? new Message.Releasing(incident, known.Report.Id, answer.Verdict, outcome, known.LeftAtReleaseMs)
            : null;

    private void Finish(ReportCase known, ReleaseOutcome outcome)
    {
        if (known.Outcome == ReleaseOutcome.Acked && outcome != ReleaseOutcome.Acked)
        {
            // Its waiter was let go. What became of the answer to a later copy of its word is nothing that anybody is to read.
            return;
        }

        known.Outcome = outcome;
        known.LeftAtReleaseMs = LeftMs(known.Report);
        step.Note(
            new DiagnosticEvent.ReleaseDone(known.Report.Id, known.Answer!.Verdict, outcome, known.LeftAtReleaseMs)
        );
        if (known.Answer.Incident is null || outcome == ReleaseOutcome.NobodyWaits)
        {
            Retire(known);
            return;
        }

        known.SendAt = step.Now;
        if (!open.ContainsKey(known.Order))
        {
            open.Add(known.Order, known);
        }

        deadlines.Note(known);
        Send(known);
    }

    private Instant DueAt(ReportCase known) =>
        !open.ContainsKey(known.Order)
            ? Instant.Never
            : Instant.Min(
                Instant.Min(known.CopyAt, known.SendAt),
                known.Answer is null && !known.WindowIsOver ? known.Report.WindowOverAt : Instant.Never
            );

    private long? LeftMs(Report report) =>
        report.WindowEnds is { } ends ? Math.Max(0, (long)(ends - step.Now).TotalMilliseconds) : null;
}
