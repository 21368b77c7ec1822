namespace ClusterRas.Protocol;

/// <summary>Carries out an operator's recovery of an embedded Raft cluster that has lost its majority (protocol.md 14).</summary>
internal sealed class QuorumRecovery(BackendContext context, RaftMachine raft)
{
    /// <summary>The recovery that is appended here, and the nonce of the order that waits for its commit.</summary>
    private (ulong Nonce, EntryPayload.Recovered Entry)? recovering;

    public void OnOrdered(Input.RecoveryOrdered ordered, SurvivorState here)
    {
        if (WhyNotRecover(ordered.Order, here, out var plan) is { } refusal)
        {
            context.Step.Emit(new Effect.Granted(ordered.Nonce, refusal));
            return;
        }

        var seen = ordered.Order.Survivors.Max(state => state.Term);
        var committed = context.States.Committed;

        // Incident ids are log indexes, and the lost voters may have used later ones. So every recovery skips to a much higher index
        // (ADR 71), unless the cluster may still have older releases, which cannot read such an entry.
        var skipsAhead = committed.FeatureLevel >= FeatureLevels.HistoryLoss;

        // rasd --restore gives a backup a new disk id, with which this node has never joined. Unlike a plain recovery, a restore
        // also invalidates users' tokens. That needs the same feature level as the skip.
        var isRestore = skipsAhead && committed.NodeBoots.GetValueOrDefault(context.Self)?.Disk != context.Disk;
        recovering = (ordered.Nonce, raft.Recover(plan!, ordered.Order.Audit, seen, isRestore, skipsAhead));
    }

    /// <summary>Cancels a recovery whose caller has given up. If a full disk delayed its write, it could otherwise take effect much later,
    /// and exclude the voters of a cluster that is healthy again.</summary>
    public void OnWithdrawn(ulong nonce)
    {
        if (recovering?.Nonce == nonce)
        {
            recovering = null;
            raft.TakeBackRecovery();
        }
    }

    /// <summary>Checks the order in the step that executes it, because the state may have changed since the plan.</summary>
    private string? WhyNotRecover(RecoveryOrder order, SurvivorState here, out RecoveryPlan? plan)
    {
        plan = null;
        if (context.Host.StorageStalled is { } stalled)
        {
            return $"this node cannot write its ledger: {stalled}";
        }

        if (order.Survivors.FirstOrDefault(state => state.Node == context.Self) is not { } survivors)
        {
            return "this node is not named among the survivors";
        }

        if (
            (survivors.Disk, survivors.Epoch, survivors.LastTerm, survivors.LastIndex)
            != (here.Disk, here.Epoch, here.LastTerm, here.LastIndex)
        )
        {
            return "this node's log has changed since the dry run: run it again without --confirm";
        }

        EquatableArray<SurvivorState> now = new([
            .. order.Survivors.Select(state => state.Node == context.Self ? here : state),
        ]);
        (plan, var problems) = RecoveryPlan.Draw(
            context.ActiveTopology.Topology,
            now,
            order.Lost,
            context.ActiveTopology.Former
        );
        if (plan is null)
        {
            return string.Join("; ", problems);
        }

        if (plan.Chosen.Node != context.Self)
        {
            return $"the log of {context.ActiveTopology.Name(plan.Chosen.Node)} is newer: recover from that node";
        }

        return plan.Confirmation == order.Confirmation
            ? null
            : "the confirmation token does not match the current state: run again without --confirm for a new one";
    }

    /// <summary>Reports success, as an empty refusal, once this node is master and has committed the recovery.</summary>
    public void AnswerOrder()
    {
        if (
            recovering is { } going
            && raft.IsReady
            && context.States.Committed.Group.Recoveries.Exists(entry => entry.Payload == going.Entry)
        )
        {
            recovering = null;
            context.Step.Emit(new Effect.Granted(going.Nonce, ""));
        }
    }
}
