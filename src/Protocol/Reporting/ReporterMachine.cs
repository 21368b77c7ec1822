using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// The witness's side of a report: keeps it in the outbox, resends it until the master answers, and then releases (acks) the waiting
/// kernel or caller if the window is still open (protocol.md 3, 4).
/// </summary>
/// <remarks>
/// A record is a report as it is read from a device, such as sysSentry's. The kernel repeats it while it waits, and the repeats are
/// called copies. The driver matches an ack only by the record's message id (msgid), which a later event can reuse, so a stray ack can
/// release that event. Rules D1 to D3 prevent that.
/// </remarks>
internal sealed partial class ReporterMachine
{
    // How many finished reports are remembered, to recognize their copies.
    private const int DoneMax = 1000;

    // In a cluster with agents, an outbox with more reports than this is scanned at most once per StormScanEvery.
    private const int StormFrom = 64;

    /// <summary>
    /// How long after an ack an identical record is ignored (D3). The kernel repeats a record every second, and once more after the ack.
    /// If the device does not wake its reader for that last copy, we read it at the next poll, 250 ms later.
    /// </summary>
    public static readonly TimeSpan CopyWithin = TimeSpan.FromMilliseconds(1400);
    private static readonly TimeSpan StormScanEvery = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ReleasingEvery = TimeSpan.FromSeconds(1);

    private readonly NodeId self;
    private readonly ProtocolOptions options;
    private readonly StepContext step;

    // The outbox, in order of arrival.
    private readonly SortedList<long, ReportCase> open = [];

    // The reports of the outbox, and the recently finished ones in "done".
    private readonly Dictionary<ReportId, ReportCase> cases = [];
    private readonly Queue<ReportCase> done = new();
    private readonly LastRead lastRead = new();

    // Limits resends in a backlog. Reports of one priority are "crowded" if there are over 64, and are then held back to go out in turns.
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
            // An ack must go to the open device file that the record was read from, and that was closed with the old process (D1). If the
            // machine has rebooted, the stored times are from another boot's clock. We only know that the report predates this boot, and
            // treat its window as over.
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

    /// <summary>The number of reports that no master has answered yet.</summary>
    public int OutboxCount => open.Values.Count(known => known.Answer is null);

    /// <summary>The reports that <see cref="OutboxCount"/> counts, oldest first.</summary>
    public IEnumerable<Report> Unanswered =>
        open.Values.Where(static known => known.Answer is null).Select(static known => known.Report);

    public Instant NextWake
    {
        get
        {
            // The outbox has an extra place for each agent. When thousands of them fail at once, scanning it in every step costs too much,
            // so limit the rate of scans.
            if (open.Count > StormFrom && Route.AgentCount > 0)
            {
                return Instant.Max(deadlines.Earliest, scannedAt + StormScanEvery);
            }

            if (!pace.IsHolding(step.Now))
            {
                return deadlines.Earliest;
            }

            // The heap does not know which reports RepeatPace holds back, because that changes with time. Scan them all.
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

    /// <summary>
    /// Called after this process was paused. The pause does not count towards <see cref="CopyWithin"/>, because the copy that the
    /// kernel leaves behind an ack may still be unread (D3).
    /// </summary>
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

        // A record from before this process started may already have been acked, so this copy may have to go without an ack (D3).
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
            if (device is { } from)
            {
                lastRead.Discard(from, report.Id);
            }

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

    /// <summary>
    /// Reports from the device's earlier open file can no longer be acked (D1). The time for ignoring copies restarts, because the copy
    /// that an ack left behind may have stayed unread while the device was closed (D3). Only a kernel's driver leaves such a copy
    /// (<c>KeepsCopies</c>).
    /// </summary>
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

    public void OnAnswer(Message.Answering answer)
    {
        if (!cases.TryGetValue(answer.Report, out var known) || known.Answer is not null)
        {
            return;
        }

        if (answer.Verdict == Verdict.UnknownVictim && Route.VictimOf(known.Report.Event) is not null)
        {
            // We know the victim and the master does not, so the master's topology may be outdated, as after a partition. Ignore the
            // answer and keep resending until both agree.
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

    /// <summary>Takes the outcome of an <see cref="Effect.Release"/> from the I/O layer.</summary>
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

    /// <summary>
    /// The I/O layer handed back a release that was too old to carry out, usually because the process was paused. Decide again, as the
    /// window may have ended.
    /// </summary>
    public void OnReturned(Effect.Release release)
    {
        if (cases.TryGetValue(release.Report, out var known) && known.ReleasingSince is not null)
        {
            step.Note(new DiagnosticEvent.DecisionStale($"release of {release.Report}"));
            known.ReleasingSince = null;
            Release(known);
        }
    }

    /// <summary>
    /// Drops a report from the outbox once the log has its outcome. It stays if the log has an earlier outcome and we have acked since,
    /// because the ack must be recorded too.
    /// </summary>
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

    /// <summary>Makes the whole outbox due, so that the new master gets it without waiting for the resend interval.</summary>
    public void OnMasterChanged()
    {
        foreach (var known in open.Values)
        {
            Hasten(known);
        }
    }

    /// <summary>The master is reachable again. Unanswered reports whose window is still open are resent at once.</summary>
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

    /// <summary>
    /// The source has repeated a known report. If that is answered already, the source may still wait, so answer it again.
    /// </summary>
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
            // The sender repeats the report because it did not get the first answer.
            Deliver(known, isLate: false);
            return;
        }

        // An ack is being written, or its outcome has not reached us yet. This may be the copy that the kernel leaves behind it.
        if (known.ReleasingSince is { } since && step.Now - since <= CopyWithin)
        {
            return;
        }

        // The kernel leaves one identical record behind an ack, and a record from before the ack may be read after it. Acking either
        // would release a later event with the same msgid. Ignoring it is safe: a kernel that still waits sends another (D3).
        if (known.AckedAt is { } ackedAt && step.Now - ackedAt <= CopyWithin && device is not null)
        {
            step.Note(new DiagnosticEvent.CopySwallowed(known.Report.Id));
            return;
        }

        Release(known);
    }

    /// <summary>Acks the waiting kernel or caller, unless the window is over or the ack could release another event (D1, D2).</summary>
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

    /// <summary>Passes on the answer to a report that gets no ack, because nobody waits or the window is over.</summary>
    private void Deliver(ReportCase known, bool isLate)
    {
        if (known.Answer is { } answer && !IsAnsweredHere(known.Report.Event))
        {
            step.Emit(new Effect.Delivered(answer.Report, answer.Incident, answer.Verdict, answer.Result, isLate));
        }
    }

    /// <summary>
    /// Whether a local caller reported that a task waits for memory to be freed. <see cref="LocalReclaim"/> answers that instead of the
    /// master (protocol.md 9). It answers a device's record too, but that needs no check, since <see cref="Effect.Delivered"/> goes only
    /// to callers and never to a device.
    /// </summary>
    private static bool IsAnsweredHere(EventReport report) =>
        report
            is {
                Id.Origin: not ReportOrigin.Device,
                WindowMs: not null,
                Detail: EventDetail.OutOfMemory { Sync: true }
            };

    /// <summary>The outcome to record in the log; null if there is none yet, or the report has no incident.</summary>
    private static Message.Releasing? ReleasingOf(ReportCase known) =>
        known is { Outcome: { } outcome, Answer: { Incident: { } incident } answer }
            ? new Message.Releasing(incident, known.Report.Id, answer.Verdict, outcome, known.LeftAtReleaseMs)
            : null;

    /// <summary>Notes the outcome of a report. If the log must record it, the report stays in the outbox until then (L5).</summary>
    private void Finish(ReportCase known, ReleaseOutcome outcome)
    {
        if (known.Outcome == ReleaseOutcome.Acked && outcome != ReleaseOutcome.Acked)
        {
            // The waiter has already been acked. A failed attempt to ack a later copy of the report must not overwrite that outcome.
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
