using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node;

/// <summary>Moves the master role from a server whose disk is stalled or nearly full to one whose disk is not.</summary>
/// <remarks>The embedded Raft is faster while entries wait for the disk. This also covers an idle master, a disk that still has some space, and etcd.</remarks>
internal sealed class DiskHandover(ProblemBoard board)
{
    /// <summary>Longer than a peer takes to find and report the same shortage, so that servers that fill up together keep their master.</summary>
    internal const int ChecksBeforeHandover = 5;

    internal const int ChecksBetweenAttempts = 30;

    private const int SuccessorsMax = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(5);

    private int checksInTrouble;
    private int checksToSkip;

    public static async Task RunAsync(IServiceProvider provider, CancellationToken stop)
    {
        var (feed, handover) = (provider.GetRequiredService<StatusFeed>(), provider.GetRequiredService<Handover>());
        var policy = new DiskHandover(provider.GetRequiredService<ProblemBoard>());
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            foreach (var successor in policy.Check(status))
            {
                var audit = new AuditDetails($"rasd on {status.OwnName()}", TroubleOf(status)!, ClusterTime.UnixMs);
                if (await handover.TryMoveAsync(status.Term, successor, audit, AttemptTimeout, stop))
                {
                    break;
                }
            }
        }
    }

    /// <summary>Called once per <see cref="Interval"/>.</summary>
    /// <returns>The servers to try now, in order; mostly none.</returns>
    internal NodeId[] Check(NodeStatus status)
    {
        checksToSkip = Math.Max(0, checksToSkip - 1);
        checksInTrouble = status.Master == status.Node && TroubleOf(status) is not null ? checksInTrouble + 1 : 0;
        if (checksInTrouble < ChecksBeforeHandover || checksToSkip > 0)
        {
            return [];
        }

        // On etcd there are no voters, and any server can be master.
        var topology = status.TopologyStatus.Topology;
        var candidates = status.Store is null
            ? status.Voters.Select(voter => voter.Node)
            : topology.ControlGroup.Union(topology.Nodes.Select(node => node.Id));
        NodeId[] successors =
        [
            .. candidates
                .Where(node => node != status.Node && status.IsHeard(node))
                .Where(node => !board.MayHave(node, "storage_stalled", "disk_full"))
                .Take(SuccessorsMax),
        ];
        checksToSkip = successors.Length > 0 ? ChecksBetweenAttempts : 0;
        return successors;
    }

    private static string? TroubleOf(NodeStatus status)
    {
        if (status.StorageStalled is not null)
        {
            return "it cannot write its ledger";
        }

        var isFull = status.Problems.Any(problem => problem.Code == "disk_full" && problem.Node == status.OwnName());
        return isFull ? "its disk is nearly full" : null;
    }
}
