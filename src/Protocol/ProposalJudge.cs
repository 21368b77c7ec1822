using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides on proposals as master. On any node, it also tells whether the committed state already satisfies a proposal.</summary>
internal sealed class ProposalJudge
{
    private readonly Backend backend;
    private readonly MasterMachine master;
    private readonly AgentAdmission admission;
    private readonly TopologyChanger topologyChanger;
    private readonly ActiveTopology activeTopology;
    private readonly StateVersions states;
    private readonly StepContext step;
    private readonly ILogReplica raft;
    private readonly CommandRunner commands;
    private readonly RefusedProposals refusedProposals = new();

    public ProposalJudge(
        BackendContext context,
        Backend backend,
        MasterMachine master,
        AgentAdmission admission,
        TopologyChanger topologyChanger,
        EntryClock clock
    )
    {
        (this.backend, this.master, this.admission, this.topologyChanger) = (
            backend,
            master,
            admission,
            topologyChanger
        );
        (activeTopology, states, step, raft) = (context.ActiveTopology, context.States, context.Step, backend.Log);
        commands = new(states, raft, new LiveDirectory(activeTopology, states), () => clock.UnixMs(step.Now), Apply);
    }

    private ClusterState State => states.Committed;

    private RevocationRecord Revocations => State.Revocations;

    /// <summary>Appends the proposal's entry, if it needs one, or refuses it. Only a ready master, which has committed an entry in its
    /// term, may call this.</summary>
    /// <param name="revocations">How many revocations the proposing node had committed when it authorized the caller. If it lacked one, it
    /// may have accepted a revoked token.</param>
    public MasterReply Judge(NodeId from, EntryPayload proposal, int revocations)
    {
        if (Revocations.Outdates(proposal, revocations, states.Appended))
        {
            // With a ticket, its server can safely check the caller again and repeat the command.
            return new(
                $"{activeTopology.Name(from)} had not yet received the latest revocations when it accepted the request; try again",
                proposal is EntryPayload.Command { Ticket: not null } ? RefusalCode.TryAgain : RefusalCode.Final
            );
        }

        return proposal switch
        {
            EntryPayload.Command { Ticket: { } ticket } command => commands.Decide(command, ticket),
            EntryPayload.CommandFinished result => commands.Record(result),
            _ => Apply(proposal),
        };
    }

    /// <inheritdoc cref="CommandRunner.Continue"/>
    public void ContinueCommand() => commands.Continue();

    public void OnAsking(NodeId from, Message.Asking asking)
    {
        // If we are not a ready master, stay silent: the sender repeats the proposal, and by then we may be ready or it may know the
        // master. Also ignore a copy from another term, because that term's master may have refused it.
        if (!raft.IsReady || asking.Term != raft.Term)
        {
            return;
        }

        var refusal = refusedProposals.Judge(raft.Term, from, asking.Nonce, () =>
            Judge(from, asking.Proposal, asking.Revocations)
        );
        if (refusal.IsRefused || (MayNeedNoEntry(asking.Proposal) && IsSatisfied(asking.Proposal)))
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

    /// <summary>Whether the committed state shows the result that the proposal asks for.</summary>
    public bool IsSatisfied(EntryPayload proposal) =>
        proposal switch
        {
            EntryPayload.Command { Ticket: { } ticket } => State.Commands.Find(ticket.Id) is not null,
            EntryPayload.CommandFinished result => State.Commands.Settles(result),

            // A read barrier. Only a master that cannot have been replaced is sure to have every committed entry.
            EntryPayload.NoOp => raft.IsReady && !raft.MayBeReplaced,
            EntryPayload.Closed closed => State.Incidents.TryGetValue(closed.Incident, out var incident)
                && !incident.IsOpen,
            EntryPayload.HandlerDeclared declared => State.Handlers.TryGetValue(declared.Handler.Name, out var known)
                && known.Handler == declared.Handler,
            // StopPlanned drains a node, and with IsOff it cancels the drain.
            EntryPayload.StopPlanned { IsOff: true } back => State.Audit.Find(back) is not null
                || (raft.IsReady && backend.IsDrainDone(back)),
            // Require this request's own entry. The node may look drained because of an earlier request that has since been undone, which a
            // lagging node or a deposed master would not know.
            EntryPayload.StopPlanned stop => raft.Leader is not null
                && State.Audit.Find(stop) is not null
                && backend.IsDrainDone(stop),
            EntryPayload.TopologyChanged changed => State.Audit.FindTopology(changed) is not null,
            // The handover is over once a later term has a master. The caller reads from the status who that is.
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
            EntryPayload.SchedulerSeen seen => SchedulerRules.IsRecorded(State, seen),
            EntryPayload.BootDescribed described => State.Boots.Holds(described),
            EntryPayload.Opened { IsFoundAtBoot: true } ended => UncleanEnd.Find(State, ended.Victim, ended.Boot)
                is not null,
            EntryPayload.HoldDecided release => SilenceHold.IsReleased(State, release),
            EntryPayload.Muted muted => State.Audit.Find(muted) is not null || IsRepeated(muted),
            // A node that has not yet committed the mute does not have it either, and must not conclude that it has ended.
            EntryPayload.Unmuted unmuted => raft.Leader is not null
                && unmuted.Mute.CompareTo(raft.CommitIndex) <= 0
                && MuteRules.HasEnded(State.NotificationRules, unmuted),
            _ => false,
        };

    /// <summary>Such a request can succeed without a new entry, as when it drops a handler that is not declared. The proposing node cannot
    /// tell that from its own state, which may be behind, so the master answers it.</summary>
    private static bool MayNeedNoEntry(EntryPayload proposal) =>
        proposal
            is EntryPayload.StopPlanned { IsOff: true, Ticket: null }
                or EntryPayload.HandlerDropped { Ticket: null }
                or EntryPayload.Muted { Ticket: null }
                or EntryPayload.NoOp;

    private MasterReply Apply(EntryPayload proposal) =>
        proposal switch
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
                ?? Admit(join),
            EntryPayload.JoinRefused refused => admission.OnRefused(refused),
            _ => master.OnProposal(proposal),
        };

    /// <summary>The join does not depend on its description. An agent sends that again if the reply lacks it.</summary>
    private MasterReply Admit(EntryPayload.AgentJoinRequested join)
    {
        var reply = master.OnProposal(join);
        if (
            !reply.IsRefused
            && join.Description is var (details, uptimeMs)
            && states.Appended.Agents.Find(join.Name) is { } agent
            && states.Appended.Boots.Of(agent.Node, join.Boot) is null
        )
        {
            _ = master.OnProposal(new EntryPayload.BootDescribed(agent.Node, join.Boot, details, uptimeMs));
        }

        return reply;
    }

    /// <summary>On the master: the caller has this mute already, and no appended entry ends it.</summary>
    private bool IsRepeated(EntryPayload.Muted request) =>
        raft.IsReady
        && MuteRules.Satisfying(states.Appended.NotificationRules, request) is { } index
        && State.NotificationRules.Mutes.ContainsKey(index);

    /// <summary>An uncommitted declaration counts too, because the next master may commit it and lose the drop that follows it.</summary>
    private bool MayBeDeclared(string handler) =>
        State.Handlers.ContainsKey(handler)
        || raft.Uncommitted.Any(entry =>
            entry.Payload is EntryPayload.HandlerDeclared reported && reported.Handler.Name == handler
        );
}
