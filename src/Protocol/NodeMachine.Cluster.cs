using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private static readonly TimeSpan PresenceEvery = TimeSpan.FromSeconds(2);

    private readonly CallsHere calls = new();

    long? ILogListener.EntryTime() => entryClock.UnixMs(step.Now);

    void ILogListener.OnAppended(Entry entry) => master.OnAppended(entry);

    void ILogListener.OnLeadership(bool leads)
    {
        master.OnLeadership(leads);
        features.RaiseIfSupported(states.Appended);
        SkipAheadAfterEmptyStart();
    }

    /// <summary>Comes before the first incident of a cluster that an operator has started empty, so that no id is used again (S21).</summary>
    private void SkipAheadAfterEmptyStart()
    {
        if (
            raft.IsLeader
            && states.Appended is { LostHistory.MustSkipAhead: true, FeatureLevel: >= FeatureLevels.HistoryLoss }
        )
        {
            raft.Propose(new EntryPayload.LedgerLost(null));
        }
    }

    void ILogListener.OnCommitted(EquatableArray<Entry> entries)
    {
        List<IncidentId> dropped = [];
        foreach (var entry in entries)
        {
            var before = State;
            dropped.AddRange(RetentionRule.DroppedBy(entry, before, options.ClosedIncidentsMax));
            states.Committed = State.Apply(entry, step.Now);
            step.Note(new DiagnosticEvent.EntryCommitted(entry));
            foreach (var over in State.ClosedBy(entry, before))
            {
                step.Note(new DiagnosticEvent.IncidentClosed(over.Id, entry.Term, over.Closed!.Value, over.ClosedBy));
            }

            backend.OnApplied(entry);
            deaths.NoteBoots(before);
            if (entry.Payload is EntryPayload.Released released)
            {
                reporter.OnCommitted(released);
            }
            else if (entry.Payload is EntryPayload.HandlerDeclared or EntryPayload.HandlerDropped)
            {
                GrantHandler(entry.Payload);
            }
        }

        step.EmitAfterWrite(new Effect.Committed(entries, raft.CommitIndex));
        TakeCommittedTopology();
        master.OnCommitted(entries);
        GrantCommitted();
        if (dropped.Count > 0)
        {
            Drop(dropped);
        }

        compactor.OnCommitted(entries);
    }

    void ILogListener.OnRestored(Snapshot snapshot)
    {
        var before = State;
        states.Committed = replayer.StateOf(snapshot);
        compactor.OnRestored();
        deaths.NoteBoots(before);
        master.OnRestored(before);
        master.NoteBoots(snapshot.Entries);
        step.EmitAfterWrite(new Effect.Restored(snapshot));
        TakeCommittedTopology();
        GrantCommitted();
    }

    private void Drop(IEnumerable<IncidentId> closed)
    {
        master.Forget(State, [.. closed.Select(State.Incidents.GetValueOrDefault).OfType<Incident>()]);
        states.Committed = State.Without(closed);
        GrantCommitted();
    }

    private void OnInstallSnapshot(NodeId from, Message.InstallSnapshot install)
    {
        var lineage = backend.Lineage;
        replayer.Admit(install.Term == raft.Term ? install.Snapshot : null, () =>
        {
            if (lineage != backend.Lineage)
            {
                return;
            }

            backend.OnMessage(from, install);
            if (install.Term == raft.Term && raft.CommitIndex.Value <= install.Snapshot.LastIndex.Value)
            {
                copyLag.NoteSnapshot(step.Now);
            }
        });
    }

    private void OnStoreEvent(StoreEvent news)
    {
        // The end of a read waits behind its result, so that no other read starts meanwhile.
        if (news is StoreEvent.Loaded or StoreEvent.Finished { Operation: StoreOperation.Read })
        {
            replayer.Admit((news as StoreEvent.Loaded)?.Snapshot, () => backend.OnStoreEvent(news));
        }
        else
        {
            backend.OnStoreEvent(news);
        }

        ReviewSuspects();
    }

    private void OnHandlersPresent(EquatableArray<string> names)
    {
        handlersHere = names;
        declaredHere.Retain(names, State);
        if (names.Count > HandlerDeclaration.CountMax)
        {
            // A frame with all of them is refused, and then the master knows of none.
            handlersHere = new([.. names.Take(HandlerDeclaration.CountMax)]);
            step.Note(new DiagnosticEvent.HandlersUnannounced(handlersHere.Count, names.Count - handlersHere.Count));
        }

        SendPresence();
    }

    /// <summary>Before the master commits or is told a word: what is connected here has it asked nowhere else, nor again where it has been asked.</summary>
    private void TellHandlers()
    {
        if (handlersHere.Count > 0)
        {
            SendPresence(Spread.All);
        }
    }

    /// <summary>What is done in the rhythm of presence. One that is sent out of turn puts nothing off, or a node with much to tell would never come to it.</summary>
    private void MakeRound()
    {
        var isJoined = State.NodeBoots.GetValueOrDefault(self)?.Current == identity.Boot;
        presenceDue = step.Now + (isJoined ? PresenceEvery : options.HeartbeatEvery);
        SendPresence();
        DeclareDropped();
        RepeatHellos();
        LetGo();
        TellHealth();
    }

    /// <summary>Tells the master our life and the handlers that are connected here.</summary>
    private void SendPresence(Spread spread = Spread.One)
    {
        var presence = new Message.Presence(identity.Boot, disk, nonce, handlersHere);
        if (raft.IsLeader)
        {
            master.OnPresence(self, presence, step.Now);
        }
        else if (raft.Leader is { } leader)
        {
            step.Send(leader, presence, spread);
        }
    }

    /// <summary>This process stood still, and has not taken all that came meanwhile: nobody can tell how old it is, on a connection that was opened in that time.</summary>
    private bool IsCatchingUp => echo.TakenUpTo < pausedUntil && step.Now < pausedUntil + ReportedPauseMin;

    /// <summary>Nothing has come quickly by its road yet, and it may have been held for all of its time.</summary>
    private bool MayBeLongOver(HandlerCall call, TimeSpan doubt) =>
        doubt > options.LinkAckWithin && doubt > call.Deadline;

    /// <summary>Whoever leads judges by himself what is left to start, and what he has judged stands when he leads no more.</summary>
    private bool IsOverruled(HandlerCall call) =>
        raft.IsLeader ? call.Term != raft.Term : call.Term.CompareTo(ledIn) < 0;

    /// <summary>One start per call, whatever rails and relays repeat, and none that was meant for an earlier process.</summary>
    /// <remarks>A master that waits for it says it again.</remarks>
    /// <param name="doubt">So much older it may be than it looks.</param>
    private void OnHandlerStart(NodeId from, Message.HandlerStart start, TimeSpan doubt)
    {
        var call = start.Call;
        if (start.Process != nonce)
        {
            return;
        }

        if (calls.AnswerTo(call) is { } answer)
        {
            // To whoever asks: where a master's beats come late, its voters know of none.
            step.Send(from, answer, Spread.All);
        }
        else if (!IsOverruled(call) && !IsCatchingUp && !MayBeLongOver(call, doubt) && calls.Begin(call))
        {
            if (call.Deadline > TimeSpan.Zero)
            {
                step.Emit(new Effect.StartHandler(call, new Decision(call.Term, step.Now)));
            }
            else
            {
                // Its master has given it up by now: a program would be started only to be killed at its first step.
                OnStartedTooLate(call);
            }
        }
    }

    /// <summary>Nothing was started, and its master, if it still is one, is told.</summary>
    private void OnStartedTooLate(HandlerCall call)
    {
        var result = new HandlerResult(call.Handler, HandlerOutcome.TimedOut, 0, "its start came too late");
        TellAnswer(new Message.HandlerAnswer(call.Incident, result) { Term = call.Term });
    }

    private void OnHandlerAnswered(Input.HandlerAnswered answered)
    {
        if (!reclaim.OnAnswered(answered.Incident, answered.Result))
        {
            TellAnswer(new Message.HandlerAnswer(answered.Incident, answered.Result) { Term = answered.Term });
        }
    }

    private void TellAnswer(Message.HandlerAnswer answer)
    {
        calls.Note(answer);
        if (raft.IsLeader)
        {
            master.OnHandlerAnswer(self, answer);
        }
        else if (raft.Leader is { } leader)
        {
            step.Send(leader, answer, Spread.All);
        }
    }

    private void TellHealth()
    {
        foreach (var node in activeTopology.Topology.Nodes)
        {
            TellHealth(node.Id);
        }
    }

    private void TellHealth(NodeId node)
    {
        var health = links.HealthOf(step.Now, node);
        if (node != self && activeTopology.Has(node) && reportedHealth.GetValueOrDefault(node) != health)
        {
            reportedHealth[node] = health;
            step.Note(new DiagnosticEvent.HealthChanged(node, health));
        }
    }
}
