namespace ClusterRas.Protocol;

/// <summary>A task of this node waits for memory: the handlers here answer at once, the quorum is not asked (protocol.md 9).</summary>
/// <param name="process">A number that no other process has.</param>
internal sealed class LocalReclaim(StepContext step, Instant startedAt, ulong process)
{
    private const int AnsweredMax = 256;

    private readonly SortedDictionary<long, Reclaim> open = [];
    private readonly Dictionary<ReportId, Reclaim> answered = [];
    private readonly Queue<ReportId> answeredOrder = new();
    private readonly OlderRecords older = new(startedAt);

    // Negative: these calls have no incident yet, and must not be taken for one. Handlers know a repeated call by its number, so
    // each process begins with one of its own.
    private long calls = -(long)(process >> 2);

    private sealed class Reclaim(long call, Report report, DeviceRef? device, HashSet<string> waiting, Instant answerBy)
    {
        public long Call => call;

        public Report Report => report;

        public DeviceRef? Device { get; private set; } = device;

        /// <summary>It was read at an opening of the device that is over, and not again since: an ack would be for another event.</summary>
        public bool LostDevice { get; private set; }

        public void ReadAgain(DeviceRef? at) => (Device, LostDevice) = (at, false);

        public void Reopened(Instant now, DeviceRef at)
        {
            if (Device is { } from && from.Source == at.Source && from.Epoch != at.Epoch)
            {
                LostDevice = true;
                AckedAt = at.KeepsCopies && AckedAt is not null ? now : AckedAt;
            }
        }

        public Instant? AckedAt { get; set; }

        public Instant? ReleasingSince { get; set; }

        public HashSet<string> Waiting => waiting;

        public Instant AnswerBy => answerBy;

        public ulong PagesFreed { get; set; }
    }

    /// <summary>The declared handlers.</summary>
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

    /// <summary>Takes a synchronous out-of-memory word.</summary>
    /// <returns>False: it is another word, for the cluster to answer.</returns>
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

        // A record that is read too late leaves them no time, and its task waits no more.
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

    /// <summary>A handler's answer.</summary>
    /// <returns>False: it belongs to an incident of the cluster.</returns>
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

    /// <summary>A source is at another opening (D1), where the copy that an ack has left behind may be read yet (D3).</summary>
    public void OnDeviceReopened(DeviceRef device)
    {
        older.OnDeviceReopened(step.Now, device);
        foreach (var reclaim in open.Values.Concat(answered.Values))
        {
            reclaim.Reopened(step.Now, device);
        }
    }

    /// <summary>A release of ours has been carried out.</summary>
    /// <returns>False: it is one of the reporter's.</returns>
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

    /// <summary>A release came too late out of this process: decide anew, if there is still time.</summary>
    /// <returns>False: it is one of the reporter's.</returns>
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

    /// <summary>A handler was not started, as this process stood still: it has what is left of the time.</summary>
    /// <returns>False: it is one of the cluster's.</returns>
    public bool OnReturned(Effect.StartHandler start)
    {
        if (start.Call.Incident.Index.Value >= 0)
        {
            return false;
        }

        // Who has no time left is let go by the clock.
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

    /// <summary>This process stood still: what it reads now, the kernel may have shown at any time since its last step (D3).</summary>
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

    /// <summary>As for any other record: a copy right after an ack is the kernel's own (D3), any other is answered anew.</summary>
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

    private void Release(Reclaim reclaim)
    {
        if (reclaim.LostDevice)
        {
            // Whoever still waits is read again at the new opening, and answered from memory then.
            step.Note(
                new DiagnosticEvent.ReleaseDone(reclaim.Report.Id, Verdict.Handled, ReleaseOutcome.Overtaken, null)
            );
            return;
        }

        // We were stopped for so long that its kernel has gone on: an ack now would be one for its next event.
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
