namespace ClusterRas.Protocol;

/// <summary>
/// Answers a synchronous out-of-memory event, in which a task of this node waits for memory. The local handlers run at once and their
/// freed pages go into the ack, without waiting for the master or a quorum (protocol.md 9).
/// </summary>
/// <remarks>The kernel repeats its record until it is acked, and leaves one more copy behind. Acking that copy could release a later event,
/// so copies are ignored for <see cref="ReporterMachine.CopyWithin"/> after an ack (D3).</remarks>
/// <param name="process">A number that no other process has.</param>
internal sealed class LocalReclaim(StepContext step, Instant startedAt, ulong process)
{
    private const int AnsweredMax = 256;

    private readonly SortedDictionary<long, Reclaim> open = [];
    private readonly Dictionary<ReportId, Reclaim> answered = [];
    private readonly Queue<ReportId> answeredOrder = new();
    private readonly OlderRecords older = new(startedAt);

    // Numbers the handler calls. They have no incident, so the numbers are negative and cannot collide with an incident's. Handlers
    // recognize a repeated call by its number, so each process starts from a different one. The shift leaves room to count down.
    private long calls = -(long)(process >> 2);

    /// <summary>One out-of-memory event, from the start of its handlers until after its ack.</summary>
    private sealed class Reclaim(long call, Report report, DeviceRef? device, HashSet<string> waiting, Instant answerBy)
    {
        public long Call => call;

        public Report Report => report;

        public DeviceRef? Device { get; private set; } = device;

        /// <summary>
        /// The device was reopened and the record has not been read again since, so an ack could release another event (D1).
        /// </summary>
        public bool LostDevice { get; private set; }

        public void ReadAgain(DeviceRef? at) => (Device, LostDevice) = (at, false);

        public void Reopened(Instant now, DeviceRef at)
        {
            if (Device is { } from && from.Source == at.Source && from.Epoch != at.Epoch)
            {
                LostDevice = true;

                // KeepsCopies: a kernel's driver leaves a copy behind an ack, which may have stayed unread while the device was closed.
                AckedAt = at.KeepsCopies && AckedAt is not null ? now : AckedAt;
            }
        }

        public Instant? AckedAt { get; set; }

        public Instant? ReleasingSince { get; set; }

        /// <summary>The handlers that have not answered yet.</summary>
        public HashSet<string> Waiting => waiting;

        public Instant AnswerBy => answerBy;

        public ulong PagesFreed { get; set; }
    }

    public required Func<IEnumerable<HandlerDeclaration>> Handlers { get; init; }

    public Instant NextWake
    {
        get
        {
            var wake = Instant.Never;
            if (open.Count == 0)
            {
                return wake;
            }

            foreach (var reclaim in open.Values)
            {
                wake = Instant.Min(wake, reclaim.AnswerBy);
            }

            return wake;
        }
    }

    /// <param name="present">The handlers that are connected to this node.</param>
    /// <returns>False if the report is not a synchronous out-of-memory event with a waiter. The cluster answers those.</returns>
    public bool TryTake(Input.Raised raised, EquatableArray<string> present)
    {
        if (
            raised.Report.Event.Detail is not EventDetail.OutOfMemory { Sync: true }
            || raised.Report.WindowEnds is null
            || raised.Report.Event.Waiter == Waiter.Nobody
        )
        {
            return false;
        }

        // The previous process may have acked this record. Ignore it for now: if the task still waits, the kernel repeats it (D3).
        if (older.IsWithheld(step.Now, raised.Report, raised.Device))
        {
            return true;
        }

        if (open.Values.FirstOrDefault(reclaim => reclaim.Report.Id == raised.Report.Id) is { } going)
        {
            going.ReadAgain(raised.Device);
            return true;
        }

        if (answered.TryGetValue(raised.Report.Id, out var known))
        {
            OnCopy(known, raised.Device);
            return true;
        }

        var report = raised.Report.Event;
        var answerBy = raised.Report.AckBy;
        var left = answerBy - step.Now;

        // If the record was read after its ack was due, no handler starts, because none would have any time.
        var wanted = Handlers()
            .Where(handler => handler.Kinds.Contains(EventKind.OutOfMemory) && present.Contains(handler.Name))
            .Where(_ => left > TimeSpan.Zero)
            .ToList();
        var call = new IncidentId(new LogIndex(--calls));
        var started = new Reclaim(
            calls,
            raised.Report,
            raised.Device,
            [.. wanted.Select(handler => handler.Name)],
            answerBy
        );
        open.Add(calls, started);
        foreach (var handler in wanted)
        {
            var deadline = left < handler.Deadline ? left : handler.Deadline;
            step.Emit(
                new Effect.StartHandler(
                    new HandlerCall(call, handler.Name, report.Id.Witness, report.Kind, report, deadline, default),
                    new Decision(default, step.Now)
                )
            );
        }

        ReleaseIfDone(started);
        return true;
    }

    /// <returns>False if the handler's result belongs to an incident of the cluster.</returns>
    public bool OnAnswered(IncidentId call, HandlerResult result)
    {
        if (call.Index.Value >= 0)
        {
            return false;
        }

        var isOpen = open.TryGetValue(call.Index.Value, out var reclaim);
        reclaim ??= answered.Values.FirstOrDefault(known => known.Call == call.Index.Value);
        if (reclaim?.Waiting.Remove(result.Handler) == true)
        {
            // Late pages count too: the ack may have failed, and is written again.
            reclaim.PagesFreed += result.Outcome == HandlerOutcome.Done ? result.Result : 0;
            if (isOpen)
            {
                ReleaseIfDone(reclaim);
            }
        }

        return true;
    }

    /// <summary>
    /// Records from the device's earlier open file can no longer be acked (D1), and the time for ignoring copies restarts (D3).
    /// </summary>
    public void OnDeviceReopened(DeviceRef device)
    {
        older.OnDeviceReopened(step.Now, device);
        foreach (var reclaim in open.Values.Concat(answered.Values))
        {
            reclaim.Reopened(step.Now, device);
        }
    }

    /// <returns>False if the release belongs to <see cref="ReporterMachine"/>.</returns>
    public bool OnReleased(ReportId report, ReleaseOutcome outcome)
    {
        if (!answered.TryGetValue(report, out var reclaim))
        {
            return false;
        }

        reclaim.ReleasingSince = null;
        if (outcome == ReleaseOutcome.Acked)
        {
            reclaim.AckedAt = step.Now;
        }

        return true;
    }

    /// <summary>
    /// The I/O layer handed back an ack as too old to write, usually after a pause. Decides again, as the window may have ended.
    /// </summary>
    /// <returns>False if the release belongs to <see cref="ReporterMachine"/>.</returns>
    public bool OnReturned(ReportId report)
    {
        if (!answered.TryGetValue(report, out var reclaim))
        {
            return false;
        }

        step.Note(new DiagnosticEvent.DecisionStale($"release of {report}"));
        reclaim.ReleasingSince = null;
        Release(reclaim);
        return true;
    }

    /// <summary>A handler was not started because this process was paused. Starts it with the time that is left.</summary>
    /// <returns>False if the call belongs to an incident of the cluster.</returns>
    public bool OnReturned(Effect.StartHandler start)
    {
        if (start.Call.Incident.Index.Value >= 0)
        {
            return false;
        }

        // If no time is left, Wake releases the task without this handler.
        if (
            open.TryGetValue(start.Call.Incident.Index.Value, out var reclaim)
            && reclaim.AnswerBy - step.Now is var left
            && left > TimeSpan.Zero
        )
        {
            step.Note(new DiagnosticEvent.DecisionStale($"start of {start.Call.Handler}"));
            var deadline = left < start.Call.Deadline ? left : start.Call.Deadline;
            step.Emit(
                new Effect.StartHandler(start.Call with { Deadline = deadline }, new Decision(default, step.Now))
            );
        }

        return true;
    }

    /// <summary>A pause of this process does not count towards the time for ignoring copies, which may still be unread (D3).</summary>
    public void OnPaused(TimeSpan sinceLastStep)
    {
        older.OnPaused(sinceLastStep);
        foreach (var reclaim in answered.Values)
        {
            reclaim.AckedAt += sinceLastStep;
            reclaim.ReleasingSince += sinceLastStep;
        }
    }

    public void Wake()
    {
        if (open.Count == 0)
        {
            return;
        }

        foreach (var reclaim in open.Values.Where(reclaim => step.Now >= reclaim.AnswerBy).ToArray())
        {
            Finish(reclaim);
        }
    }

    private void ReleaseIfDone(Reclaim reclaim)
    {
        if (reclaim.Waiting.Count == 0)
        {
            Finish(reclaim);
        }
    }

    private void Finish(Reclaim reclaim)
    {
        open.Remove(reclaim.Call);
        answered[reclaim.Report.Id] = reclaim;
        answeredOrder.Enqueue(reclaim.Report.Id);
        if (answeredOrder.Count > AnsweredMax)
        {
            answered.Remove(answeredOrder.Dequeue());
        }

        Release(reclaim);
    }

    /// <summary>
    /// A copy during or just after an ack is the one that the kernel leaves behind, and is ignored (D3). Any other copy means that the
    /// task still waits, so it gets the stored answer again. A local caller, which has no device, leaves no copy behind.
    /// </summary>
    private void OnCopy(Reclaim reclaim, DeviceRef? device)
    {
        reclaim.ReadAgain(device);
        if (reclaim.ReleasingSince is { } since && step.Now - since <= ReporterMachine.CopyWithin)
        {
            return;
        }

        if (reclaim.AckedAt is { } at && step.Now - at <= ReporterMachine.CopyWithin && device is not null)
        {
            step.Note(new DiagnosticEvent.CopySwallowed(reclaim.Report.Id));
        }
        else
        {
            Release(reclaim);
        }
    }

    /// <remarks>The I/O layer drops the ack if a newer record has taken its msgid (D2).</remarks>
    private void Release(Reclaim reclaim)
    {
        if (reclaim.LostDevice)
        {
            // If the task still waits, its record is read again from the reopened device, and OnCopy answers it then.
            step.Note(
                new DiagnosticEvent.ReleaseDone(reclaim.Report.Id, Verdict.Handled, ReleaseOutcome.Overtaken, null)
            );
            return;
        }

        // The window ended, for example while this process was paused. The kernel has moved on, and an ack could release its next
        // event.
        if (step.Now >= reclaim.Report.WindowOverAt)
        {
            step.Note(new DiagnosticEvent.WindowEnded(reclaim.Report.Id));
            step.Emit(new Effect.WindowOver(reclaim.Report.Id));
            return;
        }

        reclaim.ReleasingSince = step.Now;
        step.Emit(
            new Effect.Release(
                reclaim.Report.Id,
                reclaim.Device,
                null,
                Verdict.Handled,
                reclaim.PagesFreed,
                new Decision(default, step.Now)
            )
        );
    }
}
