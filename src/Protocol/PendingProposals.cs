using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The proposals that callers on this node wait for. Each is repeated to the current master until it is committed or refused.</summary>
/// <remarks>The master usually sends no answer on success. This node sees the result in its own committed state, which also works if the
/// master fails right after the commit.</remarks>
internal sealed class PendingProposals(BackendContext context, ulong nonce, Backend backend, ProposalJudge judge)
{
    private static readonly TimeSpan ProposalRepeats = TimeSpan.FromMilliseconds(500);

    private readonly NodeId self = context.Self;
    private readonly StateVersions states = context.States;
    private readonly StepContext step = context.Step;
    private readonly ILogReplica raft = backend.Log;
    private readonly SortedList<ulong, PendingProposal> proposals = [];
    private readonly DeclaredHere declaredHere = new();

    public Instant NextWake
    {
        get
        {
            var wake = Instant.Never;
            for (var at = 0; at < proposals.Count; at++)
            {
                wake = Instant.Min(wake, proposals.GetValueAtIndex(at).RepeatAt);
            }

            return wake;
        }
    }

    private ClusterState State => states.Committed;

    /// <summary>This node's uncommitted declarations of notification channels. A master appends them before it opens an incident, because a
    /// channel is notified only of incidents that come after its declaration.</summary>
    /// <remarks>Proposals that set a channel's topics are left out.</remarks>
    public IEnumerable<EntryPayload.ChannelDeclared> PendingChannels() =>
        proposals
            .Values.Where(pending => pending.OnlyIn == default || pending.OnlyIn == raft.Term)
            .Select(static pending => pending.Proposal)
            .OfType<EntryPayload.ChannelDeclared>()
            .Where(static declared => declared.Topics is null);

    public void Withdraw(ulong proposalNonce) => proposals.Remove(proposalNonce);

    /// <summary>Updates which handlers <see cref="DeclareDropped"/> may declare again, after the connected ones have changed.</summary>
    public void RetainDeclared(EquatableArray<string> connected) => declaredHere.Retain(connected, State);

    public void OnAsked(Input.Asked asked)
    {
        AskPending(
            asked.Nonce,
            proposals[asked.Nonce] = new PendingProposal(asked.Proposal)
            {
                OnlyIn = asked.OnlyIn,
                Revocations = State.Revocations.CountFor(asked.Proposal),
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
            // A NoOp is a read barrier. It appends nothing, so there may be no commit that would complete it.
            GrantIfCommitted(proposalNonce, pending);
        }
    }

    /// <returns>A refusal if this node can decide that by itself. Otherwise empty, also if the proposal was only sent to the
    /// master.</returns>
    private MasterReply Ask(ulong proposalNonce, PendingProposal pending)
    {
        if (pending.OnlyIn != default && pending.OnlyIn != raft.Term)
        {
            return $"the master of term {pending.OnlyIn} has stepped down";
        }

        if (raft.IsReady)
        {
            pending.AskedIn = raft.Term;
            return judge.Judge(self, pending.Proposal, pending.Revocations);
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

    public void OnGranting(Message.Granting granting)
    {
        // Accept a refusal only from the master that we asked last, because that one may still commit what an earlier one refused. Accept a
        // success only from the current term. A deposed master could confirm that a handler is dropped, for example, without knowing that
        // its successor has committed a declaration of it.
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

    public void Wake()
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

    /// <summary>Completes the proposals that our own committed state satisfies. They need no answer from the master.</summary>
    public void GrantCommitted()
    {
        foreach (var (proposalNonce, pending) in proposals.ToArray())
        {
            GrantIfCommitted(proposalNonce, pending);
        }

        backend.AnswerOrders();
    }

    private void GrantIfCommitted(ulong proposalNonce, PendingProposal pending)
    {
        if (judge.IsSatisfied(pending.Proposal) || pending.AwaitedCommit?.Value <= raft.CommitIndex.Value)
        {
            Grant(proposalNonce, "");
        }
        else if (
            IncidentOf(pending.Proposal) is { } incident
            && incident.Index.CompareTo(raft.CommitIndex) <= 0
            && !State.Incidents.ContainsKey(incident)
        )
        {
            // The incident has been dropped from our state. The master may still have it, and would then accept the proposal without
            // answering, but we would never see the result. Fail the proposal, so that it is not repeated forever (S12).
            Grant(proposalNonce, $"no incident {incident}");
        }
    }

    /// <summary>Completes a handler's declaration or drop as soon as its own entry is applied. A later entry in the same batch may reverse
    /// it. The state after the batch would then not satisfy the proposal, and repeating it would undo that later entry.</summary>
    public void GrantHandler(EntryPayload done)
    {
        foreach (var (proposalNonce, pending) in proposals.ToArray())
        {
            if (pending.Proposal == done && done is not EntryPayload.Command { Ticket: not null })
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

    /// <summary>Declares a connected handler again if the log has dropped it, since new incidents would never call it. Nobody waits for the
    /// result; the next presence round tries again.</summary>
    public void DeclareDropped(EquatableArray<string> handlersHere)
    {
        foreach (var name in handlersHere)
        {
            if (declaredHere.Dropped(name, State) is { } proposal)
            {
                _ = Ask(nonce + (ulong)step.Now.Nanoseconds, new PendingProposal(proposal));
            }
        }
    }

    private static IncidentId? IncidentOf(EntryPayload proposal) =>
        proposal switch
        {
            EntryPayload.Notified notified => notified.Incident,
            EntryPayload.Attached attached => attached.Incident,
            EntryPayload.SchedulerSeen seen => seen.Incident,
            _ => null,
        };

    private sealed class PendingProposal(EntryPayload proposal)
    {
        public EntryPayload Proposal => proposal;

        /// <summary>If set, only the master of this term may accept the proposal.</summary>
        public Term OnlyIn { get; init; }

        /// <summary>See <see cref="Message.Asking.Revocations"/>.</summary>
        public int Revocations { get; init; }

        public Instant RepeatAt { get; set; }

        /// <summary>The term of the master that was asked last.</summary>
        public Term AskedIn { get; set; }

        /// <summary>For a <see cref="EntryPayload.NoOp"/>, which serves as a read barrier: the master's commit index, which our own must
        /// reach.</summary>
        public LogIndex? AwaitedCommit { get; set; }
    }
}
