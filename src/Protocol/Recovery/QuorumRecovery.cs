namespace ClusterRas.Protocol;

/// <summary>Carries out an operator's recovery of an embedded Raft cluster that has lost its majority (protocol.md 14).</summary>
internal sealed class QuorumRecovery(BackendContext context, RaftMachine raft)
{
    private (ulong Nonce, EntryPayload.Recovered Entry)? recovering;

    public void OnOrdered(Input.RecoveryOrdered ordered, SurvivorState here)
    {
        if (WhyNotRecover(ordered.Order, here, out var plan) is { } refusal)
        {
            context.Outlet.Emit(new Effect.Granted(ordered.Nonce, refusal));
            return;
        }

        var seen = ordered.Order.Said.Max(state => state.Term);
        var committed = context.State.Committed;
        var skipsAhead = committed.FeatureLevel >= FeatureLevels.HistoryLoss;

        // rasd --restore gives a backup a new disk id, with which this node has never joined.
        var isRestore = skipsAhead && committed.Lives.GetValueOrDefault(context.Self)?.Disk != context.Disk;
        recovering = (ordered.Nonce, raft.Recover(plan!, ordered.Order.Warrant, seen, isRestore, skipsAhead));
    }

    /// <summary>Nobody waits for it any more. A recovery that a full disk holds back would put out a cluster that is well again by then.</summary>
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

        if (order.Said.FirstOrDefault(state => state.Node == context.Self) is not { } said)
        {
            return "this node is not named among the survivors";
        }

        if (
            (said.Disk, said.Epoch, said.LastTerm, said.LastIndex)
            != (here.Disk, here.Epoch, here.LastTerm, here.LastIndex)
        )
        {
            return "this node's log has changed since the dry run: run it again without --confirm";
        }

        EquatableArray<SurvivorState> now = new([
            .. order.Said.Select(state => state.Node == context.Self ? here : state),
        ]);
        (plan, var problems) = RecoveryPlan.Draw(context.Map.Topology, now, order.Lost, context.Map.Former);
        if (plan is null)
        {
            return string.Join("; ", problems);
        }

        if (plan.Chosen.Node != context.Self)
        {
            return $"the log of {context.Map.Name(plan.Chosen.Node)} is newer: recover from that node";
        }

        return plan.Confirmation == order.Confirmation
            ? null
            : "the confirmation token does not match the current state: run again without --confirm for a new one";
    }

    public void AnswerOrder()
    {
        if (
            recovering is { } going
            && raft.IsReady
            && context.State.Committed.Group.Recoveries.Exists(entry => entry.Payload == going.Entry)
        )
        {
            recovering = null;
            context.Outlet.Emit(new Effect.Granted(going.Nonce, ""));
        }
    }
}
