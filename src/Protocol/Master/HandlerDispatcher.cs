using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Starts handlers for committed incidents and gathers their answers (rules H1 to H5 in docs/internals/protocol.md).</summary>
/// <remarks>
/// Only a ready master uses it, which is one that has committed an entry in its own term. A handler is "called" from the log entry that
/// allows it to start: the incident's opening, its escalation to the handler's kind, or the end of a hold. The start may come much later.
/// </remarks>
internal sealed class HandlerDispatcher(
    ProtocolOptions options,
    StepContext step,
    NodeId self,
    HandlerPlaces places,
    ILiveness liveness,
    IHandlerContext context
)
{
    private readonly SortedList<IncidentId, IncidentRuns> runs = [];
    private readonly DeadlineHeap<IncidentRuns> deadlines = new(static work => work.DueAt);
    private readonly IncidentTurns turns = new();

    public HandlerSlots Slots { get; init; } =
        new(static () => ClusterOption.HandlerCallsMax.Default, static () => false);

    public Instant NextWake => deadlines.Earliest;

    /// <summary>A node was declared unresponsive, so the idempotent handlers that ran there must be started elsewhere.</summary>
    public void OnSilent(NodeId node)
    {
        if (!places.Forget(node))
        {
            return;
        }

        foreach (var work in runs.Values)
        {
            foreach (var run in work.All)
            {
                // A non-idempotent handler stays, because it may still be running behind a partition (H3).
                if (run is { Result: null, Declaration.Idempotent: true } && run.StartedAt == node)
                {
                    AbandonStart(run);
                    run.Due = step.Now;
                    deadlines.Note(work);
                }
            }
        }
    }

    /// <summary>Call when leadership changes. A new master rebuilds its runs from the log.</summary>
    public void Clear()
    {
        runs.Clear();
        Slots.Clear();
        deadlines.Clear();
    }

    /// <summary>Starts the handlers of a committed incident. A second call does nothing.</summary>
    /// <param name="firstOfTerm">This master's first entry. An earlier master may have started any handler that was called before
    /// it.</param>
    public void Begin(Incident incident, Term term, LogIndex firstOfTerm)
    {
        if (incident.Handlers.Count == 0 || incident.IsOver || runs.ContainsKey(incident.Id))
        {
            return;
        }

        var list = new List<HandlerRun>();
        runs[incident.Id] = new IncidentRuns(incident.Id, list);
        foreach (var declaration in incident.Handlers)
        {
            var run = new HandlerRun(declaration);
            if ((incident.IsAnswered || !declaration.Idempotent) && MayHaveBegun(incident, declaration, firstOfTerm))
            {
                // An earlier master may have started it. Do not repeat a non-idempotent handler (H3). After the verdict, repeat an
                // idempotent one only if that master's failure may have interrupted it.
                run.Result = new HandlerResult(
                    declaration.Name,
                    HandlerOutcome.Unknown,
                    0,
                    "the master that started it is gone"
                );
            }

            list.Add(run);
        }

        Advance(incident, term);
    }

    /// <summary>Whether an earlier master may have started the handler, and there is no reason to start it again.</summary>
    /// <remarks>A handler that needs the victim's silence cannot have started before the log recorded that. An idempotent handler without a
    /// result is started again if that master's failure may have cut it short.</remarks>
    private bool MayHaveBegun(Incident incident, HandlerDeclaration handler, LogIndex firstOfTerm) =>
        incident.CalledAt(handler) is { } calledAt
        && calledAt.CompareTo(firstOfTerm) < 0
        && (incident.FellSilent || !handler.NeedsSilence)
        && !context.IsCutShort(incident, handler);

    /// <summary>
    /// Whether every required handler without an answer is queued too far back to start in time, so the ack need not wait.
    /// </summary>
    public bool IsOutOfReach(IncidentId incident, Instant by) =>
        runs.GetValueOrDefault(incident)?.All.FindAll(static run => run is { Result: null, Declaration.Required: true })
            is { Count: > 0 } awaited
        && awaited.TrueForAll(run => Slots.IsOutOfReach(incident, run, by, step.Now));

    /// <summary>Records a handler's answer.</summary>
    /// <param name="from">The node on which it ran.</param>
    public void OnAnswer(NodeId from, Message.HandlerAnswer answer, Term term)
    {
        if (runs.TryGetValue(answer.Incident, out var work) && context.FindCommitted(answer.Incident) is { } incident)
        {
            var run = work.All.Find(known => known.Declaration.Name == answer.Result.Handler);
            if (run is { Result: null, StartedAt: not null } && Counts(run, from, answer, term))
            {
                if (answer.Result.Outcome != HandlerOutcome.Absent || !IsSoughtElsewhere(run, from))
                {
                    run.Result = answer.Result;
                }

                Advance(incident, term);
                StartQueued(term);
            }
        }
    }

    /// <summary>Gives free slots to the calls that have waited longest.</summary>
    private void StartQueued(Term term)
    {
        while (Slots.NextToStart() is { } incident)
        {
            Wake(incident, term);
        }
    }

    /// <summary>The handler had disconnected before its start. If another node has it, prepares to start it there.</summary>
    /// <remarks>That is safe even for a non-idempotent handler, because nothing ran.</remarks>
    private bool IsSoughtElsewhere(HandlerRun run, NodeId left)
    {
        run.LeftFrom.Add(left);
        if (places.Find(run.Declaration.Name, run.LeftFrom) is null)
        {
            return false;
        }

        (run.StartedAt, run.SoughtAt, run.SentStart, run.SayAt) = (null, null, null, Instant.Never);
        return true;
    }

    /// <summary>Whether an answer ends this run.</summary>
    /// <remarks>
    /// An idempotent handler may also still be running for an earlier master (H3). If that run succeeds, the work is done, since both runs
    /// are for the same incident. If it fails, ours may still succeed, so the failure is ignored. Any other handler has only one run.
    /// </remarks>
    private static bool Counts(HandlerRun run, NodeId from, Message.HandlerAnswer answer, Term term) =>
        answer.Result.Outcome == HandlerOutcome.Done
        || answer.Term == default // A sysSentry (xalarm) subscriber may ack on any node, without a call from the master.
        || (answer.Term == term && from == run.StartedAt);

    /// <summary>The I/O layer handed back a start that had waited too long, for example while this process was paused. Schedules it
    /// again.</summary>
    public void OnReturned(HandlerCall call, Term term)
    {
        if (call.Term == term && runs.TryGetValue(call.Incident, out var work))
        {
            var run = work.All.Find(known => known.Declaration.Name == call.Handler);
            if (run is { Result: null })
            {
                (run.StartedAt, run.SoughtAt) = (null, null);
                run.Due = step.Now;
                deadlines.Note(work);
            }
        }
    }

    /// <summary>Advances one incident's runs, and drops them when no work is left.</summary>
    public void Wake(IncidentId id, Term term)
    {
        if (!runs.TryGetValue(id, out var work))
        {
            return;
        }

        if (context.FindCommitted(id) is { } incident && IsWorkedOn(incident))
        {
            Advance(incident, term);
            return;
        }

        work.All.ForEach(run => Slots.Free(id, run));
        work.IsRemoved = true;
        runs.Remove(id);
    }

    /// <summary>Advances the runs that are due, and polls the others in turns: they depend on liveness, which sends no events.</summary>
    public void Wake(Term term)
    {
        List<IncidentRuns> due = [];
        while (deadlines.TakeDue(step.Now) is { } work)
        {
            due.Add(work);
        }

        foreach (var work in turns.Next(runs).Union(due))
        {
            Wake(work.Id, term);
        }

        StartQueued(term);
    }

    /// <summary>Optional handlers keep running after the verdict, until the incident is over: closed for any reason but "noted". From then
    /// on, only a missing verdict needs work.</summary>
    private bool IsWorkedOn(Incident incident) =>
        incident.IsOver
            ? !incident.IsAnswered && incident.Called.Any()
            : !incident.IsAnswered || runs[incident.Id].All.Exists(run => run.Result is null);

    private void Advance(Incident incident, Term term)
    {
        var work = runs[incident.Id];
        var list = work.All;
        foreach (var run in list)
        {
            var queue = HandlerQueue.Of(incident, run.Declaration);
            var canStart = run.Result is null && AdvanceToStart(incident, run);
            if (canStart && !Slots.IsFree(queue))
            {
                Slots.Enqueue(incident.Id, run, queue, step.Now);
                (run.SoughtAt, run.Due) = (null, Instant.Never);
                continue;
            }

            Slots.Dequeue(incident.Id, run);
            if (canStart)
            {
                SeekAndStart(incident, run, term);
            }
        }

        deadlines.Note(work);
        if (
            !incident.IsAnswered
            && !work.HasVerdict
            && incident.Called.Any()
            && list.TrueForAll(run => run.Result is not null || !IsWaitedFor(incident, run))
        )
        {
            EquatableArray<HandlerResult> results = new([
                .. list.Where(run => run.Result is not null).Select(run => run.Result!),
            ]);
            work.HasVerdict = context.OnHandlersCompleted(incident, results);
        }
    }

    /// <summary>The verdict waits for the required handlers, or for all of them if none is required.</summary>
    private static bool IsWaitedFor(Incident incident, HandlerRun run) =>
        incident.CalledAt(run.Declaration) is not null && (run.Declaration.Required || !incident.RequiresHandlers);

    /// <summary>Handles the run's timeouts and resends, and checks whether it may start.</summary>
    /// <returns>True if it has not started, and needs only a slot and a node.</returns>
    private bool AdvanceToStart(Incident incident, HandlerRun run)
    {
        var name = run.Declaration.Name;
        if (IsItsProcessGone(run) || IsBetterElsewhere(run))
        {
            AbandonStart(run);
        }

        if (run.Result is not null)
        {
            return false;
        }

        if (run.StartedAt is not null)
        {
            AwaitAnswer(incident, run);
            return false;
        }

        if (incident.CalledAt(run.Declaration) is null)
        {
            return false;
        }

        var calledAt = run.CalledAt ??= step.Now;
        var isBack = context.IsBack(incident);
        if (incident.IsOver || (!incident.IsOpen && isBack == true))
        {
            run.Result = new HandlerResult(name, HandlerOutcome.Absent, 0, "the incident was over before its start");
            return false;
        }

        if (isBack != false)
        {
            // The victim is or may be back, so start nothing against it (H3). Check again later: it may fail again before it registers.
            run.Due = step.Now + options.HeartbeatEvery;
            return false;
        }

        if (run.Declaration.NeedsSilence && !context.IsSilent(incident))
        {
            // This handler starts only once the victim's heartbeats have stopped. Keep waiting after the ack is due: the witness is then
            // answered without this handler, but the dead node must still be fenced. Only a handler that the verdict waits for times out.
            // It gets at least two heartbeat timeouts, or a short deadline would expire before silence can be detected (H4).
            run.SilenceKnownBy = Instant.Max(
                run.SilenceKnownBy,
                calledAt + (liveness.LongestSilence(incident.Victim) * 2)
            );
            run.Due = IsWaitedFor(incident, run)
                ? Instant.Max(run.SilenceKnownBy, calledAt + run.Declaration.Deadline)
                : Instant.Never;
            if (step.Now >= run.Due)
            {
                run.Result = new HandlerResult(
                    name,
                    HandlerOutcome.TimedOut,
                    0,
                    "the victim did not fall silent in time"
                );
            }

            return false;
        }

        return true;
    }

    private void SeekAndStart(Incident incident, HandlerRun run, Term term)
    {
        var name = run.Declaration.Name;
        var soughtAt = run.SoughtAt ??= step.Now;
        if (places.Find(name, run.LeftFrom) is not { } node)
        {
            run.Due = soughtAt + options.HandlerPresentWithin;
            if (places.FindAway(name) is not null)
            {
                // The rasd that had the handler may be restarting. The time allowed for the handler to connect starts once it is back.
                run.SoughtAt = null;
                run.Due = step.Now + options.HandlerPresentWithin;
            }
            else if (step.Now >= run.Due)
            {
                run.Result = new HandlerResult(name, HandlerOutcome.Absent, 0, "not connected in time");
            }

            return;
        }

        if (
            node != self
            && (places.IsDying(node) || !liveness.IsLinked(node))
            && step.Now < soughtAt + options.HandlerPresentWithin
        )
        {
            // The only candidate is failing or has no link, so wait a second for a better one (H1). The handler may be reconnecting on a
            // healthy node. A node without a link may have lost power or its rasd, and a relayed start would then be lost; a second is
            // enough to find out.
            run.Due = soughtAt + options.HandlerPresentWithin;
            return;
        }

        if (Start(incident, run, node, term))
        {
            return;
        }

        // The start could not be sent. Nothing ran, so even a non-idempotent handler may start on another node if it connects there.
        run.Due = step.Now + options.BeatEvery;
        if (step.Now >= soughtAt + run.Declaration.Deadline)
        {
            run.Result = new HandlerResult(name, HandlerOutcome.Absent, 0, "no road led to its node");
        }
    }

    private void AwaitAnswer(Incident incident, HandlerRun run)
    {
        if (step.Now >= run.Due)
        {
            run.Result = new HandlerResult(
                run.Declaration.Name,
                HandlerOutcome.TimedOut,
                0,
                "no answer by its deadline"
            );
        }
        else if (step.Now >= run.SayAt)
        {
            ResendStart(incident, run);
        }
    }

    /// <summary>
    /// When the next ack that waits for this handler is due. If none does, this is never, and the handler gets its full deadline (H5).
    /// </summary>
    private Instant AwaitedUntil(Incident incident, HandlerRun run) =>
        run.Declaration.Required && !run.WasQueued && !incident.IsAnswered
            ? context.AckByOf(incident, step.Now)
            : Instant.Never;

    /// <returns>False if there is no route to the node now.</returns>
    private bool Start(Incident incident, HandlerRun run, NodeId node, Term term)
    {
        var ackBy = AwaitedUntil(incident, run);
        var left = ackBy == Instant.Never ? run.Declaration.Deadline : ackBy - step.Now;
        var deadline = left < run.Declaration.Deadline ? left : run.Declaration.Deadline;

        var report = incident.Reports.Count > 0 ? incident.Reports[0].Report : null;
        var diagnosis = Diagnosis.Of(incident);
        var call = new HandlerCall(
            incident.Id,
            run.Declaration.Name,
            incident.Victim,
            incident.Kind,
            report,
            deadline,
            term
        )
        {
            Message = incident.Message,
            Cause = diagnosis.Cause,
            Signature = incident.Condition?.Condition.Signature ?? diagnosis.Signature,
            Condition = incident.Condition?.Condition,
            IsDumping = diagnosis.IsDumping,
        };
        if (node == self)
        {
            step.Emit(new Effect.StartHandler(call, new Decision(term, step.Now)));
        }
        else
        {
            var start = new Message.HandlerStart(call, places.ProcessWith(node, run.Declaration.Name)!.Value, step.Now);
            if (!step.Send(node, start))
            {
                return false;
            }

            run.SentStart = start;
            run.SayAt = step.Now + options.ResendEvery;
        }

        run.StartedAt = node;
        Slots.Take(HandlerQueue.Of(incident, run.Declaration), run);
        run.Due = step.Now + deadline;
        return true;
    }

    /// <summary>
    /// The node's rasd has restarted and has the handler again. It knows nothing of the call, and rejects starts sent to the old process.
    /// </summary>
    private bool IsItsProcessGone(HandlerRun run) =>
        run is { StartedAt: { } node, SentStart: { } start }
        && places.ProcessWith(node, run.Declaration.Name) is { } process
        && process != start.Process;

    /// <summary>
    /// The node's rasd has ended, and a healthy node also has the handler. Only an idempotent one may move, since it may have begun.
    /// </summary>
    private bool IsBetterElsewhere(HandlerRun run) =>
        run is { StartedAt: { } node, SentStart: { } start, Declaration: { Idempotent: true, Name: var name } }
        && places.HasEnded(node, start.Process)
        && places.Find(name) is { } other
        && !places.IsDying(other);

    private static void AbandonStart(HandlerRun run)
    {
        (run.StartedAt, run.SoughtAt, run.SentStart, run.SayAt) = (null, null, null, Instant.Never);
        if (!run.Declaration.Idempotent)
        {
            run.Result = new HandlerResult(
                run.Declaration.Name,
                HandlerOutcome.Unknown,
                0,
                "the agent that was to start it has ended"
            );
        }
    }

    /// <summary>
    /// Resends the start, because it or its answer may have been lost. A node that has already run the call only repeats the answer.
    /// </summary>
    private void ResendStart(Incident incident, HandlerRun run)
    {
        var isBack = incident.IsOver ? true : context.IsBack(incident);
        run.SayAt = step.Now + (isBack is null ? options.HeartbeatEvery : options.ResendEvery);
        if (
            isBack is not null
            && run is { StartedAt: { } node, SentStart: { } start }
            && places.ProcessWith(node, run.Declaration.Name) is not null
        )
        {
            // If the victim is back, send a deadline of zero. That still fetches the answer of a call that ran, but if the first start was
            // lost, it does not fence a healthy node.
            var left =
                isBack.Value || (run.Declaration.NeedsSilence && !context.IsSilent(incident))
                    ? TimeSpan.Zero
                    : Instant.Min(run.Due, AwaitedUntil(incident, run)) - step.Now;
            step.Send(node, start with { Call = start.Call with { Deadline = left }, DecidedAt = step.Now });
        }
    }
}
