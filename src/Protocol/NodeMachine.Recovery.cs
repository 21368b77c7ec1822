using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The way out after a lost majority, and what it means to who comes back (protocol.md 14).</summary>
public sealed partial class NodeMachine
{
    private (ulong Nonce, EntryPayload.Recovered Entry)? recovering;
    private ClusterId clusterJudged;
    private Lineage lineageTold;
    private long retiredTold;
    private int featureLevelJudged = FeatureLevels.Initial;

    private long RetiredBy => embedded?.RetiredBy ?? 0;

    /// <summary>What this node says of itself when operators look what a lost majority has left.</summary>
    public SurvivorState Survivor(Instant now) =>
        new(
            self,
            disk,
            raft.Cluster,
            embedded?.LogEpoch ?? 0,
            embedded?.Epoch ?? 0,
            raft.Term,
            embedded?.Last.Term ?? raft.Term,
            raft.LastIndex,
            raft.CommitIndex,
            raft.Voters,
            embedded?.LeaderFollowedAt is { } at && now - at <= options.ElectionTimeoutMax * 2 ? raft.Leader : null,
            new([
                .. map
                    .Topology.Nodes.Select(node => node.Id)
                    .Union(raft.Voters.Select(voter => voter.Node))
                    .Where(node => node != self && links.IsHeard(now, node)),
            ]),
            embedded?.IsOut ?? false
        );

    private void OnRecoveryOrdered(Input.RecoveryOrdered ordered)
    {
        var here = Survivor(outlet.Now);
        if (WhyNotRecover(ordered.Order, here, out var plan) is { } refusal)
        {
            outlet.Emit(new Effect.Granted(ordered.Nonce, refusal));
            return;
        }

        var seen = ordered.Order.Said.Max(state => state.Term);
        recovering = (ordered.Nonce, embedded!.Recover(plan!, ordered.Order.Warrant, seen));
    }

    /// <summary>Nobody waits for it any more. A recovery that a full disk holds back would put out a cluster that is well again by then.</summary>
    private void OnWithdrawn(ulong wishNonce)
    {
        wishes.Remove(wishNonce);
        if (recovering?.Nonce == wishNonce)
        {
            recovering = null;
            embedded?.TakeBackRecovery();
        }
    }

    /// <summary>Judged anew in the very step in which it is done: between plan and order anything may have happened.</summary>
    private string? WhyNotRecover(RecoveryOrder order, SurvivorState here, out RecoveryPlan? plan)
    {
        plan = null;
        if (embedded is null)
        {
            return StoreStatus.NoRecovery;
        }

        if (storageStalled is { } stalled)
        {
            return $"this node cannot write its ledger: {stalled}";
        }

        if (order.Said.FirstOrDefault(state => state.Node == self) is not { } said)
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

        EquatableArray<SurvivorState> now = new([.. order.Said.Select(state => state.Node == self ? here : state)]);
        (plan, var problems) = RecoveryPlan.Draw(map.Topology, now, order.Lost, map.Former);
        if (plan is null)
        {
            return string.Join("; ", problems);
        }

        if (plan.Chosen.Node != self)
        {
            return $"the log of {Name(plan.Chosen.Node)} is newer: recover from that node";
        }

        return plan.Confirmation == order.Confirmation
            ? null
            : "the confirmation token does not match the current state: run again without --confirm for a new one";
    }

    private void GrantRecovery()
    {
        if (
            recovering is { } going
            && raft.IsReady
            && book.Group.Recoveries.Exists(entry => entry.Payload == going.Entry)
        )
        {
            recovering = null;
            Grant(going.Nonce, "");
        }
    }

    /// <summary>Once at the end of a step in which it changed whom this node belongs to: peers that were let in before are
    /// judged anew, and told of a recovery.</summary>
    private void JudgePeers()
    {
        if (
            (raft.Cluster, raft.Lineage, RetiredBy) == (clusterJudged, lineageTold, retiredTold)
            && book.FeatureLevel == featureLevelJudged
        )
        {
            return;
        }

        featureLevelJudged = book.FeatureLevel;
        LearnFromPeers();
        var isRecovery = raft.Lineage != lineageTold;
        (clusterJudged, lineageTold, retiredTold) = (raft.Cluster, raft.Lineage, RetiredBy);
        foreach (var link in links.All)
        {
            if (!link.IsUsable || !peers.TryGetValue(link.Id.Peer, out var hello))
            {
                continue;
            }

            if (isRecovery)
            {
                SendHello(link);
            }

            if (RefusalOf(link, hello) is { } reason)
            {
                Refuse(link, reason);
            }
        }
    }

    /// <summary>What was told of recoveries before this node belonged to a cluster counts from now on, if it is of this one.</summary>
    private void LearnFromPeers()
    {
        foreach (var link in links.All)
        {
            if (link.IsUsable && peers.TryGetValue(link.Id.Peer, out var hello) && RefusalOf(link, hello) is null)
            {
                embedded?.Learn(hello.Recoveries);
            }
        }
    }

    /// <summary>The hello with our recoveries has not come there, or theirs not here: again, with the rhythm of heartbeats.</summary>
    private void TellRecoveryAgain(LinkId id)
    {
        if (links.Find(id) is { IsUsable: true } link && outlet.Now - link.HelloSentAt >= options.HeartbeatEvery)
        {
            SendHello(link);
        }
    }

    /// <summary>Words are everybody's, and so is whether somebody is there and which cluster this is; all else is said under a
    /// master's authority.</summary>
    private static bool IsForAnyLineage(Message message) =>
        message
            is Message.Heartbeat
                or Message.LinkAck
                or Message.LifeProbe
                or Message.LifeReply
                or Message.Relayed
                or Message.Reporting
                or Message.Adopt;

    private string Name(NodeId node) => map.Name(node);
}
