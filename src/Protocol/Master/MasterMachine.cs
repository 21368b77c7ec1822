using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Turns reports into incidents, runs their handlers and answers the witnesses (protocol.md 2, 3, 8).</summary>
/// <remarks>
/// It runs on followers too, where it only keeps the reports in case this node is elected. The master decides what to append from the
/// appended state, but answers witnesses and starts handlers only from the committed state. It is "ready" once it has committed an entry
/// in its own term. AckBy is when an ack is due: the end of the report's window, less a margin for delivery.
/// </remarks>
internal sealed partial class MasterMachine : IHandlerContext
{
    private static readonly TimeSpan StormLasts = TimeSpan.FromMilliseconds(500);

    private readonly NodeId self;
    private readonly ActiveTopology activeTopology;
    private readonly INodeDirectory nodes;
    private readonly ILiveness liveness;
    private readonly StateVersions states;
    private readonly IMasterHost host;
    private readonly ProtocolOptions options;
    private readonly StepContext step;
    private readonly IReplicatedLog raft;
    private readonly UnansweredReports unanswered = new();
    private readonly ReportPool pool;
    private readonly BootRegistrar bootRegistrar;
    private readonly EntryBatcher batcher;
    private readonly OutcomeBatch outcomes;
    private readonly NotificationRequests notifications;
    private readonly HandlerPlaces places;
    private readonly HandlerDispatcher dispatcher;
    private readonly HandoverCoordinator handover;
    private readonly ConditionController conditions;
    private readonly OrderRunner orders;
    private readonly MaintenanceDrains drains;

    // The incidents about this node for which it has handed leadership over.
    private readonly HashSet<IncidentId> transferred = [];

    // The incidents that already had their maximum of reports when another arrived. Such a report is answered but not stored.
    private readonly HashSet<IncidentId> beyondLimit = [];
    private Instant leadsSince;

    // Until then, acks are backlogged and optional handlers are throttled (see HandlerSlots).
    private Instant stormUntil;

    public MasterMachine(
        NodeId self,
        ActiveTopology activeTopology,
        INodeDirectory nodes,
        ILiveness liveness,
        ProtocolOptions options,
        StepContext step,
        IReplicatedLog raft,
        StateVersions states,
        IMasterHost host
    )
    {
        (this.self, this.activeTopology, this.nodes, this.liveness) = (self, activeTopology, nodes, liveness);
        (this.options, this.step, this.raft, this.states, this.host) = (options, step, raft, states, host);
        pool = new ReportPool(activeTopology, nodes, step, raft, states, unanswered, FullIncident);
        bootRegistrar = new BootRegistrar(nodes, liveness, options, step, raft, states, pool);
        batcher = new EntryBatcher(raft, states);
        outcomes = new OutcomeBatch(step, raft, states, batcher);
        notifications = new NotificationRequests(raft, states, host);
        places = new HandlerPlaces(options, step, self, nodes, liveness, states);
        dispatcher = new HandlerDispatcher(options, step, self, places, liveness, this)
        {
            Slots = new HandlerSlots(
                () => activeTopology.Topology.Tuning[ClusterOption.HandlerCallsMax],
                () => step.Now < stormUntil
            ),
        };
        handover = new HandoverCoordinator(self, activeTopology, options, step, raft, states);
        conditions = new ConditionController(states, activeTopology, nodes, raft, OpenWithHandlers);
        orders = new OrderRunner(states, activeTopology, raft, conditions, host.PresenceOf);
        drains = new MaintenanceDrains(states, activeTopology, conditions, () => Clock.UnixMs(step.Now));
    }

    public EntryClock Clock { get; init; } = new();

    /// <summary>Set only if this machine's previous boot ended in an orderly shutdown.</summary>
    public SiteShutdown? Shutdown { get; set; }

    private ClusterState State => states.Committed;

    private ClusterState Appended => states.Appended;

    /// <summary>The handlers that have calls waiting for a slot, and how many.</summary>
    public EquatableArray<(string Handler, int Calls)> QueuedCalls => dispatcher.Slots.Queued;

    /// <summary>
    /// The required handlers that no node has offered lately. Empty on a follower; a new master may not have heard of all yet.
    /// </summary>
    public EquatableArray<string> MissingHandlers =>
        raft.IsReady
            ? new([
                .. State
                    .Handlers.Where(one => one.Value.Handler.Required && places.Find(one.Key) is null)
                    .Select(static one => one.Key),
            ])
            : [];

    public Instant NextWake
    {
        get
        {
            if (!raft.IsReady)
            {
                return Instant.Never;
            }

            var wake = Instant.Min(Instant.Min(dispatcher.NextWake, nextReview), outcomes.NextWake);
            return Instant.Min(wake, Instant.Min(handover.NextWake, unanswered.NextWake));
        }
    }

    /// <summary>Takes a witness's report, or a repeat of it.</summary>
    /// <param name="from">The member that sent it; null for this node.</param>
    public void OnReport(Report report, NodeId? from = null)
    {
        if (!report.Event.Kind.IsReportable())
        {
            return;
        }

        if (pool.Find(report.Id) is { } held)
        {
            held.IsForgotten = false;
            if (report.RaisedAt < held.Report.RaisedAt)
            {
                // A delay in transit can only make a report look younger, so the earliest time is the best.
                held.Report = held.Report with { RaisedAt = report.RaisedAt };
            }

            if (report.WindowEnds is { } ends && held.Report.WindowEnds is { } known && ends < known)
            {
                // For the same reason, a copy may shorten the window but never extend it.
                held.Report = held.Report with { WindowEnds = ends };
            }
        }
        else
        {
            held = new PooledReport(report, step.Now);
            pool.Add(held);
            pool.Prune();
            step.Note(new DiagnosticEvent.ReportReceived(report.Id, report.Id.Witness));
        }

        if (report.Id.Witness.IsAgent && !held.AnswerTo.Contains(from ?? self))
        {
            held.AnswerTo.Add(from ?? self);
        }

        // A repeat means that the witness still needs an answer, even if one was sent before.
        if (unanswered.Add(held))
        {
            held.AskedAt = step.Now;
        }

        if (unanswered.IsBacklogged && report.IsWaitedFor && report.Event.Kind.IsFatal())
        {
            stormUntil = step.Now + StormLasts;
        }

        if (raft.IsLeader)
        {
            Correlate(held);
            Answer(held);
        }
    }

    /// <summary>A node announces its boot and the handlers that are connected to it.</summary>
    /// <param name="reportedAt">When the message left the node, as far as this process can tell.</param>
    public void OnPresence(NodeId node, Message.Presence presence, Instant reportedAt)
    {
        if (!raft.IsLeader || bootRegistrar.IsStale(node, presence.Boot, reportedAt))
        {
            return;
        }

        places.Note(node, presence.Process, presence.Handlers, step.Now - reportedAt);
        bootRegistrar.OnPresence(node, presence, reportedAt);
        dispatcher.Wake(raft.Term);
    }

    /// <inheritdoc cref="BootRegistrar.OnCommitted"/>
    public void NoteBoots(IEnumerable<Entry> committed) => bootRegistrar.OnCommitted(committed);

    /// <inheritdoc cref="OutcomeBatch.IsRecorded"/>
    public static bool IsRecorded(Incident incident, Message.Releasing releasing) =>
        OutcomeBatch.IsRecorded(incident, releasing);

    /// <inheritdoc cref="OutcomeBatch.Add"/>
    public void OnReleasing(Message.Releasing releasing) => outcomes.Add(releasing);

    /// <inheritdoc cref="OutcomeBatch.AppendIfDue"/>
    public void AppendOutcomes() => outcomes.AppendIfDue(unanswered.HasUndecided, stormUntil);

    /// <summary>Takes a handler's answer from the node on which it ran.</summary>
    public void OnHandlerAnswer(NodeId from, Message.HandlerAnswer answer)
    {
        if (raft.IsReady)
        {
            // A required handler's deadline is capped by AckBy, so its timeout can arrive just as the ack is due. Answer the witness first,
            // so that the ack does not wait for the verdict's commit (H4).
            AnswerDue();
            dispatcher.OnAnswer(from, answer, raft.Term);
        }
    }

    /// <summary>Validates a request of an operator or program, and appends it.</summary>
    /// <returns>The refusal; empty if the request was appended or is already satisfied.</returns>
    public MasterReply OnProposal(EntryPayload proposal)
    {
        if (!raft.IsReady)
        {
            return MasterReply.Changing;
        }

        switch (proposal)
        {
            case EntryPayload.Closed closed:
                if (!Appended.Incidents.TryGetValue(closed.Incident, out var incident))
                {
                    return $"no incident {closed.Incident}";
                }

                return !incident.IsOpen || raft.Propose(closed) ? "" : MasterReply.Busy;
            case EntryPayload.HoldDecided { IsHeld: false } release:
                return SilenceHold.IsReleased(Appended, release) ? "" : Take(release);
            case EntryPayload.HandlerDeclared declared:
                return OnDeclared(declared);
            case EntryPayload.HandoverAsked asked:
                return handover.OnProposal(asked);
            case EntryPayload.HandlerDropped dropped:
                return OnDropped(dropped);
            case EntryPayload.Notified or EntryPayload.ChannelDeclared or EntryPayload.Muted or EntryPayload.Unmuted:
                return notifications.Decide(proposal);
            case EntryPayload.Revoked revoked:
                return Appended.Revocations.Decide(revoked, entry => raft.Propose(entry));
            case EntryPayload.SessionEnded end:
                return Appended.Revocations.Sessions.Decide(end, entry => raft.Propose(entry));
            case EntryPayload.ConditionRequested request:
                return conditions.Decide(request);
            case EntryPayload.OrderRequested request:
                return orders.Decide(request);
            case EntryPayload.SchedulerSeen seen:
                return conditions.IsBusy ? MasterReply.Busy : SchedulerRules.Decide(Appended, seen, raft);
            case EntryPayload.AccessChecked tested:
                return ProofIndex.Decide(Appended, tested, entry => raft.Propose(entry));
            case EntryPayload.BootDescribed described:
                return BootIndex.Decide(Appended, described, entry => raft.Propose(entry));
            case EntryPayload.Opened { IsFoundAtBoot: true } ended:
                notifications.DeclarePendingChannels();
                return UncleanEnd.Decide(Appended, ended, IncidentsSurvived(ended.Victim, ended.Boot), entry =>
                    raft.Propose(entry)
                );
            case EntryPayload.Attached or EntryPayload.Audited:
                return AttachmentRules.Decide(Appended, proposal, entry => raft.Propose(entry));
            case EntryPayload.AgentJoinRequested join:
                if (AgentRules.EndsBootOf(Appended, activeTopology.Topology, join) is { } rebooted)
                {
                    TryOpenShutdown(rebooted);
                }

                return AgentRules.Decide(states, activeTopology.Topology, raft, join);
            case EntryPayload.NodesDeclared nodesDeclared:
                return InventoryRules.Decide(states, activeTopology.Topology, raft, nodesDeclared);
            default:
                return $"{proposal.GetType().Name} is not a supported request";
        }
    }

    /// <summary>Applies an entry that this leader has appended, so that the next report is correlated with it before it commits.</summary>
    public void OnAppended(Entry entry) => states.Appended = Appended.Apply(entry, step.Now);

    public void OnLeadership(bool leads)
    {
        dispatcher.Clear();
        unanswered.UnparkAll();
        handover.Clear();
        outcomes.Clear();
        if (!leads)
        {
            return;
        }

        leadsSince = step.Now;
        states.Appended = State;
        foreach (var entry in raft.Uncommitted)
        {
            states.Appended = Appended.Apply(entry, step.Now);
        }

        CorrelateHeld();
    }

    /// <summary>Takes committed entries. A ready master sends the answers and starts the handlers that waited for them.</summary>
    public void OnCommitted(EquatableArray<Entry> entries)
    {
        bootRegistrar.OnCommitted(entries);
        pool.OnCommitted(entries);
        if (!raft.IsReady)
        {
            return;
        }

        var hasAnswered = false;
        foreach (var entry in entries)
        {
            conditions.OnCommitted(entry);
            drains.OnCommitted(entry);
            switch (entry.Payload)
            {
                case EntryPayload.NoOp when entry.Term == raft.Term:
                    OnReady(entry.Index);
                    break;
                case EntryPayload.Opened opened:
                    if (opened is { Kind: EventKind.Silent, IsFoundAtBoot: false, Victim.IsAgent: false })
                    {
                        OnSilent(opened.Victim, opened.Boot);
                    }

                    AnnounceOpened(new IncidentId(entry.Index), opened);
                    AnswerOnce();

                    // The report may have been parked before its handler calls were queued. Check again whether they can start in time.
                    AnswerEach(unanswered.ParkedFor(new IncidentId(entry.Index)));
                    break;
                // No handler runs on an agent, so only this one incident needs waking. Thousands of these entries may come in a row.
                case EntryPayload.Reported reported
                    when FindCommitted(reported.Incident) is { Victim.IsAgent: true } incident:
                    AnswerOnce();
                    dispatcher.Wake(incident.Id, raft.Term);
                    break;
                case EntryPayload.FellSilent fell
                    when FindCommitted(fell.Incident) is { Victim.IsAgent: true } incident:
                    dispatcher.Wake(incident.Id, raft.Term);
                    break;
                case EntryPayload.Reported reported:
                    AnswerOnce();
                    dispatcher.Wake(raft.Term);
                    dispatcher.Wake(reported.Incident, raft.Term);
                    break;
                case EntryPayload.HoldDecided { IsHeld: false } released:
                    foreach (var id in released.Incidents)
                    {
                        dispatcher.Wake(id, raft.Term);
                    }

                    break;
                case EntryPayload.Answered answered:
                    AnswerEach(unanswered.ParkedFor(answered.Incident));
                    dispatcher.Wake(answered.Incident, raft.Term);
                    break;
                case EntryPayload.FellSilent fell when FindCommitted(fell.Incident) is { } incident:
                    OnSilent(incident.Victim, fell.Boot);
                    dispatcher.Wake(incident.Id, raft.Term);
                    break;
                case EntryPayload.HandoverAsked asked when entry.Term == raft.Term:
                    handover.Begin(asked);
                    break;
                default:
                    break;
            }
        }

        CorrelateRefused();
        orders.Continue();
        conditions.Review();
        drains.Review();

        // The committed state already includes the whole batch, so one pass over the unanswered reports is enough. With a backlog, one pass
        // for each entry would delay the master's heartbeats.
        void AnswerOnce()
        {
            if (!hasAnswered)
            {
                hasAnswered = true;
                AnswerEach(unanswered.Undecided());
            }
        }
    }

    /// <summary>Handles the deadlines of acks and handlers, and reviews nodes and open incidents once per heartbeat interval.</summary>
    public void Wake()
    {
        if (!raft.IsReady)
        {
            return;
        }

        AnswerEach(unanswered.Undecided());
        AnswerDue();

        // Many kinds of entry can close an incident, so poll the parked reports instead of reacting to each kind.
        AnswerEach(unanswered.NextTurn());
        dispatcher.Wake(raft.Term);
        handover.Wake();
        if (step.Now >= nextReview)
        {
            nextReview = step.Now + options.HeartbeatEvery;
            Review();
            orders.Continue();
            conditions.Review();
            drains.Review();
        }
    }

    /// <summary>
    /// Takes back a handler start or an alarm that was too old to carry out, as after a pause of this process, and decides it again.
    /// </summary>
    public void OnReturned(Effect effect)
    {
        if (!raft.IsReady)
        {
            return;
        }

        if (effect is Effect.StartHandler start)
        {
            step.Note(new DiagnosticEvent.DecisionStale($"start of {start.Call.Handler}"));
            dispatcher.OnReturned(start.Call, raft.Term);
        }
        else if (effect is Effect.Alarm alarm)
        {
            step.Note(new DiagnosticEvent.DecisionStale($"alarm of incident {alarm.Incident}"));
            step.Emit(alarm with { Decision = new Decision(raft.Term, step.Now) });
        }
    }

    public Incident? FindCommitted(IncidentId id) => State.Incidents.GetValueOrDefault(id);

    // After a loss of quorum, the log can get an old panic before it gets the victim's next boot. Ask liveness as well as the log, or the
    // handlers would fence a node that has already rebooted (H3).
    public bool? IsBack(Incident incident)
    {
        if (raft.MayBeReplaced)
        {
            return null;
        }

        if (incident.Kind == EventKind.Silent && !IsSilent(incident))
        {
            return true;
        }

        // Events that are closed at once are exempt: a memory fault outlasts the boot, and its handler does not harm the next one.
        if (
            (incident.IsOpen || incident.Kind == EventKind.PowerOff)
            && liveness.AnnouncedBoot(incident.Victim) is { } announced
            && State.IsFollowed(
                incident,
                announced,
                liveness.AnnouncedDisk(incident.Victim),
                liveness.LivedAt(incident.Victim, announced)
            )
        )
        {
            // If the later boot has gone silent too, the handlers need not wait for it to register.
            return liveness.IsThere(incident.Victim);
        }

        return bootRegistrar.MayBeFollowed(incident) ? null : false;
    }

    // With slow disks or after a failover, the node may be heard again before the log says so.
    public bool IsSilent(Incident incident) =>
        incident.FellSilent
        && !(liveness.AnnouncedBoot(incident.Victim) == incident.Boot && liveness.IsHeard(incident.Victim));

    private MasterReply Take(EntryPayload proposal) => raft.Propose(proposal) ? "" : MasterReply.Busy;

    private bool OpenWithHandlers(EntryPayload.Opened opened)
    {
        notifications.DeclarePendingChannels();
        return raft.Propose(opened with { Handlers = HandlersFor(opened.Kind) });
    }

    /// <summary>Records a missing agent as shut down, and not as failed, if it went down while the servers were off (F7).</summary>
    /// <returns>False if that does not explain why the node is gone.</returns>
    private bool TryOpenShutdown(NodeId node)
    {
        if (Shutdown?.EndOf(Appended, node) is not { } opened)
        {
            return false;
        }

        notifications.DeclarePendingChannels();
        raft.Propose(opened with { SurvivedIncidents = IncidentsSurvived(node, opened.Boot) });
        return true;
    }

    private void OnSilent(NodeId node, BootIdentity boot)
    {
        // With slow disks, the node may be back before its silence commits. Its handlers are then still there.
        if (liveness.AnnouncedBoot(node) != boot || !liveness.IsHeard(node))
        {
            dispatcher.OnSilent(node);
        }

        dispatcher.Wake(raft.Term);
    }

    private MasterReply OnDeclared(EntryPayload.HandlerDeclared declared)
    {
        if (Appended.Handlers.TryGetValue(declared.Handler.Name, out var known))
        {
            return known.Handler == declared.Handler ? "" : Take(declared);
        }

        return Appended.Handlers.Count < HandlerDeclaration.CountMax
            ? Take(declared)
            : $"{Appended.Handlers.Count} handlers are declared, and the limit is {HandlerDeclaration.CountMax}: "
                + "drop unused ones (rasctl handlers drop NAME)";
    }

    private MasterReply OnDropped(EntryPayload.HandlerDropped dropped)
    {
        if (!Appended.Handlers.ContainsKey(dropped.Name))
        {
            return "";
        }

        if ((places.Find(dropped.Name) ?? places.FindAway(dropped.Name)) is { } holder)
        {
            return $"{nodes.NameOf(holder)} still has this handler: remove it from that node's configuration and reload rasd there first";
        }

        return Take(dropped);
    }

    private void OnReady(LogIndex firstOfTerm)
    {
        foreach (var incident in State.Incidents.Values)
        {
            dispatcher.Begin(incident, raft.Term, firstOfTerm);
        }

        AnswerEach(unanswered.Undecided());
    }

    private void AnnounceOpened(IncidentId id, EntryPayload.Opened opened)
    {
        var incident = State.Incidents[id];

        // Only the master of the term that opened the incident raises the alarm, so there is one alarm. A later master answers the
        // witnesses and starts the remaining handlers (see OnReady).
        if (incident.OpenedIn == raft.Term)
        {
            dispatcher.Begin(incident, raft.Term, id.Index);

            // Operators page on the alarm's log line, and conditions should not trigger those pages.
            if (opened is { Condition: null, Kind: not EventKind.Scheduler })
            {
                step.Emit(new Effect.Alarm(id, opened.Victim, opened.Kind, new Decision(raft.Term, step.Now)));
            }
        }

        if (opened.Victim == self)
        {
            StepAside();
        }
    }

    /// <summary>If this master is reported to be failing, hands leadership over before it dies, so that no election timeout is needed.</summary>
    /// <remarks>It does so once for each incident. A leader appends nothing during a transfer, so it must not keep retrying.</remarks>
    private void StepAside()
    {
        if (
            State.OpenFatal(self) is { Reports.Count: > 0 } incident
            && IsCurrentBoot(incident)
            && !transferred.Contains(incident.Id)
            && raft.TransferAway()
        )
        {
            transferred.Add(incident.Id);
        }
    }

    public bool OnHandlersCompleted(Incident incident, EquatableArray<HandlerResult> results)
    {
        if (Appended.Incidents.GetValueOrDefault(incident.Id)?.Kind != incident.Kind)
        {
            // An uncommitted report has escalated the incident, for example from silent to panic. That may call more required handlers.
            return false;
        }

        var verdict = Verdict.Handled;
        ulong result = 0;
        var isAnyRequired = incident.RequiresHandlers;
        foreach (var answer in results)
        {
            // If any handler is required, an optional one that fails or is late does not affect the verdict.
            var counts = !isAnyRequired || incident.Handlers.Any(one => one.Required && one.Name == answer.Handler);
            if (counts && answer.Outcome != HandlerOutcome.Done && !XalarmHandlers.IsExcused(answer, State))
            {
                verdict = Verdict.Failed;
            }

            // For an OOM, each result is a number of freed pages, so they add up. For a power-off, any result but 0 is a veto.
            result = incident.Kind switch
            {
                EventKind.OutOfMemory => result + answer.Result,
                EventKind.PowerOff when !counts => result,
                _ => Math.Max(result, answer.Result),
            };
        }

        if (incident.Kind == EventKind.PowerOff && !isAnyRequired)
        {
            // Only required handlers can veto. Without any, the first request was already granted at once, and the verdict must agree.
            result = 0;
        }
        else if (incident.Kind == EventKind.PowerOff && verdict == Verdict.Failed && result == 0)
        {
            // A required handler that failed or did not answer vetoes the power-off, as in sysSentry.
            result = 1;
        }

        return raft.Propose(new EntryPayload.Answered(incident.Id, verdict, result, results));
    }
}
