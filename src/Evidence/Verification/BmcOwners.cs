using ClusterRas.Evidence.Bmc;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>Finds out from a BMC's system GUID that it is another node's. This needs no test, so it works for a dead node.</summary>
internal static class BmcOwners
{
    /// <summary>Why the BMC must be neither vouched for nor switched; null: no other node has its GUID.</summary>
    public static string? Objection(ClusterView view, BmcInventory inventory, NodeId node, BmcTarget bmc, string guid)
    {
        var proofs = view
            .Nodes.Nodes.Where(other => other.Id != node)
            .Select(other => (other.Name, ProofOf(view.State, inventory, other)));
        return Objection(SystemUuids.Of(view), proofs, node, ProofRules.Find(view.State, node, bmc)?.Proof, guid);
    }

    /// <param name="others">The proofs of the other nodes' BMCs, which identify nodes that have no UUID.</param>
    public static string? Objection(
        SystemUuids uuids,
        IEnumerable<(string Name, AccessProof? Proof)> others,
        NodeId node,
        AccessProof? own,
        string guid
    )
    {
        if (SystemUuids.IsPlaceholder(guid))
        {
            return null;
        }

        var holders = uuids.HoldersOf(guid);
        if (holders is [var first, ..] && !holders.Exists(holder => holder.Id == node))
        {
            return ProofRules.OwnedBy(first.Name);
        }

        // Several BMCs may have one GUID. Then only a test tells them apart.
        var isProved = holders.Count == 1 || (own is { State: ProofState.Verified } && own.BmcGuid == guid);
        return isProved
            ? null
            : others
                .Where(other =>
                    other.Proof is { State: ProofState.Verified or ProofState.Vouched } proof
                    && SystemUuids.ByteOrders(guid).Contains(proof.BmcGuid)
                )
                .Select(static other => ProofRules.OwnedBy(other.Name))
                .FirstOrDefault();
    }

    private static AccessProof? ProofOf(ClusterState state, BmcInventory inventory, TopologyNode node)
    {
        try
        {
            return inventory.Find(node) is { } bmc ? ProofRules.Find(state, node.Id, bmc)?.Proof : null;
        }
        catch (IOException)
        {
            // Its test reports the faulty entry.
            return null;
        }
    }
}
