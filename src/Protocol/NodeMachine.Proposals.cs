using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private static readonly TimeSpan ProposalRepeats = TimeSpan.FromMilliseconds(500);

    private readonly DeclaredHere declaredHere = new();
    private readonly RefusedProposals refusedProposals = new();

    private sealed class PendingProposal(EntryPayload proposal)
    {
        public EntryPayload Proposal => proposal;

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
    public RevocationRecord Revocations => State.Revocations;

    IEnumerable<EntryPayload.ChannelDeclared> IMasterHost.PendingChannels() =>
        proposals
            .Values.Where(pending => pending.OnlyIn == default || pending.OnlyIn == raft.Term)
            .Select(static pending => pending.Proposal)
            .OfType<EntryPayload.ChannelDeclared>()
            .Where(static declared => declared.Topics is null);

    AgentPresence IMasterHost.PresenceOf(NodeId node) => admission.PresenceOf(node);

    private void OnAsked(Input.Asked asked)
    {
        AskPending(
            asked.Nonce,
            proposals[asked.Nonce] = new PendingProposal(asked.Proposal)
            {
                OnlyIn = asked.OnlyIn,
                Revocations = Revocations.Generation,
            }
        );
        if (proposals.TryGetValue(asked.Nonce, out var pending))
        {
            GrantIfCommitted(asked.Nonce, pending);
        }

        backend.AnswerOrders();
    }

    private void AskPending(ulong proposalNonce, PendingProposal pending)
    {
        pending.RepeatAt = step.Now + ProposalRepeats;
        if (Ask(proposalNonce, pending) is { IsRefused: true } refusal)
        {
            Grant(proposalNonce, refusal);
        }
        else if (pending.Proposal is EntryPayload.NoOp)
        {
            GrantIfCommitted(proposalNonce, pending);
        }
    }

    /// <returns>Why this node refuses it; empty: it does not, or that is another master's to say.</returns>
    private MasterReply Ask(ulong proposalNonce, PendingProposal pending)
    {
        if (pending.OnlyIn != default && pending.OnlyIn != raft.Term)
        {
            return $"the master of term {pending.OnlyIn} has stepped down";
        }

        if (raft.IsReady)
        {
            pending.AskedIn = raft.Term;
            return Judge(self, pending.Proposal, pending.Revocations);
        }

        if (raft.Leader is { } leader && leader != self)
        {
            pending.AskedIn = raft.Term;
            step.Send(
                leader,
                new Message.Asking(proposalNonce, pending.Proposal)
                {
                    Term = raft.Term,
                    Revocations = pending.Revocations,
                },
                Spread.All
            );
        }

        return "";
    }

    private MasterReply Judge(NodeId from, EntryPayload proposal, int revocations) =>
        Revocations.Outdates(proposal, revocations, states.Appended)
            ? $"{activeTopology.Name(from)} had not yet received the latest revocations when it accepted the request; try again"
            : proposal switch
            {
                EntryPayload.StopPlanned stop => backend.OnDrainRequest(stop),
                EntryPayload.TopologyChanged changed => topologyChanger.OnProposal(changed),
                EntryPayload.NoOp => "",
                EntryPayload.LedgerLost or EntryPayload.LedgerLossAccepted => LostHistory.Decide(
                    states.Appended,
                    proposal,
                    raft.Propose
                ),
                EntryPayload.AgentJoinRequested { IsApproved: true } => "only an order can approve a join",
                EntryPayload.AgentJoinRequested join => admission.Refusal(join)
                    ?? admission.RemoveFormerName(join)
                    ?? master.OnProposal(join),
                EntryPayload.JoinRefused refused => admission.OnRefused(refused),
                _ => master.OnProposal(proposal),
            };

    private void OnAsking(NodeId from, Message.Asking asking)
    {
        // A node that is not ready says nothing: the asker repeats, and by then it may be, or know who is.
        // And a copy for another term may be one of a wish that was refused there.
        if (!raft.IsReady || asking.Term != raft.Term)
        {
            return;
        }

        var refusal = refusedProposals.Judge(raft.Term, from, asking.Nonce, () =>
            Judge(from, asking.Proposal, asking.Revocations)
        );
        if (refusal.IsRefused || (MayNeedNoEntry(asking.Proposal) && IsTrue(asking.Proposal)))
        {
            step.Send(
                from,
                new Message.Granting(asking.Nonce, refusal.Refusal, refusal.Code)
                {
                    Term = raft.Term,
                    Commit = asking.Proposal is EntryPayload.NoOp ? raft.CommitIndex : default,
                }
            );
        }
    }

    private void OnGranting(Message.Granting granting)
    {
        // A master that was asked since may do what an earlier one has refused; and one that was followed may not know what there is to take back.
        if (
            !proposals.TryGetValue(granting.Nonce, out var pending)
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

    private void RepeatProposals()
    {
        if (proposals.Count == 0)
        {
            return;
        }

        foreach (var (proposalNonce, pending) in proposals.ToArray())
        {
            if (step.Now >= pending.RepeatAt)
            {
                AskPending(proposalNonce, pending);
            }
        }
    }

    /// <summary>What this node's own book shows as committed needs no word of the master.</summary>
    private void GrantCommitted()
    {
        foreach (var (proposalNonce, pending) in proposals.ToArray())
        {
            GrantIfCommitted(proposalNonce, pending);
        }

        backend.AnswerOrders();
    }

    private void GrantIfCommitted(ulong proposalNonce, PendingProposal pending)
    {
        if (IsTrue(pending.Proposal) || pending.AwaitedCommit?.Value <= raft.CommitIndex.Value)
        {
            Grant(proposalNonce, "");
        }
        else if (
            (
                (pending.Proposal as EntryPayload.Notified)?.Incident
                ?? (pending.Proposal as EntryPayload.Attached)?.Incident
            )
                is { } incident
            && incident.Index.CompareTo(raft.CommitIndex) <= 0
            && !State.Incidents.ContainsKey(incident)
        )
        {
            // The master may keep it yet, and say nothing more: here nobody will ever read what becomes of it (S12).
            Grant(proposalNonce, $"no incident {incident}");
        }
    }

    /// <summary>A node that is behind cannot tell that such a request changes nothing, so the master answers it.</summary>
    private static bool MayNeedNoEntry(EntryPayload proposal) =>
        proposal
            is EntryPayload.StopPlanned { IsOff: true }
                or EntryPayload.HandlerDropped
                or EntryPayload.Muted
                or EntryPayload.NoOp;

    /// <summary>On the master: the caller has this mute already, and no appended entry ends it.</summary>
    private bool IsRepeated(EntryPayload.Muted request) =>
        raft.IsReady
        && MuteRules.Satisfying(states.Appended.NotificationRules, request) is { } index
        && State.NotificationRules.Mutes.ContainsKey(index);

    private bool IsTrue(EntryPayload proposal) =>
        proposal switch
        {
            EntryPayload.NoOp => raft.IsReady && !raft.MayBeReplaced,
            EntryPayload.Closed closed => State.Incidents.TryGetValue(closed.Incident, out var incident)
                && !incident.IsOpen,
            EntryPayload.HandlerDeclared declared => State.Handlers.TryGetValue(declared.Handler.Name, out var known)
                && known.Handler == declared.Handler,
            EntryPayload.StopPlanned { IsOff: true } back => State.Audit.Find(back) is not null
                || (raft.IsReady && backend.IsDrainDone(back)),
            // By its own entry: an earlier stop may have been taken back since, which neither this book nor a deposed master need know.
            EntryPayload.StopPlanned stop => raft.Leader is not null
                && State.Audit.Find(stop) is not null
                && backend.IsDrainDone(stop),
            EntryPayload.TopologyChanged changed => State.Audit.FindTopology(changed) is not null,
            // Another term has a master: the asker sees in the status who it is.
            EntryPayload.HandoverAsked asked => raft.Leader is not null
                && State.Audit.Find(asked) is { } entry
                && raft.Term.CompareTo(entry.Term) > 0,
            EntryPayload.HandlerDropped dropped => raft.IsReady && !MayBeDeclared(dropped.Name),
            EntryPayload.Notified notified => State.Incidents.TryGetValue(notified.Incident, out var reported)
                && reported.Notifications.Any(notification => notification.IsOf(notified)),
            EntryPayload.ChannelDeclared declared => State.NotificationRules.Holds(declared),
            EntryPayload.Attached or EntryPayload.Audited => AttachmentRules.Holds(State, proposal),
            EntryPayload.AgentJoinRequested join => AgentRules.Holds(State, join),
            EntryPayload.NodesDeclared declared => InventoryRules.Holds(State, activeTopology.Topology, declared),
            EntryPayload.ConditionRequested request => ConditionController.Holds(State, request),
            EntryPayload.OrderRequested request => State.Orders.IsDone(request.Order.Id),
            EntryPayload.JoinRefused refused => State.RefusedJoins.Holds(refused),
            EntryPayload.LedgerLost or EntryPayload.LedgerLossAccepted => State.LostHistory.Holds(proposal),
            EntryPayload.Revoked revoked => Revocations.Holds(revoked),
            EntryPayload.SessionEnded end => Revocations.Sessions.Contains(end.Session),
            EntryPayload.AccessChecked tested => State.Proofs.Holds(tested),
            EntryPayload.BootDescribed described => State.Boots.Holds(described),
            EntryPayload.Opened { IsFoundAtBoot: true } ended => UncleanEnd.Find(State, ended.Victim, ended.Boot)
                is not null,
            EntryPayload.HoldDecided release => SilenceHold.IsReleased(State, release),
            EntryPayload.Muted muted => State.Audit.Find(muted) is not null || IsRepeated(muted),
            // Whose book ends before the mute has not read it yet.
            EntryPayload.Unmuted unmuted => raft.Leader is not null
                && unmuted.Mute.CompareTo(raft.CommitIndex) <= 0
                && MuteRules.HasEnded(State.NotificationRules, unmuted),
            _ => false,
        };

    /// <summary>A declaration that is only appended may be committed by the next master, and the drop behind it not.</summary>
    private bool MayBeDeclared(string handler) =>
        State.Handlers.ContainsKey(handler)
        || raft.Uncommitted.Any(entry =>
            entry.Payload is EntryPayload.HandlerDeclared reported && reported.Handler.Name == handler
        );

    /// <summary>A later entry of the same batch may declare the handler anew: said again, this wish would undo that one.</summary>
    private void GrantHandler(EntryPayload done)
    {
        foreach (var (proposalNonce, pending) in proposals.ToArray())
        {
            if (pending.Proposal == done)
            {
                Grant(proposalNonce, "");
            }
        }
    }

    private void Grant(ulong proposalNonce, MasterReply reply)
    {
        if (
            proposals.Remove(proposalNonce, out var pending)
            && pending.Proposal is EntryPayload.HandlerDeclared declared
            && !reply.IsRefused
        )
        {
            declaredHere.Note(declared);
        }

        step.Emit(new Effect.Granted(proposalNonce, reply.Refusal, reply.Code));
    }

    /// <summary>What is connected here and in no new incident would never be called. Nobody waits for an answer: the next round says it again.</summary>
    private void DeclareDropped()
    {
        foreach (var name in handlersHere)
        {
            if (declaredHere.Dropped(name, State) is { } proposal)
            {
                _ = Ask(nonce + (ulong)step.Now.Nanoseconds, new PendingProposal(proposal));
            }
        }
    }
}
