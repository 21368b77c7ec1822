using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    // The interval of the presence message, which tells the master this node's boot and its connected handlers.
    private static readonly TimeSpan PresenceEvery = TimeSpan.FromSeconds(2);

    /// <summary>Whether a committed drain has taken effect, so that its node can be stopped.</summary>
    public bool IsDrained(EntryPayload.StopPlanned drain) => raft.Leader is not null && backend.IsDrainDone(drain);

    long? ILogListener.EntryTime() => entryClock.UnixMs(step.Now);

    void ILogListener.OnAppended(Entry entry) => master.OnAppended(entry);

    void ILogListener.OnLeadership(bool leads)
    {
        master.OnLeadership(leads);
        features.RaiseIfSupported(states.Appended);
        SkipAheadAfterEmptyStart();
    }

    /// <summary>After an operator has started the cluster empty, appends the entry that skips past the lost ledger's indexes. It must
    /// precede the first incident, so that no incident id is used again (S21).</summary>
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

    void ILogListener.OnCommitted(EquatableArray<Entry> committed)
    {
        var entries = committed.Any(static entry => entry.Payload is EntryPayload.Batch)
            ? [.. committed.SelectMany(static entry => entry.Parts)]
            : committed;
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
                proposals.GrantHandler(entry.Payload);
            }
        }

        step.EmitAfterWrite(new Effect.Committed(committed, raft.CommitIndex));
        TakeCommittedTopology();
        master.OnCommitted(entries);
        judge.ContinueCommand();
        proposals.GrantCommitted();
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
        proposals.GrantCommitted();
    }

    /// <summary>Removes closed incidents from the working set. The archive still has them.</summary>
    private void Drop(IEnumerable<IncidentId> closed)
    {
        master.Forget(State, [.. closed.Select(State.Incidents.GetValueOrDefault).OfType<Incident>()]);
        states.Committed = State.Without(closed);
        proposals.GrantCommitted();
    }

    private void OnInstallSnapshot(NodeId from, Message.InstallSnapshot install)
    {
        var lineage = backend.Lineage;
        replayer.Admit(install.Term == raft.Term ? install.Snapshot : null, () =>
        {
            // We may have learned of a recovery while the snapshot was replayed, which ends its sender's authority (R4).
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
        // A large snapshot is delivered only after a job has replayed it. The end of its read must wait too, or another read could start
        // meanwhile.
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

    /// <summary>Does the periodic work that goes with the presence message. Only this method postpones the next round. If every extra
    /// presence message did, a busy node would never get to the rest of the work.</summary>
    private void RunPresenceRound()
    {
        // The master registers our boot when it gets a presence message, so repeat it faster until that is committed.
        var isJoined = State.NodeBoots.GetValueOrDefault(self)?.Current == identity.Boot;
        presenceDue = step.Now + (isJoined ? PresenceEvery : options.HeartbeatEvery);
        handlers.SendPresence();
        proposals.DeclareDropped(handlers.Names);
        handshake.RepeatHellos();
        DisconnectRemovedNodes();
        NoteHealth();
    }

    /// <summary>This process was paused and has not yet read all that was queued meanwhile. The age of such a frame cannot be measured if
    /// its connection was opened during the pause.</summary>
    private bool IsCatchingUp => echo.TakenUpTo < pausedUntil && step.Now < pausedUntil + ReportedPauseMin;

    private void OnHandlerAnswered(Input.HandlerAnswered answered)
    {
        if (!reclaim.OnAnswered(answered.Incident, answered.Result))
        {
            handlers.SendAnswer(new Message.HandlerAnswer(answered.Incident, answered.Result) { Term = answered.Term });
        }
    }

    private void NoteHealth()
    {
        foreach (var node in activeTopology.Topology.Nodes)
        {
            NoteHealth(node.Id);
        }
    }

    private void NoteHealth(NodeId node)
    {
        var health = links.HealthOf(step.Now, node);
        if (node != self && activeTopology.Has(node) && reportedHealth.GetValueOrDefault(node) != health)
        {
            reportedHealth[node] = health;
            step.Note(new DiagnosticEvent.HealthChanged(node, health));
        }
    }
}
