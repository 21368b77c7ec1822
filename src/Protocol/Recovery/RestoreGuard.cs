namespace ClusterRas.Protocol;

/// <summary>What a restore finds in a server's ledger, or in etcd.</summary>
/// <param name="IsRestored">The log continues from this backup.</param>
/// <param name="Refusal">Why it must not be overwritten, and what to do; null: it may be.</param>
/// <param name="Discarded">What the operator has agreed to give up; null: nothing.</param>
public sealed record RestoreFinding(bool IsRestored = false, string? Refusal = null, string? Discarded = null);

/// <summary>Decides whether a log may be replaced by a backup.</summary>
/// <param name="Cluster">The backup's cluster id.</param>
/// <param name="Last">The term and index of the backup's last entry.</param>
/// <param name="Discard">The short id of another cluster whose data may be given up; empty: none.</param>
public sealed record RestoreGuard(ClusterId Cluster, (Term Term, LogIndex Index) Last, string Discard)
{
    /// <summary>A restore appends at most a recovery, two entries of <see cref="HandlerRegistry.Migration"/>, a feature level and a
    /// topology.</summary>
    private const int RestoreEntriesMax = 5;

    private const string UseOwnLedger = "it needs no restore, so see rasctl health for what else is wrong";

    private const string UseNewerBackup =
        "the backup is newer, so if no other server has the ledger, stop this one, move its data directory away and start it again";

    /// <summary>Judges the ledger of a server that uses the embedded Raft.</summary>
    public RestoreFinding OfServer(ClusterId cluster, LogIndex last, ClusterState state) =>
        Of(cluster, last, state, last.Value < Last.Index.Value ? UseNewerBackup : UseOwnLedger);

    /// <summary>Judges a server on etcd. Its ledger is only a copy, so the restore is done once etcd has it.</summary>
    /// <param name="inStore">Null: etcd has no log.</param>
    public RestoreFinding OfServerOnStore(
        ClusterId cluster,
        LogIndex last,
        ClusterState state,
        (StoreHead Head, ClusterState State)? inStore
    )
    {
        var store = inStore is var (head, stored)
            ? Of(head.Cluster, head.LastIndex, stored, "the servers load it from there")
            : new();
        if (store.Refusal is not null)
        {
            return new(Refusal: $"uses an etcd that {store.Refusal}");
        }

        if (store.IsRestored && cluster == Cluster)
        {
            return store;
        }

        const string Migrate = "copy it into etcd with rasctl ledger migrate";
        var copy = Of(cluster, last, state, Migrate);
        if (copy.IsRestored)
        {
            // With only the restore's own entries, it was interrupted before etcd had the log.
            var isInterrupted = last.Value < state.Group.Recoveries.Find(IsRestore)!.Index.Value + RestoreEntriesMax;
            return new(Refusal: isInterrupted ? null : StillHas(last, Migrate));
        }

        return new(store.IsRestored, copy.Refusal, copy.Discarded ?? store.Discarded);
    }

    /// <summary>Describes the data that overwriting this ledger would lose; null: none.</summary>
    /// <remarks>New servers bootstrap by themselves and agents join them, so such a ledger is rarely empty. Joins and the conditions that
    /// nodes will report again do not count.</remarks>
    private static string? DataOf(ClusterState state)
    {
        var incidents = state.Incidents.Values.Count(static one =>
            !one.IsDrill && one.Condition is null or { Condition.Type: Condition.Quarantine }
        );

        // Each server also keeps the revocations outside its ledger, so a restore does not lose them.
        var orders = state.Audit.Entries.Count(static entry =>
            entry.Payload is EntryPayload.Ordered { Order: not Order.Revoke } or EntryPayload.Muted
        );
        return incidents + orders == 0 ? null : $"incidents: {incidents}, operator orders: {orders}";
    }

    private static string StillHas(LogIndex last, string advice) =>
        $"still has the ledger of the backup's cluster, up to entry {last}; {advice}";

    private RestoreFinding Of(ClusterId cluster, LogIndex last, ClusterState state, string adviceIfSame)
    {
        if (cluster == Cluster)
        {
            // A log with only the cluster's first entry may be overwritten. A restore resets the other servers to just that entry (B6).
            return state.Group.Recoveries.Exists(IsRestore)
                ? new(IsRestored: true)
                : new(Refusal: last.Value > 1 ? StillHas(last, adviceIfSame) : null);
        }

        if (DataOf(state) is not { } data)
        {
            return new();
        }

        var other = $"cluster {cluster} ({data})";
        return Discard == cluster.ToString()
            ? new(Discarded: other)
            : new(
                Refusal: $"holds data of {other}; check the topology file, or give that data up with --discard {cluster}"
            );
    }

    /// <summary>The entry is a recovery that directly follows this backup's last entry.</summary>
    private bool IsRestore(Entry entry) =>
        entry.Previous == Last.Index
        && entry.Payload is EntryPayload.Recovered { BaseTerm: var term }
        && term == Last.Term;
}
