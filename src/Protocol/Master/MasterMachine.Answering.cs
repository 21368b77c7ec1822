using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    // Voters with full disks answer, and take nothing: for days, perhaps (S12).
    private const int UncommittedMax = 4_096;

    /// <summary>The log took no entry for some word: its witness may be dead by the time that it does.</summary>
    private bool isFoldRefused;

    /// <summary>Some word for which nobody waits was kept out of the log.</summary>
    private bool isFoldPutOff;

    /// <summary>A successor is to catch up, or the voters are: what nobody waits for stays out of the log.</summary>
    private bool PutsOff => raft.AwaitsSuccessor || raft.UncommittedCount >= UncommittedMax;

    private void FoldHeld()
    {
        (isFoldRefused, isFoldPutOff) = (false, false);
        foreach (var held in poolOrder.Where(held => !held.IsForgotten).ToArray())
        {
            Fold(held);
            if (isFoldRefused)
            {
                return;
            }
        }
    }

    /// <summary>The log may have room again, or the handover be over: a dying kernel must not wait for its witness to say the word again.</summary>
    private void FoldRefused()
    {
        if (isFoldRefused || (isFoldPutOff && !PutsOff))
        {
            FoldHeld();
        }
    }

    /// <summary>Appends what a word means, if the log does not have it yet.</summary>
    private void Fold(PooledReport held)
    {
        if (PutsOff && !held.Report.IsWaitedFor && held.Report.Words.Kind.IsOnlyNoted())
        {
            isFoldPutOff = true;
            return;
        }

        var report = held.Report;
        var ageMs = Math.Max(0, (long)(outlet.Now - report.RaisedAt).TotalMilliseconds);
        long? leftMs = report.WindowEnds is { } ends ? Math.Max(0, (long)(ends - outlet.Now).TotalMilliseconds) : null;
        switch (Decide(report))
        {
            case FoldDecision.New fresh:
                DeclarePendingChannels();
                isFoldRefused |= !raft.Propose(
                    new EntryPayload.Opened(
                        fresh.Victim,
                        fresh.Life,
                        fresh.Claim,
                        report.Words.Kind,
                        report.Words,
                        ageMs,
                        leftMs,
                        Offered(
                            fresh.Victim,
                            HandlersFor(report.Words)
                                .Where(handler => NodeHandler.Serves(handler, nodes.FindNode(report.Id.Witness)))
                        )
                    )
                );
                break;
            case FoldDecision.Into into when into.Incident.Stores(report.Words.Kind):
                isFoldRefused |= !raft.Propose(
                    new EntryPayload.Reported(into.Incident.Id, report.Words, ageMs, leftMs)
                );
                break;
            case FoldDecision.Into into:
                beyondLimit.Add(into.Incident.Id);
                break;
            case FoldDecision.UnknownVictim:
                outlet.Note(new Fact.UnknownVictim(report.Id, Address(report.Words)));
                break;
            default:
                break;
        }
    }

    private FoldDecision Decide(Report report)
    {
        var decision = Fold(Appended, report);
        if (decision is not FoldDecision.Into { Incident: { IsOpen: true, Kind: EventKind.Silent } silence })
        {
            return decision;
        }

        // A cut ends with the first frames of who was behind it, and these may be his words: what he says now is not why he was silent.
        ReviewClaim(silence);
        return Fold(Appended, report);
    }

    private FoldDecision Fold(IncidentBook book, Report report) =>
        Folding.Decide(book, WithItsLife(report, book), nodes, options, PresentAt);

    /// <summary>Those that are connected where a task waits for memory have been asked there (protocol.md 9).</summary>
    private EquatableArray<HandlerDeclaration> HandlersFor(Words words) =>
        words is { WindowMs: not null, Detail: EventDetail.OutOfMemory { Sync: true } }
            ? new([
                .. HandlersFor(words.Kind).Where(handler => places.ProcessWith(words.Id.Witness, handler.Name) is null),
            ])
            : HandlersFor(words.Kind);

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
            outlet.Now < leadsSince + options.HandlerPresentWithin
            || (places.Find(name, [victim]) is { } node && !places.IsDying(node))
        );

    /// <summary>Answers the reports that can wait for their handlers no longer.</summary>
    private void AnswerDue()
    {
        while (unanswered.TakeDue(outlet.Now) is { } held)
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
        var incident = Book.FindByReport(report.Id) ?? CommittedBeyondLimit(report);
        if (incident is null)
        {
            // A word that is appended stands, whoever has left the map meanwhile. And no entry says that a victim is unknown: a master
            // that was deposed without knowing it yet must not say so by its old map.
            if (
                Appended.FindByReport(report.Id) is null
                && Folding.Victim(report.Words, nodes) is null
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
        else if (held.IsDue || outlet.Now >= held.AckBy)
        {
            SendAnswer(held, incident, Verdict.Recorded, WithoutHandlers(incident));
        }
        else
        {
            unanswered.Park(held, incident.Id, outlet.Now);
            if (report.Words.Kind.IsFatal() && desk.IsOutOfReach(incident.Id, held.AckBy))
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
        var answer = new Message.Answering(held.Report.Id, incident?.Id, verdict, result, raft.Term, outlet.Now);
        outlet.Note(new Fact.AnswerSent(held.Report.Id, incident?.Id, verdict));
        foreach (var node in held.AnswerTo)
        {
            if (node == self)
            {
                host.ToOwnReporter(answer);
            }
            else
            {
                outlet.Send(node, answer, Spread.All);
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

        var evidence = incident.Reports.Find(known => known.Words.Id == report);
        return evidence is null || evidence.Index.CompareTo(closedAt) > 0;
    }

    /// <summary>When the first of its witnesses must have an answer, of those who must later than this; never: nobody.</summary>
    public Instant AckByOf(Incident incident, Instant after)
    {
        var earliest = Instant.Never;
        foreach (var evidence in FindCommitted(incident.Id)?.Reports ?? [])
        {
            if (pool.TryGetValue(evidence.Words.Id, out var held) && held.AckBy > after)
            {
                earliest = Instant.Min(earliest, held.AckBy);
            }
        }

        return earliest;
    }

    private static string Address(Words words) =>
        words.VictimEid?.ToString() ?? words.VictimCna?.ToString() ?? words.VictimNode?.ToString() ?? "nobody";
}
