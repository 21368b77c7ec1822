using ClusterRas.Evidence;
using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Files;
using ClusterRas.Local;
using ClusterRas.Node.Archive;

namespace ClusterRas.Node;

internal static class DiskSpaceRegistration
{
    /// <summary>About what the ledger's write-ahead log needs between two checkpoints.</summary>
    private const long FreeBytesMin = 4 << 20;

    private const ulong FreeInodesMin = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Whether the data directory would take the next write. An idle ledger writes nothing, so it does not notice.</summary>
    public static IServiceCollection AddDiskSpaceProbe(this IServiceCollection services, NodeOptions options)
    {
        HealthProblem? found = null;
        return services
            .AddProblemSource(_ =>
                status => status.StorageStalled is null && Volatile.Read(ref found) is { } problem ? [problem] : []
            )
            .AddWorker("disk space check", async (_, stop) =>
            {
                var (ledger, hasExisted) = (Path.Combine(options.DataFolder, "ledger.db"), false);
                using var timer = new PeriodicTimer(Interval);
                do
                {
                    var check = BlockingCall.StartAsync(() =>
                    {
                        var exists = File.Exists(ledger);
                        hasExisted |= exists;
                        return hasExisted && !exists ? Deleted(options.Node.Name, ledger) : Check(options);
                    });
                    Volatile.Write(ref found, await check.WaitAsync(stop));
                } while (await timer.WaitForNextTickAsync(stop));
            });
    }

    /// <summary>The ledger can be written, but something beside it cannot.</summary>
    public static HealthProblem StoreFailed(string node, string what, string reason) =>
        HealthProblem.Warning(
            "store_failed",
            node,
            $"{node} cannot store {what}: {reason}",
            $"check the free space and the permissions of the data directory on {node}"
        );

    private static HealthProblem Deleted(string node, string ledger) =>
        HealthProblem.Critical(
            "ledger_deleted",
            node,
            $"{ledger} on {node} has disappeared while rasd runs",
            $"if it was moved, put it back; otherwise restart rasd on {node}, which copies it from a server that has it or needs a restore"
        );

    private static HealthProblem? Check(NodeOptions options)
    {
        try
        {
            // ramfs reports no size.
            var (node, drive) = (options.Node.Name, new DriveInfo(Path.GetFullPath(options.DataFolder)));
            return drive switch
            {
                { TotalSize: > 0, AvailableFreeSpace: < FreeBytesMin } => HealthProblem.Warning(
                    "disk_full",
                    node,
                    $"{options.DataFolder} on {node} has under {FreeBytesMin >> 20} MiB free, so its next ledger write may stall",
                    $"free space in the data directory on {node}"
                ),
                _ when Inodes.FreeAt(options.DataFolder) < FreeInodesMin => HealthProblem.Warning(
                    "disk_full",
                    node,
                    $"{options.DataFolder} on {node} has under {FreeInodesMin} free inodes, so it may take no new file",
                    $"delete files on that file system of {node}; df -i shows its inodes"
                ),
                { TotalSize: > 0, AvailableFreeSpace: < ArchiveWorker.FreeBytesMin and var free } => StoreFailed(
                    node,
                    free < TextStore.ReserveBytes ? "the archive or attachment texts" : "the archive",
                    $"{options.DataFolder} has under {ArchiveWorker.FreeBytesMin >> 20} MiB free"
                ),
                _ => null,
            };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A directory that is gone is reported as a deleted ledger.
            return null;
        }
    }
}
