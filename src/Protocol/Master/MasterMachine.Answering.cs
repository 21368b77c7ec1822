using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    // Voters with full disks still answer the leader but store nothing, perhaps for days, so the uncommitted log needs a limit (S12).
    // Beyond it, the events that a node survives and that nobody waits for stay in the pool.
    private const int UncommittedMax = 4_096;

    /// <summary>The log refused a report. Retry it ourselves, because its witness may be dead by the time the log has room.</summary>
    private bool isCorrelationRefused;

    /// <summary>A non-fatal report that no kernel waits for was kept out of the log; see <see cref="IsDeferring"/>.</summary>
    private bool isCorrelationDeferred;

    /// <summary>A handover is being prepared or too much is uncommitted, so the log should not grow by reports that can wait.</summary>
    private bool IsDeferring => raft.AwaitsSuccessor || raft.UncommittedCount >= UncommittedMax;

    /// <summary>Appends the pooled reports that the log lacks, oldest first, until the log refuses one.</summary>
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

    /// <summary>Retries refused and deferred reports, so that a dying kernel does not have to wait for its witness to resend.</summary>
    private void CorrelateRefused()
    {
        if (isCorrelationRefused || (isCorrelationDeferred && !IsDeferring))
        {
            CorrelateHeld();
        }
    }

    /// <summary>Appends the report to a new or an existing incident, unless the log already has it.</summary>
    private void Correlate(PooledReport held)
    {
        if (IsDeferring && !held.Report.IsWaitedFor && held.Report.Event.Kind.IsOnlyNoted())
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

        // After a partition, the node's own report may be among the first frames to arrive. A reboot that it announces now does not explain
        // its earlier silence. So first close that incident if the node is heard again, and then correlate once more.
        ReviewFatalIncident(silence);
        return Correlate(Appended, report);
    }

    private CorrelationDecision Correlate(ClusterState state, Report report) =>
        Correlation.Decide(
            state,
            bootRegistrar.WithAnnouncedBoot(report, state),
            nodes,
            options,
            bootRegistrar.PresentAt
        );

    /// <summary>The handlers for a report. In a synchronous OOM, where a task waits for memory, the witness has already called its own
    /// handlers, so those are left out (protocol.md 9).</summary>
    private EquatableArray<HandlerDeclaration> HandlersFor(EventReport report) =>
        report is { WindowMs: not null, Detail: EventDetail.OutOfMemory { Sync: true } }
            ? new([
                .. HandlersFor(report.Kind)
                    .Where(handler => places.ProcessWith(report.Id.Witness, handler.Name) is null),
            ])
            : HandlersFor(report.Kind);

    /// <summary>The handlers of this kind, and of the kinds to which the incident may escalate (H2).</summary>
    /// <remarks>The list is fixed when the incident opens, and a node that hangs is unresponsive before its watchdog makes it panic.</remarks>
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

        // Earlier releases did not limit the number of handlers. If there are too many, keep the required ones, for which the ack waits.
        return handlers.Count <= HandlerDeclaration.CountMax
            ? new([.. handlers])
            : new([.. handlers.OrderByDescending(handler => handler.Required).Take(HandlerDeclaration.CountMax)]);
    }

    // The handlers that stand for sysSentry's xalarm clients may be tentative (see XalarmHandlers). Leave those out unless a healthy node
    // other than the victim offers them, since the ack would wait for them. A new master keeps them: it does not know yet who offers what.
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

    /// <summary>Answers a witness once the committed log determines the answer (S5) and no handler is worth waiting for (H4).</summary>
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
            // An appended report will get its incident, even if the victim has left the topology since. "Unknown victim" is the only answer
            // that no committed entry backs, so a majority must have confirmed this leader since the witness asked (F5). Otherwise a
            // deposed master could answer from a stale topology.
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
            // Keep the report until the verdict or until its ack is due. In a storm, ack at once if the handlers cannot start by then.
            unanswered.Park(held, incident.Id, step.Now);
            if (report.Event.Kind.IsFatal() && dispatcher.IsOutOfReach(incident.Id, held.AckBy))
            {
                held.IsDue = true;
                unanswered.NoteAnsweredEarly();
                SendAnswer(held, incident, Verdict.Recorded, WithoutHandlers(incident));
            }
        }
    }

    /// <summary>The result for an answer that does not wait for the verdict. For a power-off, 1 is a veto.</summary>
    /// <remarks>If a required handler has not consented, only a veto is safe, even if the incident has been closed meanwhile.</remarks>
    private static ulong WithoutHandlers(Incident incident) =>
        incident switch
        {
            { Kind: not EventKind.PowerOff } => 0,
            { IsAnswered: true } => incident.Result,
            { RequiresHandlers: true } => 1,
            _ => 0,
        };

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

    /// <summary>The committed incident that answers a report which it is too full to store.</summary>
    /// <remarks>Null for an appended report, which must wait for its own commit.</remarks>
    private Incident? CommittedBeyondLimit(Report report) =>
        beyondLimit.Count > 0
        && Appended.FindByReport(report.Id) is null
        && FullIncident(report) is { } incident
        && beyondLimit.Contains(incident.Id)
            ? incident
            : null;

    /// <summary>Whether the report reached the log only after its incident was closed (F4).</summary>
    private static bool IsLateEvidence(Incident incident, ReportId report)
    {
        if (incident.ClosedAt is not { } closedAt || incident.Closed == CloseReason.Noted)
        {
            return false;
        }

        var recorded = incident.Reports.Find(known => known.Report.Id == report);
        return recorded is null || recorded.Index.CompareTo(closedAt) > 0;
    }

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
