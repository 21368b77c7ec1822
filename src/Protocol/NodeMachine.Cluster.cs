using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private static readonly TimeSpan PresenceEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WishRepeats = TimeSpan.FromMilliseconds(500);

    private readonly CallsHere calls = new();
    private readonly RefusedWishes refusedWishes = new();

    private sealed class PendingWish(EntryPayload wish)
    {
        public EntryPayload Wish => wish;

        public Instant RepeatAt { get; set; }

        /// <summary>The term of the master that was asked last.</summary>
        public Term AskedIn { get; set; }
    }

    private void OnCommitted(EquatableArray<Entry> entries)
    {
        foreach (var entry in entries)
        {
            var before = book;
            book = book.Apply(entry, outlet.Now);
            outlet.Note(new Fact.EntryCommitted(entry));
            foreach (var over in book.ClosedBy(entry, before))
            {
                outlet.Note(new Fact.IncidentClosed(over.Id, entry.Term, over.Closed!.Value, over.ClosedBy));
            }

            if (entry.Payload is EntryPayload.Released released)
            {
                reporter.OnCommitted(released);
            }
            else if (entry.Payload is EntryPayload.GroupChanged change)
            {
                outlet.Note(new Fact.GroupChanged(change));
                keeper.OnChanged();
            }
            else if (entry.Payload is EntryPayload.HandlerDeclared or EntryPayload.HandlerDropped)
            {
                GrantHandler(entry.Payload);
            }
        }

        outlet.EmitAfterWrite(new Effect.Committed(entries, raft.CommitIndex));
        TakeCommittedMap();
        master.OnCommitted(entries);
        GrantCommitted();
        if (raft.CommittedInMemory > options.LogEntriesMax)
        {
            Compact();
            GrantCommitted();
        }
    }

    private void OnRestored(Snapshot snapshot)
    {
        var before = book;
        book = IncidentBook.Empty;
        foreach (var entry in snapshot.Entries)
        {
            book = book.Apply(entry, outlet.Now);
        }

        master.OnRestored(before);
        master.NoteLives(snapshot.Entries);
        outlet.EmitAfterWrite(new Effect.Restored(snapshot));
        TakeCommittedMap();
        GrantCommitted();
    }

    private void Compact()
    {
        var (kept, retained) = book.Retain(options.ClosedIncidentsMax);
        master.Forget(book, [.. book.Incidents.Values.Where(incident => !kept.Incidents.ContainsKey(incident.Id))]);
        book = kept;
        raft.Compact(entry =>
            retained.Contains(entry.Index) || (IncidentOf(entry) is { } id && kept.Incidents.ContainsKey(id))
        );
    }

    private static IncidentId? IncidentOf(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Opened => new IncidentId(entry.Index),
            EntryPayload.Reported reported => reported.Incident,
            EntryPayload.Answered answered => answered.Incident,
            EntryPayload.Released released => released.Incident,
            EntryPayload.FellSilent silent => silent.Incident,
            EntryPayload.SilenceSeen seen => seen.Incident,
            EntryPayload.Closed closed => closed.Incident,
            EntryPayload.Notified notified => notified.Incident,
            _ => null,
        };

    private void OnHandlersPresent(EquatableArray<string> names)
    {
        handlersHere = names;
        if (names.Count > HandlerDeclaration.CountMax)
        {
            // A frame with all of them is refused, and then the master knows of none.
            handlersHere = new([.. names.Take(HandlerDeclaration.CountMax)]);
            outlet.Note(new Fact.HandlersUntold(handlersHere.Count, names.Count - handlersHere.Count));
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
        var isJoined = book.Lives.GetValueOrDefault(self)?.Current == identity.Life;
        presenceDue = outlet.Now + (isJoined ? PresenceEvery : options.HeartbeatEvery);
        SendPresence();
        RepeatHellos();
        LetGo();
        TellHealth();
    }

    /// <summary>Tells the master our life and the handlers that are connected here.</summary>
    private void SendPresence(Spread spread = Spread.One)
    {
        var presence = new Message.Presence(identity.Life, disk, nonce, handlersHere);
        if (raft.IsLeader)
        {
            master.OnPresence(self, presence, outlet.Now);
        }
        else if (raft.Leader is { } leader)
        {
            outlet.Send(leader, presence, spread);
        }
    }

    /// <summary>This process stood still, and has not taken all that came meanwhile: nobody can tell how old it is, on a connection that was opened in that time.</summary>
    private bool IsCatchingUp => echo.TakenUpTo < pausedUntil && outlet.Now < pausedUntil + PauseTold;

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
            outlet.Send(from, answer, Spread.All);
        }
        else if (!IsOverruled(call) && !IsCatchingUp && !MayBeLongOver(call, doubt) && calls.Begin(call))
        {
            if (call.Deadline > TimeSpan.Zero)
            {
                outlet.Emit(new Effect.StartHandler(call, new Decision(call.Term, outlet.Now)));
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
            outlet.Send(leader, answer, Spread.All);
        }
    }

    private void OnAsked(Input.Asked asked)
    {
        var pending = new PendingWish(asked.Wish) { RepeatAt = outlet.Now + WishRepeats };
        wishes[asked.Nonce] = pending;
        Ask(asked.Nonce, pending);
        GrantCommitted();
    }

    private void Ask(ulong wishNonce, PendingWish pending)
    {
        if (raft.IsReady)
        {
            pending.AskedIn = raft.Term;
            if (master.OnWish(pending.Wish) is { Length: > 0 } refusal)
            {
                Grant(wishNonce, refusal);
            }
        }
        else if (raft.Leader is { } leader && leader != self)
        {
            pending.AskedIn = raft.Term;
            outlet.Send(leader, new Message.Asking(wishNonce, pending.Wish) { Term = raft.Term }, Spread.All);
        }
    }

    private void OnAsking(NodeId from, Message.Asking asking)
    {
        // A node that is not ready says nothing: the asker repeats, and by then it may be, or know who is.
        // And a copy for another term may be one of a wish that was refused there.
        if (!raft.IsReady || (asking.Term != raft.Term && asking.Term != default))
        {
            return;
        }

        var refusal = refusedWishes.Judge(raft.Term, from, asking.Nonce, () => master.OnWish(asking.Wish));
        if (refusal.Length > 0 || (IsTakingBack(asking.Wish) && IsTrue(asking.Wish)))
        {
            outlet.Send(from, new Message.Granting(asking.Nonce, refusal) { Term = raft.Term });
        }
    }

    private void OnGranting(Message.Granting granting)
    {
        // A master that was asked since may do what an earlier one has refused; and one that was followed may not know what there is to take back.
        if (
            wishes.TryGetValue(granting.Nonce, out var pending)
            && (
                granting.Term == default
                || granting.Term == (granting.Refusal.Length == 0 ? raft.Term : pending.AskedIn)
            )
        )
        {
            Grant(granting.Nonce, granting.Refusal);
        }
    }

    private void RepeatWishes()
    {
        if (wishes.Count == 0)
        {
            return;
        }

        foreach (var (wishNonce, pending) in wishes.ToArray())
        {
            if (outlet.Now >= pending.RepeatAt)
            {
                pending.RepeatAt = outlet.Now + WishRepeats;
                Ask(wishNonce, pending);
            }
        }
    }

    /// <summary>What this node's own book shows as committed needs no word of the master.</summary>
    private void GrantCommitted()
    {
        foreach (var (wishNonce, pending) in wishes.ToArray())
        {
            if (IsTrue(pending.Wish))
            {
                Grant(wishNonce, "");
            }
            else if (
                pending.Wish is EntryPayload.Notified { Incident: var incident }
                && incident.Index.CompareTo(raft.CommitIndex) <= 0
                && !book.Incidents.ContainsKey(incident)
            )
            {
                // The master may keep it yet, and say nothing more: here nobody will ever read what becomes of it (S12).
                Grant(wishNonce, $"no incident {incident}");
            }
        }

        GrantFounding();
        GrantRecovery();
    }

    /// <summary>That something is not there says nothing in a book that may not have read of it yet: the master's word counts.</summary>
    private static bool IsTakingBack(EntryPayload wish) =>
        wish is EntryPayload.StopPlanned { IsOff: true } or EntryPayload.HandlerDropped;

    private bool IsTrue(EntryPayload wish) =>
        wish switch
        {
            EntryPayload.Closed closed => book.Incidents.TryGetValue(closed.Incident, out var incident)
                && !incident.IsOpen,
            EntryPayload.HandlerDeclared declared => book.Handlers.TryGetValue(declared.Handler.Name, out var known)
                && known.Handler == declared.Handler,
            EntryPayload.StopPlanned { IsOff: true } back => book.Audit.Find(back) is not null
                || (raft.IsReady && keeper.IsTrue(back)),
            EntryPayload.StopPlanned stop => raft.Leader is not null && keeper.IsTrue(stop),
            EntryPayload.MapChanged changed => book.Audit.FindMap(changed) is not null,
            // Another term has a master: the asker sees in the status who it is.
            EntryPayload.HandoverAsked asked => raft.Leader is not null
                && book.Audit.Find(asked) is { } entry
                && raft.Term.CompareTo(entry.Term) > 0,
            EntryPayload.HandlerDropped dropped => raft.IsReady && !MayBeDeclared(dropped.Name),
            EntryPayload.Notified notified => book.Incidents.TryGetValue(notified.Incident, out var told)
                && told.Notices.Any(notice => notice.IsOf(notified)),
            EntryPayload.ChannelDeclared declared => book.NoticeRules.Channels.ContainsKey(declared.Name),
            EntryPayload.Muted muted => book.Audit.Find(muted) is not null,
            // Whose book ends before the mute has not read it yet.
            EntryPayload.Unmuted unmuted => raft.Leader is not null
                && unmuted.Mute.CompareTo(raft.CommitIndex) <= 0
                && !book.NoticeRules.Mutes.ContainsKey(unmuted.Mute),
            _ => false,
        };

    /// <summary>A declaration that is only appended may be committed by the next master, and the drop behind it not.</summary>
    private bool MayBeDeclared(string handler) =>
        book.Handlers.ContainsKey(handler)
        || raft.Uncommitted.Any(entry =>
            entry.Payload is EntryPayload.HandlerDeclared said && said.Handler.Name == handler
        );

    /// <summary>A later entry of the same batch may declare the handler anew: said again, this wish would undo that one.</summary>
    private void GrantHandler(EntryPayload done)
    {
        foreach (var (wishNonce, pending) in wishes.ToArray())
        {
            if (pending.Wish == done)
            {
                Grant(wishNonce, "");
            }
        }
    }

    private void Grant(ulong wishNonce, string refusal)
    {
        wishes.Remove(wishNonce);
        outlet.Emit(new Effect.Granted(wishNonce, refusal));
    }

    private bool IsVoterNow(NodeId node)
    {
        foreach (var voter in raft.Voters)
        {
            if (voter.Node == node)
            {
                return true;
            }
        }

        return false;
    }

    private void TellHealth()
    {
        foreach (var node in map.Topology.Nodes)
        {
            TellHealth(node.Id);
        }
    }

    private void TellHealth(NodeId node)
    {
        var health = links.HealthOf(outlet.Now, node);
        if (node != self && map.Has(node) && healthTold.GetValueOrDefault(node) != health)
        {
            healthTold[node] = health;
            outlet.Note(new Fact.HealthChanged(node, health));
        }
    }
}
