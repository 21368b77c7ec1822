using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The back end on an external store (docs/guides/etcd.md). It has no voters or recovery.</summary>
internal sealed class StoreBackend : Backend
{
    private readonly BackendContext context;
    private readonly StoreCandidates candidates;
    private readonly StoreLog log;

    public StoreBackend(BackendContext context, StoredState stored, Prng prng)
    {
        this.context = context;
        candidates = new StoreCandidates(context);
        log = new StoreLog(context, stored, prng, candidates);
    }

    public override ILogReplica Log => log;

    /// <summary>Nodes with different lineages exchange no consensus messages. An embedded cluster's is zero or odd, so with 2 the two
    /// back ends ignore each other's masters.</summary>
    public override Lineage Lineage => new(2);

    // The master, and the standbys that are first in line to replace it. This node is included too, because it may be the only survivor.
    public override List<NodeId> ReportTargets() =>
        [
            .. log.Leader is { } leader ? [leader] : Array.Empty<NodeId>(),
            .. candidates.StandbysOf(log.Leader).Union([context.Self]).Where(node => node != log.Leader),
        ];

    // There are no voters to confirm that a node is unresponsive. Unless its machine refuses connections, the node must instead fail to
    // answer through the store (RollCall).
    public override bool ConfirmsSilence(NodeId node, Instant lastSign, List<NodeId> observers, bool isRefused) =>
        isRefused || log.IsAbsent(node, lastSign);

    public override MasterReply OnDrainRequest(EntryPayload.StopPlanned request) =>
        DrainRules.OnProposal(request, context.States.Appended, context.ActiveTopology, log, () =>
            log.Successors(isBegun: false).Any(other => other.Node != request.Node && other.Obstacle is null)
                ? null
                : "no other node can be master; start the nodes that are down first"
        );

    public override bool IsDrainDone(EntryPayload.StopPlanned request) =>
        DrainRules.IsCommitted(request, context.States.Committed, log) && (request.IsOff || log.Leader != request.Node);

    public override void OnBootstrapOrdered(Input.BootstrapOrdered ordered) =>
        log.Bootstrap.OnOrdered(ordered, log.Cluster);

    public override void OnWithdrawn(ulong nonce) => log.Bootstrap.OnWithdrawn(nonce);

    public override void OnRecoveryOrdered(Input.RecoveryOrdered ordered) =>
        Refuse(ordered.Nonce, StoreStatus.NoRecovery);

    public override SurvivorState Survivor(Instant now) => BasicSurvivor(context, [], now);

    public override NodeStatus Describe(NodeStatus status) =>
        status with
        {
            Store = log.Status,
            FirstStartWaits = log.Bootstrap.WaitsFor,
            LedgerLoss = log.Bootstrap.Loss,
        };

    public override void OnStoreEvent(StoreEvent news) => log.OnEvent(news);

    private void Refuse(ulong nonce, string reason) => context.Step.Emit(new Effect.Granted(nonce, reason));
}
