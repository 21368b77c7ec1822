using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A map that must be committed, since the log goes on in a way that stands on it.</summary>
/// <remarks>A disk may know less of what is committed than its node did. Voters who all have forgotten the map that brought them together have no links to
/// each other, and without each other they never hear of it again.</remarks>
internal static class ImpliedTopology
{
    /// <summary>The newest such map of the log.</summary>
    /// <param name="file">Perhaps the map of before the first one in the log.</param>
    /// <returns>Its entry; 0: nothing is proved.</returns>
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
                    // A master lets one map be on its way at a time (M2).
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
                    // Only who is in the map in force is given a seat.
                    proven = newest;
                    break;
                default:
                    break;
            }
        }

        return proven;
    }
}
