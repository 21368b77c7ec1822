using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    // Voters with full disks answer, and take nothing: for days, perhaps (S12).
    private const int UncommittedMax = 4_096;

    /// <summary>The log took no entry for some word: its witness may be dead by the time that it does.</summary>
    private bool isCorrelationRefused;

    /// <summary>Some word for which nobody waits was kept out of the log.</summary>
    private bool isCorrelationDeferred;

    /// <summary>A successor is to catch up, or the voters are: what nobody waits for stays out of the log.</summary>
    private bool PutsOff => raft.AwaitsSuccessor || raft.UncommittedCount >= UncommittedMax;

    private void CorrelateHeld()
    {
        (isCorrelationRefused, isCorrelationDeferred) = (false, false);
        foreach (var held in pool.All.Where(held => !held.IsForgotten).ToArray())
        {
            Correlate(held);
            if (isCorrelationRefused)
            {
                return;
            }
        }
    }

    /// <summary>The log may have room again, or the handover be over: a dying kernel must not wait for its witness to say the word again.</summary>
    private void CorrelateRefused()
    {
        if (isCorrelationRefused || (isCorrelationDeferred && !PutsOff))
        {
            CorrelateHeld();
        }
    }

    /// <summary>Appends what a word means, if the log does not have it yet.</summary>
    private void Correlate(PooledReport held)
    {
        if (PutsOff && !held.Report.IsWaitedFor && held.Report.Event.Kind.IsOnlyNoted())
        {
            isCorrelationDeferred = true;
            return;
        }

        var report = held.Report;
        var ageMs = Math.Max(0, (long)(step.Now - report.RaisedAt).TotalMilliseconds);
        long? leftMs = report.WindowEnds is { } ends ? Math.Max(0, (long)(ends - step.Now).TotalMilliseconds) : null;
        switch (Decide(report))
        {
            case CorrelationDecision.New fresh:
                notifications.DeclarePendingChannels();
                isCorrelationRefused |= !raft.Propose(
                    new EntryPayload.Opened(
                        fresh.Victim,
                        fresh.Boot,
                        fresh.SurvivedIncidents,
                        report.Event.Kind,
                        report.Event,
                        ageMs,
                        leftMs,
                        Offered(
                            fresh.Victim,
                            HandlersFor(report.Event)
                                .Where(handler => NodeHandler.Serves(handler, nodes.FindNode(report.Id.Witness)))
                        )
                    )
                );
                break;
            case CorrelationDecision.Into into when into.Incident.Stores(report.Event.Kind):
                isCorrelationRefused |= !raft.Propose(
                    new EntryPayload.Reported(into.Incident.Id, report.Event, ageMs, leftMs)
                );
                break;
            case CorrelationDecision.Into into:
                beyondLimit.Add(into.Incident.Id);
                break;
            case CorrelationDecision.UnknownVictim:
                step.Note(new DiagnosticEvent.UnknownVictim(report.Id, Address(report.Event)));
                break;
            case CorrelationDecision.Known:
                break;
        }
    }

    private CorrelationDecision Decide(Report report)
    {
        var decision = Correlate(Appended, report);
        if (decision is not CorrelationDecision.Into { Incident: { IsOpen: true, Kind: EventKind.Silent } silence })
        {
            return decision;
        }

        // A cut ends with the first frames of who was behind it, and these may be his words: what he says now is not why he was silent.
        ReviewFatalIncident(silence);
        return Correlate(Appended, report);
    }

    private CorrelationDecision Correlate(ClusterState state, Report report) =>
        Correlation.Decide(state, bootRegistry.WithAnnouncedBoot(report, state), nodes, options, bootRegistry.PresentAt);

    /// <summary>Those that are connected where a task waits for memory have been asked there (protocol.md 9).</summary>
    private EquatableArray<HandlerDeclaration> HandlersFor(EventReport report) =>
        report is { WindowMs: not null, Detail: EventDetail.OutOfMemory { Sync: true } }
            ? new([
                .. HandlersFor(report.Kind)
                    .Where(handler => places.ProcessWith(report.Id.Witness, handler.Name) is null),
            ])
            : HandlersFor(report.Kind);

    /// <summary>Also those of the kinds into which the claim may grow: a machine that hangs falls silent before its watchdog has it panic.</summary>
    private EquatableArray<HandlerDeclaration> HandlersFor(EventKind kind)
    {
        var handlers = new List<HandlerDeclaration>();
        foreach (var (declaration, _) in Appended.Handlers.Values)
        {
            foreach (var wanted in declaration.Kinds)
            {
                if (kind.MayBecome(wanted))
                {
                    handlers.Add(declaration);
                    break;
                }
            }
        }

        // Masters of earlier versions declared any number. The answer waits for those that are required.
        return handlers.Count <= HandlerDeclaration.CountMax
            ? new([.. handlers])
            : new([.. handlers.OrderByDescending(handler => handler.Required).Take(HandlerDeclaration.CountMax)]);
    }

    // A new master does not know yet which nodes offer a handler.
    private EquatableArray<HandlerDeclaration> Offered(NodeId victim, IEnumerable<HandlerDeclaration> handlers) =>
        XalarmHandlers.Resolve(handlers, name =>
            step.Now < leadsSince + options.HandlerPresentWithin
            || (places.Find(name, [victim]) is { } node && !places.IsDying(node))
        );

    /// <summary>Answers the reports that can wait for their handlers no longer.</summary>
    private void AnswerDue()
    {
        while (unanswered.TakeDue(step.Now) is { } held)
        {
            held.IsDue = true;
            Answer(held);
        }
    }

    private void AnswerEach(PooledReport[] reports)
    {
        foreach (var held in reports)
        {
            Answer(held);
        }
    }

    /// <summary>Answers a witness, if the committed log says what (S5) and the time has come (H4).</summary>
    private void Answer(PooledReport held)
    {
        if (!raft.IsReady)
        {
            return;
        }

        var report = held.Report;
        var incident = State.FindByReport(report.Id) ?? CommittedBeyondLimit(report);
        if (incident is null)
        {
            // A word that is appended stands, whoever has left the map meanwhile. And no entry says that a victim is unknown: a master
            // that was deposed without knowing it yet must not say so by its old map.
            if (
                Appended.FindByReport(report.Id) is null
                && Correlation.Victim(report.Event, nodes) is null
                && raft.HasLedAt(held.AskedAt)
            )
            {
                SendAnswer(held, null, Verdict.UnknownVictim, 0);
            }

            unanswered.Unpark(held);
            return;
        }

        if (IsLateEvidence(incident, report.Id))
        {
            SendAnswer(held, incident, Verdict.Closed, WithoutHandlers(incident));
        }
        else if (incident.IsAnswered)
        {
            SendAnswer(held, incident, incident.Verdict, incident.Result);
        }
        else if (!incident.RequiresHandlers || report.WindowEnds is null || incident.IsOver)
        {
            SendAnswer(held, incident, Verdict.Recorded, WithoutHandlers(incident));
        }
        else if (held.IsDue || step.Now >= held.AckBy)
        {
            SendAnswer(held, incident, Verdict.Recorded, WithoutHandlers(incident));
        }
        else
        {
            unanswered.Park(held, incident.Id, step.Now);
            if (report.Event.Kind.IsFatal() && dispatcher.IsOutOfReach(incident.Id, held.AckBy))
            {
                held.IsDue = true;
                unanswered.NoteAnsweredEarly();
                SendAnswer(held, incident, Verdict.Recorded, WithoutHandlers(incident));
            }
        }
    }

    /// <summary>Nothing but a veto is safe to say for handlers that have not spoken, also where the incident was closed meanwhile.</summary>
    private static ulong WithoutHandlers(Incident incident) =>
        incident.Kind != EventKind.PowerOff ? 0
        : incident.IsAnswered ? incident.Result
        : incident.RequiresHandlers ? 1UL
        : 0;

    private void SendAnswer(PooledReport held, Incident? incident, Verdict verdict, ulong result)
    {
        unanswered.Remove(held);
        var answer = new Message.Answering(held.Report.Id, incident?.Id, verdict, result, raft.Term, step.Now);
        step.Note(new DiagnosticEvent.AnswerSent(held.Report.Id, incident?.Id, verdict));
        foreach (var node in held.AnswerTo)
        {
            if (node == self)
            {
                host.ToOwnReporter(answer);
            }
            else
            {
                step.Send(node, answer, Spread.All);
            }
        }
    }

    /// <summary>Beyond the limit of stored words, the incident itself is what the answer stands on.</summary>
    /// <remarks>Not for a word that is appended and waits for its own commit.</remarks>
    private Incident? CommittedBeyondLimit(Report report) =>
        beyondLimit.Count > 0
        && Appended.FindByReport(report.Id) is null
        && FullIncident(report) is { } incident
        && beyondLimit.Contains(incident.Id)
            ? incident
            : null;

    /// <summary>F4: the word was appended after the incident had closed.</summary>
    private static bool IsLateEvidence(Incident incident, ReportId report)
    {
        if (incident.ClosedAt is not { } closedAt || incident.Closed == CloseReason.Noted)
        {
            return false;
        }

        var recorded = incident.Reports.Find(known => known.Report.Id == report);
        return recorded is null || recorded.Index.CompareTo(closedAt) > 0;
    }

    /// <summary>When the first of its witnesses must have an answer, of those who must later than this; never: nobody.</summary>
    public Instant AckByOf(Incident incident, Instant after)
    {
        var earliest = Instant.Never;
        foreach (var recorded in FindCommitted(incident.Id)?.Reports ?? [])
        {
            if (pool.Find(recorded.Report.Id) is { } held && held.AckBy > after)
            {
                earliest = Instant.Min(earliest, held.AckBy);
            }
        }

        return earliest;
    }

    private static string Address(EventReport report) =>
        report.VictimEid?.ToString() ?? report.VictimCna?.ToString() ?? report.VictimNode?.ToString() ?? "nobody";
}
