using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private static readonly TimeSpan WishRepeats = TimeSpan.FromMilliseconds(500);

    private readonly DeclaredHere declaredHere = new();
    private readonly RefusedWishes refusedWishes = new();

    private sealed class PendingWish(EntryPayload wish)
    {
        public EntryPayload Wish => wish;

        public Term OnlyIn { get; init; }

        /// <summary>See <see cref="Message.Asking.Revocations"/>.</summary>
        public int Revocations { get; init; }

        public Instant RepeatAt { get; set; }

        /// <summary>The term of the master that was asked last.</summary>
        public Term AskedIn { get; set; }

        /// <summary>Of a <see cref="EntryPayload.NoOp"/>: the commit index that the master has answered with.</summary>
        public LogIndex? AwaitedCommit { get; set; }
    }

    /// <summary>The committed revocations, as at the last step.</summary>
    public RevocationRecord Revocations => Book.Revocations;

    IEnumerable<EntryPayload.ChannelDeclared> IMasterHost.PendingChannels() =>
        wishes
            .Values.Where(pending => pending.OnlyIn == default || pending.OnlyIn == raft.Term)
            .Select(static pending => pending.Wish)
            .OfType<EntryPayload.ChannelDeclared>()
            .Where(static declared => declared.Topics is null);

    AgentPresence IMasterHost.PresenceOf(NodeId node) => admission.PresenceOf(node);

    private void OnAsked(Input.Asked asked)
    {
        AskPending(
            asked.Nonce,
            wishes[asked.Nonce] = new PendingWish(asked.Wish)
            {
                OnlyIn = asked.OnlyIn,
                Revocations = Revocations.Generation,
            }
        );
        if (wishes.TryGetValue(asked.Nonce, out var pending))
        {
            GrantIfCommitted(asked.Nonce, pending);
        }

        backend.AnswerOrders();
    }

    private void AskPending(ulong wishNonce, PendingWish pending)
    {
        pending.RepeatAt = outlet.Now + WishRepeats;
        if (Ask(wishNonce, pending) is { IsRefused: true } refusal)
        {
            Grant(wishNonce, refusal);
        }
        else if (pending.Wish is EntryPayload.NoOp)
        {
            GrantIfCommitted(wishNonce, pending);
        }
    }

    /// <returns>Why this node refuses it; empty: it does not, or that is another master's to say.</returns>
    private MasterReply Ask(ulong wishNonce, PendingWish pending)
    {
        if (pending.OnlyIn != default && pending.OnlyIn != raft.Term)
        {
            return $"the master of term {pending.OnlyIn} has stepped down";
        }

        if (raft.IsReady)
        {
            pending.AskedIn = raft.Term;
            return Judge(self, pending.Wish, pending.Revocations);
        }

        if (raft.Leader is { } leader && leader != self)
        {
            pending.AskedIn = raft.Term;
            outlet.Send(
                leader,
                new Message.Asking(wishNonce, pending.Wish) { Term = raft.Term, Revocations = pending.Revocations },
                Spread.All
            );
        }

        return "";
    }

    private MasterReply Judge(NodeId from, EntryPayload wish, int revocations) =>
        Revocations.Outdates(wish, revocations, state.Appended)
            ? $"{map.Name(from)} had not yet received the latest revocations when it accepted the request; try again"
            : wish switch
            {
                EntryPayload.StopPlanned stop => backend.OnDrainRequest(stop),
                EntryPayload.MapChanged changed => mapDesk.OnWish(changed),
                EntryPayload.NoOp => "",
                EntryPayload.LedgerLost or EntryPayload.LedgerLossAccepted => LostHistory.Decide(
                    state.Appended,
                    wish,
                    raft.Propose
                ),
                EntryPayload.AgentJoinRequested { IsApproved: true } => "only an order can approve a join",
                EntryPayload.AgentJoinRequested join => admission.Refusal(join)
                    ?? admission.RemoveFormerName(join)
                    ?? master.OnWish(join),
                EntryPayload.JoinRefused refused => admission.OnRefused(refused),
                _ => master.OnWish(wish),
            };

    private void OnAsking(NodeId from, Message.Asking asking)
    {
        // A node that is not ready says nothing: the asker repeats, and by then it may be, or know who is.
        // And a copy for another term may be one of a wish that was refused there.
        if (!raft.IsReady || asking.Term != raft.Term)
        {
            return;
        }

        var refusal = refusedWishes.Judge(raft.Term, from, asking.Nonce, () =>
            Judge(from, asking.Wish, asking.Revocations)
        );
        if (refusal.IsRefused || (MayNeedNoEntry(asking.Wish) && IsTrue(asking.Wish)))
        {
            outlet.Send(
                from,
                new Message.Granting(asking.Nonce, refusal.Refusal, refusal.Code)
                {
                    Term = raft.Term,
                    Commit = asking.Wish is EntryPayload.NoOp ? raft.CommitIndex : default,
                }
            );
        }
    }

    private void OnGranting(Message.Granting granting)
    {
        // A master that was asked since may do what an earlier one has refused; and one that was followed may not know what there is to take back.
        if (
            !wishes.TryGetValue(granting.Nonce, out var pending)
            || granting.Term != (granting.Refusal.Length == 0 ? raft.Term : pending.AskedIn)
        )
        {
            return;
        }

        if (granting.Commit.Value > raft.CommitIndex.Value)
        {
            pending.AwaitedCommit ??= granting.Commit;
        }
        else
        {
            Grant(granting.Nonce, new(granting.Refusal, granting.Code));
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
                AskPending(wishNonce, pending);
            }
        }
    }

    /// <summary>What this node's own book shows as committed needs no word of the master.</summary>
    private void GrantCommitted()
    {
        foreach (var (wishNonce, pending) in wishes.ToArray())
        {
            GrantIfCommitted(wishNonce, pending);
        }

        backend.AnswerOrders();
    }

    private void GrantIfCommitted(ulong wishNonce, PendingWish pending)
    {
        if (IsTrue(pending.Wish) || pending.AwaitedCommit?.Value <= raft.CommitIndex.Value)
        {
            Grant(wishNonce, "");
        }
        else if (
            ((pending.Wish as EntryPayload.Notified)?.Incident ?? (pending.Wish as EntryPayload.Attached)?.Incident)
                is { } incident
            && incident.Index.CompareTo(raft.CommitIndex) <= 0
            && !Book.Incidents.ContainsKey(incident)
        )
        {
            // The master may keep it yet, and say nothing more: here nobody will ever read what becomes of it (S12).
            Grant(wishNonce, $"no incident {incident}");
        }
    }

    /// <summary>A node that is behind cannot tell that such a request changes nothing, so the master answers it.</summary>
    private static bool MayNeedNoEntry(EntryPayload wish) =>
        wish
            is EntryPayload.StopPlanned { IsOff: true }
                or EntryPayload.HandlerDropped
                or EntryPayload.Muted
                or EntryPayload.NoOp;

    /// <summary>On the master: the caller has this mute already, and no appended entry ends it.</summary>
    private bool IsRepeated(EntryPayload.Muted request) =>
        raft.IsReady
        && MuteRules.Satisfying(state.Appended.NoticeRules, request) is { } index
        && Book.NoticeRules.Mutes.ContainsKey(index);

    private bool IsTrue(EntryPayload wish) =>
        wish switch
        {
            EntryPayload.NoOp => raft.IsReady && !raft.MayBeReplaced,
            EntryPayload.Closed closed => Book.Incidents.TryGetValue(closed.Incident, out var incident)
                && !incident.IsOpen,
            EntryPayload.HandlerDeclared declared => Book.Handlers.TryGetValue(declared.Handler.Name, out var known)
                && known.Handler == declared.Handler,
            EntryPayload.StopPlanned { IsOff: true } back => Book.Audit.Find(back) is not null
                || (raft.IsReady && backend.IsDrainDone(back)),
            // By its own entry: an earlier stop may have been taken back since, which neither this book nor a deposed master need know.
            EntryPayload.StopPlanned stop => raft.Leader is not null
                && Book.Audit.Find(stop) is not null
                && backend.IsDrainDone(stop),
            EntryPayload.MapChanged changed => Book.Audit.FindMap(changed) is not null,
            // Another term has a master: the asker sees in the status who it is.
            EntryPayload.HandoverAsked asked => raft.Leader is not null
                && Book.Audit.Find(asked) is { } entry
                && raft.Term.CompareTo(entry.Term) > 0,
            EntryPayload.HandlerDropped dropped => raft.IsReady && !MayBeDeclared(dropped.Name),
            EntryPayload.Notified notified => Book.Incidents.TryGetValue(notified.Incident, out var told)
                && told.Notices.Any(notice => notice.IsOf(notified)),
            EntryPayload.ChannelDeclared declared => Book.NoticeRules.Holds(declared),
            EntryPayload.Attached or EntryPayload.Audited => AttachmentRules.Holds(Book, wish),
            EntryPayload.AgentJoinRequested join => AgentRules.Holds(Book, join),
            EntryPayload.NodesDeclared declared => InventoryRules.Holds(Book, map.Topology, declared),
            EntryPayload.ConditionRequested request => ConditionController.Holds(Book, request),
            EntryPayload.OrderRequested request => Book.Orders.IsDone(request.Order.Id),
            EntryPayload.JoinRefused refused => Book.RefusedJoins.Holds(refused),
            EntryPayload.LedgerLost or EntryPayload.LedgerLossAccepted => Book.LostHistory.Holds(wish),
            EntryPayload.Revoked revoked => Revocations.Holds(revoked),
            EntryPayload.SessionEnded end => Revocations.Sessions.Contains(end.Session),
            EntryPayload.AccessChecked tested => Book.Proofs.Holds(tested),
            EntryPayload.BootDescribed described => Book.Boots.Holds(described),
            EntryPayload.Opened { IsFoundAtBoot: true } ended => UncleanEnd.Find(Book, ended.Victim, ended.Life)
                is not null,
            EntryPayload.HoldDecided release => SilenceHold.IsReleased(Book, release),
            EntryPayload.Muted muted => Book.Audit.Find(muted) is not null || IsRepeated(muted),
            // Whose book ends before the mute has not read it yet.
            EntryPayload.Unmuted unmuted => raft.Leader is not null
                && unmuted.Mute.CompareTo(raft.CommitIndex) <= 0
                && MuteRules.HasEnded(Book.NoticeRules, unmuted),
            _ => false,
        };

    /// <summary>A declaration that is only appended may be committed by the next master, and the drop behind it not.</summary>
    private bool MayBeDeclared(string handler) =>
        Book.Handlers.ContainsKey(handler)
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

    private void Grant(ulong wishNonce, MasterReply reply)
    {
        if (
            wishes.Remove(wishNonce, out var pending)
            && pending.Wish is EntryPayload.HandlerDeclared declared
            && !reply.IsRefused
        )
        {
            declaredHere.Note(declared);
        }

        outlet.Emit(new Effect.Granted(wishNonce, reply.Refusal, reply.Code));
    }

    /// <summary>What is connected here and in no new incident would never be called. Nobody waits for an answer: the next round says it again.</summary>
    private void DeclareDropped()
    {
        foreach (var name in handlersHere)
        {
            if (declaredHere.Dropped(name, Book) is { } wish)
            {
                _ = Ask(nonce + (ulong)outlet.Now.Nanoseconds, new PendingWish(wish));
            }
        }
    }
}
