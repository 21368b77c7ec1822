using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Inventory;

/// <summary>Brings this server's inventory file into the log, once for each start. A bad file never keeps a server down.</summary>
internal sealed class InventoryImport(string path, StatusFeed feed, InventoryWriter writer)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    private volatile List<DeclaredNode> pending = [];
    private volatile string? failure;

    public async Task RunAsync(CancellationToken stop)
    {
        while (!await TryImportAsync(stop))
        {
            await Task.Delay(RetryAfter, stop);
        }

        (pending, failure) = ([], null);
    }

    /// <summary>Until the import is done, the cluster cannot miss the nodes of the file.</summary>
    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        var reason = failure;
        if (reason is null && pending.Count > 0 && status.Master is not null && HasUndeclared(status.Nodes))
        {
            reason = InventoryRules.WhyNot(status.State, status.TopologyStatus.Topology, 0) ?? "it is being committed";
        }

        if (reason is not null)
        {
            var node = status.OwnName();
            yield return HealthProblem.Warning(
                "inventory_pending",
                node,
                $"{node} has not declared the nodes of {path}: {reason}",
                "correct that; the server keeps trying"
            );
        }
    }

    private bool HasUndeclared(SiteDirectory site) =>
        InventoryPlan.Untouched(site, pending).Exists(node => site.IdOf(node.Name) is null);

    private async Task<bool> TryImportAsync(CancellationToken stop)
    {
        try
        {
            var nodes = pending = Read();
            failure = null;
            var status = await feed.WatchAsync(stop).FirstAsync(static one => one.IsBootRegistered, stop);
            var audit = new AuditDetails(status.OwnName(), "inventory file", ClusterTime.UnixMs);
            await writer.ImportAsync(nodes, audit, stop);
            return true;
        }
        catch (RpcException error)
        {
            failure = error.Status.Detail;
        }
        catch (Exception error)
            when (error is FormatException or IOException or UnauthorizedAccessException or CoreRestartedException)
        {
            failure = error.Message;
        }

        return false;
    }

    private List<DeclaredNode> Read() =>
        new FileInfo(path).Length <= InventoryFile.BytesMax
            ? InventoryFile.Read(File.ReadAllText(path))
            : throw new FormatException($"it has more than {InventoryFile.BytesMax} bytes");
}
