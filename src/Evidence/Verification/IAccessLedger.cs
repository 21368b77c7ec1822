using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>Commits what the tests of BMCs and consoles find. The methods wait through elections.</summary>
public interface IAccessLedger
{
    /// <param name="replaces">The record that the proof was decided against. A newer one refuses it.</param>
    /// <returns>Why it was refused; empty: committed.</returns>
    Task<string> RecordAsync(NodeId node, AccessProof proof, ProofRecord? replaces, CancellationToken stop);

    Task SetConditionAsync(NodeId node, Condition condition, CancellationToken stop);
}
