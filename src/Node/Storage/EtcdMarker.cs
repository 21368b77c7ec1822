using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>Keeps a data directory that has followed etcd from starting a second history on the embedded Raft.</summary>
internal static class EtcdMarker
{
    /// <exception cref="LedgerException">The directory is marked, and etcd is not configured.</exception>
    public static void Check(NodeOptions options)
    {
        if (options.Etcd is null && File.Exists(PathIn(options)))
        {
            throw new LedgerException(
                $"The ledger in {options.DataFolder} belongs to a cluster on etcd, but no etcd endpoint is configured. "
                    + "Set etcd (--etcd URL), or use another data directory."
            );
        }
    }

    /// <summary>False: it could not be written, as on a full disk, which the ledger reports.</summary>
    public static bool TryWrite(NodeOptions options)
    {
        try
        {
            using var file = File.OpenHandle(PathIn(options), FileMode.OpenOrCreate, FileAccess.Write);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string PathIn(NodeOptions options) => Path.Combine(options.DataFolder, "uses-etcd");
}
