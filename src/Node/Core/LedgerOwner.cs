using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>Keeps a server from starting on another server's data directory, which the cluster would take for a lost disk.</summary>
internal static class LedgerOwner
{
    /// <exception cref="LedgerException">Only another current member has ever joined with this ledger.</exception>
    public static void Check(NodeOptions options, StoredState state)
    {
        var users = BackupLog.UsersOf(state).ToList();
        if (users is [.., var last] && !users.Contains(options.Node.Id) && options.Topology.FindNode(last) is { } owner)
        {
            throw new LedgerException(
                $"The ledger in {options.DataFolder} belongs to {owner.Name}, not to {options.Node.Name}. "
                    + "Check the node's name, its id in the topology file, and the data directory. A new server needs an empty one."
            );
        }
    }
}
