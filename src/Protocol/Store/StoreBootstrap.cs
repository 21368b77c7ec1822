namespace ClusterRas.Protocol;

/// <summary>Decides whether a node may write the first entry to an empty store. If a server is known to have lost its ledger, this is not
/// a new cluster, and an operator must order it with <c>rasctl cluster init --start-empty</c> (B8).</summary>
internal sealed class StoreBootstrap(BackendContext context)
{
    private readonly BootstrapGuard guard = new(context);
    private Input.BootstrapOrdered? order;

    /// <summary>The last read found no log, and this node has no cluster.</summary>
    public bool IsStoreEmpty { get; set; }

    public string? WaitsFor => guard.WaitsFor;

    public LedgerLoss? Loss => IsStoreEmpty ? guard.Loss : null;

    public bool IsAllowed => !context.Peers.KnowsCluster && (order is not null || guard.Loss is null);

    public EntryPayload.Bootstrapped FirstEntry(ClusterId cluster) =>
        new(cluster, [], order?.Audit) { StartsEmpty = order is not null };

    public void OnOrdered(Input.BootstrapOrdered ordered, ClusterId cluster)
    {
        if (WhyNot(ordered, cluster) is { } refusal)
        {
            context.Step.Emit(new Effect.Granted(ordered.Nonce, refusal));
            return;
        }

        order = ordered;
    }

    public void OnWithdrawn(ulong nonce) => order = order?.Nonce == nonce ? null : order;

    /// <summary>Logs why the node waits, and tells the operator that the order has succeeded once the cluster has a master.</summary>
    public void Wake(bool hasMaster)
    {
        guard.NoteWait(IsStoreEmpty ? guard.LossReason : null);
        if (order is not null && hasMaster)
        {
            context.Step.Emit(new Effect.Granted(order.Nonce, ""));
            order = null;
        }
    }

    private string? WhyNot(Input.BootstrapOrdered ordered, ClusterId cluster)
    {
        if (!ordered.StartsEmpty && Loss is null)
        {
            return "this cluster runs on etcd: it has no voters, and its first node bootstraps it";
        }

        return guard.WhyNotOrdered(ordered, cluster)
            ?? (
                IsStoreEmpty
                    ? null
                    : "etcd is not known to be empty, so it may still have the ledger; see rasctl health"
            );
    }
}
