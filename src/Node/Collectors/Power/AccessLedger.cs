using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Node.Conditions;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Power;

/// <summary>Commits through this member's core.</summary>
internal sealed class AccessLedger(ClusterClient cluster, ConditionWriter conditions) : IAccessLedger
{
    public async Task<string> RecordAsync(NodeId node, AccessProof proof, ProofRecord? replaces, CancellationToken stop)
    {
        var entry = new EntryPayload.AccessChecked(node, proof, replaces?.Index ?? default);
        return (await cluster.CommitAsync(entry, CommitPolicy.Repeatable, stop)).Reason;
    }

    public Task SetConditionAsync(NodeId node, Condition condition, CancellationToken stop) =>
        conditions.SetAsync(node, condition, stop);
}
