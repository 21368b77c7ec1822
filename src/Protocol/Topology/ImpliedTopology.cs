using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Finds topology changes that are provably committed, because later log entries could not otherwise exist.</summary>
/// <remarks>The commit index on disk can lag. After a restart, all voters might thus fall back to a topology in which they have no links to
/// each other. They could then never elect a master and learn that the newer topology was committed.</remarks>
internal static class ImpliedTopology
{
    /// <param name="file">The topology file, which may be the parent of the first change in the log.</param>
    /// <returns>The index of the newest change that is provably committed, or 0 if there is none.</returns>
    public static LogIndex In(StoredState stored, Topology file)
    {
        LogIndex proven = default,
            newest = default;
        (Topology? Before, Topology? Newest) topologies = (null, file);
        foreach (var entry in (stored.Snapshot?.Entries ?? []).Concat(stored.Entries))
        {
            switch (entry.Payload)
            {
                case EntryPayload.TopologyChanged change:
                    // A master allows only one uncommitted change at a time (M2), so this one proves that the previous one was committed.
                    proven = newest;
                    var isAfter =
                        change.Ancestors.Count > 0 && topologies.Newest?.Digest.ToString() == change.Ancestors[^1];
                    topologies = (isAfter ? topologies.Newest : null, ActiveTopology.Read(change.Text, out _));
                    newest = entry.Index;
                    break;
                case EntryPayload.GroupChanged { Cause: GroupCause.Seated, Changed.Node: var node }
                    when topologies is ({ } before, { } now)
                        && before.FindNode(node) is null
                        && now.FindNode(node) is not null:
                    // Only a node in the active topology can become a voter, so the change that added this node was committed.
                    proven = newest;
                    break;
                default:
                    break;
            }
        }

        return proven;
    }
}
