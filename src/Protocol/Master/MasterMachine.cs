using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Words coming in at a control node: held as follower; folded, committed and answered as master (protocol.md 2, 3, 8).</summary>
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
    private readonly BootRegistry bootRegistry;
    private readonly OutcomeBatch outcomes;
    private readonly NotificationRequests notifications;
    private readonly HandlerPlaces places;
    private readonly HandlerDispatcher dispatcher;
    private readonly HandoverCoordinator handover;
    private readonly ConditionController conditions;
    private readonly OrderRunner orders;
    private readonly HashSet<IncidentId> transferred = [];
    private readonly HashSet<IncidentId> beyondLimit = [];
    private Instant leadsSince;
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
        bootRegistry = new BootRegistry(nodes, liveness, options, step, raft, states, pool);
        outcomes = new OutcomeBatch(step, raft, states);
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
    }

    /// <summary>Null: this process does not follow an orderly shutdown of its machine.</summary>
    public SiteShutdown? Shutdown { get; set; }

    private ClusterState State => states.Committed;

    private ClusterState Appended => states.Appended;

    /// <summary>The handlers that have calls waiting for a slot, and how many.</summary>
    public EquatableArray<(string Handler, int Calls)> QueuedCalls => dispatcher.Slots.Queued;

    /// <summary>The required handlers that no node has offered lately. Only the master knows, and a new one not at once.</summary>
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

    /// <summary>A word of a witness, for the first time or again.</summary>
    /// <param name="from">The member that sent it; null: this one.</param>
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
                // A copy that was held on its way looks younger than the word is, and none looks older.
                held.Report = held.Report with { RaisedAt = report.RaisedAt };
            }

            if (report.WindowEnds is { } ends && held.Report.WindowEnds is { } known && ends < known)
            {
                // A later copy may lower what is left, never raise it.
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

        // The witness waits for a word of us: it has said it (again) since the last answer.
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
        if (!raft.IsLeader || bootRegistry.IsStale(node, presence.Boot, reportedAt))
        {
            return;
        }

        places.Note(node, presence.Process, presence.Handlers, step.Now - reportedAt);
        bootRegistry.OnPresence(node, presence, reportedAt);
        dispatcher.Wake(raft.Term);
    }

    /// <inheritdoc cref="BootRegistry.OnCommitted"/>
    public void NoteBoots(IEnumerable<Entry> committed) => bootRegistry.OnCommitted(committed);

    /// <inheritdoc cref="OutcomeBatch.IsRecorded"/>
    public static bool IsRecorded(Incident incident, Message.Releasing releasing) =>
        OutcomeBatch.IsRecorded(incident, releasing);

    /// <inheritdoc cref="OutcomeBatch.Add"/>
    public void OnReleasing(Message.Releasing releasing) => outcomes.Add(releasing);

    /// <inheritdoc cref="OutcomeBatch.AppendIfDue"/>
    public void AppendOutcomes() => outcomes.AppendIfDue();

    /// <summary>The master asks nobody: what a handler's node says goes to the desk.</summary>
    public void OnHandlerAnswer(NodeId from, Message.HandlerAnswer answer)
    {
        if (raft.IsReady)
        {
            // A handler that runs out of time tells it at the very instant of the answer: who must be answered by now is, first (H4).
            AnswerDue();
            dispatcher.OnAnswer(from, answer, raft.Term);
        }
    }

    /// <summary>A wish of an operator or program.</summary>
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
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
                return !Appended.Handlers.ContainsKey(dropped.Name) ? ""
                    : (places.Find(dropped.Name) ?? places.FindAway(dropped.Name)) is { } holder
                        ? $"{nodes.NameOf(holder)} still has this handler: remove it from that node's configuration and reload rasd there first"
                    : raft.Propose(dropped) ? ""
                    : MasterReply.Busy;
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

    /// <summary>This leader appended an entry: later words are folded into what it says.</summary>
    public void OnAppended(Entry entry) => states.Appended = Appended.Apply(entry, step.Now);

    /// <summary>This node has become leader, or is not any more.</summary>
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

    /// <summary>Entries are committed; on the ready master, what waited for them goes out.</summary>
    public void OnCommitted(EquatableArray<Entry> entries)
    {
        bootRegistry.OnCommitted(entries);
        pool.OnCommitted(entries);
        if (!raft.IsReady)
        {
            return;
        }

        var hasAnswered = false;
        foreach (var entry in entries)
        {
            conditions.OnCommitted(entry);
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

                    // It may have been parked before its calls were queued.
                    AnswerEach(unanswered.ParkedFor(new IncidentId(entry.Index)));
                    break;
                // No handler runs on an agent, so its entries concern one incident. Thousands may come in a row.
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

        // The book has all of these entries already. To look through a backlog for each would keep the master from its beats.
        void AnswerOnce()
        {
            if (!hasAnswered)
            {
                hasAnswered = true;
                AnswerEach(unanswered.Undecided());
            }
        }
    }

    /// <summary>Deadlines of windows and handlers; and, by its own rhythm, the review of open claims.</summary>
    public void Wake()
    {
        if (!raft.IsReady)
        {
            return;
        }

        AnswerEach(unanswered.Undecided());
        AnswerDue();

        // Many kinds of entry can close an incident.
        AnswerEach(unanswered.NextTurn());
        dispatcher.Wake(raft.Term);
        handover.Wake();
        if (step.Now >= nextReview)
        {
            nextReview = step.Now + options.HeartbeatEvery;
            Review();
            orders.Continue();
            conditions.Review();
        }
    }

    /// <summary>A start or an alarm was decided too long ago when the process woke up.</summary>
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

    // After an outage the log has old words of it before its new life. Who has fallen silent since is waited for no longer.
    public bool? IsBack(Incident incident) =>
        raft.MayBeReplaced ? null
        : incident.Kind == EventKind.Silent && !IsSilent(incident) ? true
        // A memory fault outlasts its life, and its handler is not directed against the next one.
        : (incident.IsOpen || incident.Kind == EventKind.PowerOff)
        && liveness.AnnouncedBoot(incident.Victim) is { } reported
        && State.IsFollowed(
            incident,
            reported,
            liveness.AnnouncedDisk(incident.Victim),
            liveness.LivedAt(incident.Victim, reported)
        )
            ? liveness.IsThere(incident.Victim)
        : bootRegistry.MayBeFollowed(incident) ? null
        : false;

    // Where the disks are slow, or the master has changed, the silence may be over before the log says so.
    public bool IsSilent(Incident incident) =>
        incident.FellSilent
        && !(liveness.AnnouncedBoot(incident.Victim) == incident.Boot && liveness.IsHeard(incident.Victim));

    private MasterReply Take(EntryPayload proposal) => raft.Propose(proposal) ? "" : MasterReply.Busy;

    private bool OpenWithHandlers(EntryPayload.Opened opened)
    {
        notifications.DeclarePendingChannels();
        return raft.Propose(opened with { Handlers = HandlersFor(opened.Kind) });
    }

    /// <returns>False: the node has not gone down with the servers.</returns>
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
        // Where the disks are slow, the silence may be over long before it is in the log.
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

        // Once per incident: the master in whose term it was opened tells people, a later one only answers and sees to what is left to start.
        if (incident.OpenedIn == raft.Term)
        {
            dispatcher.Begin(incident, raft.Term, id.Index);

            // Sites page on the alarm's log line, and have not asked for conditions.
            if (opened.Condition is null)
            {
                step.Emit(new Effect.Alarm(id, opened.Victim, opened.Kind, new Decision(raft.Term, step.Now)));
            }
        }

        if (opened.Victim == self)
        {
            StepAside();
        }
    }

    /// <summary>Our own last words: somebody else had better be master by the time that they come true. Once each.</summary>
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
            // A word that is not committed yet calls for others, who may be required.
            return false;
        }

        var verdict = Verdict.Handled;
        ulong result = 0;
        var isAnyRequired = incident.RequiresHandlers;
        foreach (var answer in results)
        {
            // Who is not required may fail or be late, and spoils nothing for those who are.
            var counts = !isAnyRequired || incident.Handlers.Any(one => one.Required && one.Name == answer.Handler);
            if (counts && answer.Outcome != HandlerOutcome.Done && !XalarmHandlers.IsExcused(answer, State))
            {
                verdict = Verdict.Failed;
            }

            result = incident.Kind == EventKind.OutOfMemory ? result + answer.Result : Math.Max(result, answer.Result);
        }

        if (incident.Kind == EventKind.PowerOff && !isAnyRequired)
        {
            // Nobody must consent, and who asked first was let go at once.
            result = 0;
        }
        else if (incident.Kind == EventKind.PowerOff && verdict == Verdict.Failed && result == 0)
        {
            // A required handler that did not answer vetoes, as in the incumbent.
            result = 1;
        }

        return raft.Propose(new EntryPayload.Answered(incident.Id, verdict, result, results));
    }
}
