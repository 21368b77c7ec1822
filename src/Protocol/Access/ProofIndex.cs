using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The newest proof for each BMC and console of each node. Immutable.</summary>
/// <remarks>Servers may have different inventories, so a proof holds only for the target that it names.</remarks>
public sealed class ProofIndex
{
    /// <summary>The most proofs kept for one node. A further target displaces the proof that was recorded first.</summary>
    private const int PerNodeMax = 8;

    private readonly ImmutableDictionary<NodeId, ImmutableList<ProofRecord>> records;

    private ProofIndex(ImmutableDictionary<NodeId, ImmutableList<ProofRecord>> records) => this.records = records;

    public static ProofIndex Empty { get; } = new([]);

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained =>
        records.Values.SelectMany(static list => list, static (_, record) => record.Index);

    /// <summary>Null: that target was not tested for the node.</summary>
    public ProofRecord? Find(NodeId node, AccessKind kind, string target) =>
        records.GetValueOrDefault(node)?.Find(record => record.Proof.Kind == kind && record.Proof.Target == target);

    /// <summary>The node has console proofs, and all are unverified, for example because its test line never arrived.</summary>
    /// <remarks>Console output that is attached to its incidents is then marked as unverified.</remarks>
    public bool HasOnlyMuteConsoles(NodeId node) =>
        records.GetValueOrDefault(node)?.FindAll(static record => record.Proof.Kind == AccessKind.Console)
            is [_, ..] consoles
        && consoles.TrueForAll(static record => record.Proof.State == ProofState.Unverified);

    /// <returns>The reason for a refusal; empty if the proof is in the log.</returns>
    internal static MasterReply Decide(
        ClusterState appended,
        EntryPayload.AccessChecked request,
        Func<EntryPayload, bool> propose
    )
    {
        // RetainedBy keeps proofs only for nodes that have a registered boot.
        if (!appended.NodeBoots.ContainsKey(request.Node))
        {
            return "the node has never joined";
        }

        if (appended.Proofs.Holds(request))
        {
            return "";
        }

        // Compare and swap, so that a delayed copy of a request cannot undo a later test.
        if ((appended.Proofs.Find(request)?.Index ?? default) != request.Replaces)
        {
            return "a newer test has been recorded";
        }

        return propose(request) ? "" : MasterReply.Outdated;
    }

    /// <summary>Whether the log already has this proof, so that the request needs no entry.</summary>
    internal bool Holds(EntryPayload.AccessChecked request) => Find(request)?.Proof == request.Proof;

    internal ProofIndex Apply(LogIndex index, EntryPayload.AccessChecked change)
    {
        var replaced = Find(change);
        var kept = (records.GetValueOrDefault(change.Node) ?? []).Where(record => record != replaced);
        return new(records.SetItem(change.Node, [.. kept.TakeLast(PerNodeMax - 1), new(index, change.Proof)]));
    }

    internal ProofIndex RetainedBy(ClusterState state)
    {
        var gone = records.Keys.Where(node => !state.NodeBoots.ContainsKey(node)).ToList();
        return gone.Count == 0 ? this : new(records.RemoveRange(gone));
    }

    private ProofRecord? Find(EntryPayload.AccessChecked change) =>
        Find(change.Node, change.Proof.Kind, change.Proof.Target);
}
