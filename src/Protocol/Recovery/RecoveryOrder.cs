using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>An operator's order to recover the cluster. The node recomputes the plan, and proceeds only if it is the confirmed one
/// (R2).</summary>
/// <param name="Survivors">The state that each survivor reported.</param>
/// <param name="Lost">The nodes that the operator declares permanently gone and fenced.</param>
/// <param name="Confirmation">The confirmation token from the dry run.</param>
/// <param name="Audit">Who orders it, and why.</param>
public sealed record RecoveryOrder(
    EquatableArray<SurvivorState> Survivors,
    EquatableArray<NodeId> Lost,
    string Confirmation,
    AuditDetails Audit
);
