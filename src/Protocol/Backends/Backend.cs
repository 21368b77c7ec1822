using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Everything that differs between the embedded Raft and an external store. The rest of the node never asks which it has.</summary>
internal abstract class Backend
{
    public abstract ILogReplica Log { get; }

    /// <summary>
    /// A hash of the recoveries that this node knows, and of the cluster id after an ordered bootstrap. Every frame carries it, and nodes
    /// that differ in it ignore each other's masters.
    /// </summary>
    public abstract Lineage Lineage { get; }

    /// <summary>The quorum recoveries that this node announces in its hello, the message that introduces it to a peer.</summary>
    public virtual EquatableArray<RecoveryMark> Recoveries => [];

    /// <summary>
    /// Why this disk may no longer take part in the log: the number of the recovery that excluded it, or <c>HardState.Diverged</c> if it
    /// has committed entries that the master lacks. Zero if it may.
    /// </summary>
    public virtual long RetiredBy => 0;

    /// <summary>Nodes that the log depends on, even if they have left the topology.</summary>
    public virtual IEnumerable<NodeId> RequiredNodes => [];

    /// <summary>Null: the back end accepts every topology.</summary>
    public virtual ITopologyRules? TopologyRules => null;

    /// <inheritdoc cref="NodeMachine.NeedsNewDiskId"/>
    public virtual bool NeedsNewDiskId => false;

    /// <param name="log">The random numbers of the replicated log.</param>
    /// <param name="bootstrap">Draws the id of a new cluster.</param>
    public static Backend Create(BackendContext context, StoredState stored, Prng log, Prng bootstrap) =>
        context.Identity.UsesStore
            ? new StoreBackend(context, stored, log)
            : new EmbeddedBackend(context, stored, log, bootstrap);

    /// <summary>The nodes that get a copy of each report, the master first.</summary>
    public abstract List<NodeId> ReportTargets();

    /// <summary>Whether enough of the cluster agrees that a node is gone, given that no reachable peer hears it.</summary>
    /// <param name="lastSign">When the node was last heard.</param>
    /// <param name="observers">The peers that have missed its heartbeats too.</param>
    /// <param name="isRefused">Its machine refuses connections.</param>
    public abstract bool ConfirmsSilence(NodeId node, Instant lastSign, List<NodeId> observers, bool isRefused);

    /// <returns>Why the drain request is refused; empty: it was appended, or is already in effect.</returns>
    public abstract MasterReply OnDrainRequest(EntryPayload.StopPlanned request);

    /// <summary>The committed log shows that the drain request has taken effect.</summary>
    public abstract bool IsDrainDone(EntryPayload.StopPlanned request);

    public abstract void OnBootstrapOrdered(Input.BootstrapOrdered ordered);

    public abstract void OnRecoveryOrdered(Input.RecoveryOrdered ordered);

    /// <summary>What this node tells an operator who plans a recovery.</summary>
    public abstract SurvivorState Survivor(Instant now);

    /// <summary>Fills in the back end's part of the status.</summary>
    public abstract NodeStatus Describe(NodeStatus status);

    /// <summary>Sees every peer message after the rest of the node has.</summary>
    public virtual void OnMessage(NodeId from, Message message) => Log.OnMessage(from, message);

    public virtual void OnStoreEvent(StoreEvent news) { }

    /// <summary>The caller of a bootstrap or recovery no longer waits for it.</summary>
    public virtual void OnWithdrawn(ulong nonce) { }

    /// <summary>A report was raised here. It may be about the leader.</summary>
    public virtual void OnReportRaised() { }

    /// <summary>Called as each entry is applied.</summary>
    public virtual void OnApplied(Entry entry) { }

    /// <summary>Answers an operator's bootstrap or recovery once it is committed.</summary>
    public virtual void AnswerOrders() { }

    /// <summary>Commits what the stored log proves to be committed. Called first in a timer step, before the state is read.</summary>
    public virtual void CatchUp() { }

    /// <summary>Decides on voter changes. Called in a timer step, after the master has reviewed the incidents.</summary>
    public virtual void ReviewMembers() { }

    /// <summary>Runs the timers of the bootstrap, of elections and of the leader's heartbeats. Called last in a timer step.</summary>
    public virtual void Wake(bool isHeartbeat) => Log.Wake(isHeartbeat);

    /// <summary>Why a peer of this cluster is not let in; null: it is.</summary>
    public virtual string? RefusalOf(Message.Hello hello) => null;

    /// <summary>Adopts the recoveries that a peer of this cluster announces in its hello.</summary>
    /// <returns>Why one of them excludes this node; null: none does.</returns>
    public virtual string? Learn(Message.Hello hello) => null;

    /// <summary>A hello was accepted, before its link counts as up.</summary>
    public virtual void OnPeerAccepted(Message.Hello hello, bool isNewProcess) { }

    /// <summary>Called after <see cref="OnPeerAccepted"/>, once the link is up.</summary>
    public virtual void OnPeerLinked(Link link, Message.Hello hello) { }

    public virtual void OnLinkDown(NodeId peer) { }

    /// <summary>The survivor state that does not depend on the back end.</summary>
    protected SurvivorState BasicSurvivor(BackendContext context, IEnumerable<NodeId> others, Instant now) =>
        new(
            context.Self,
            context.Disk,
            Log.Cluster,
            0,
            0,
            Log.Term,
            Log.Term,
            Log.LastIndex,
            Log.CommitIndex,
            [],
            null,
            new([
                .. context
                    .ActiveTopology.Topology.Nodes.Select(node => node.Id)
                    .Union(others)
                    .Where(node => node != context.Self && context.Peers.Links.IsHeard(now, node)),
            ]),
            false
        );
}
