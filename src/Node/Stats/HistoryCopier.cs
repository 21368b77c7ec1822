using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>Copies a peer's history if it has more. A server that got a snapshot instead of the log lacks what the snapshot has dropped.</summary>
internal sealed partial class HistoryCopier(HistoryKeeper keeper, StatusFeed feed, PeerChannels peers, ILogger log)
{
    private static readonly TimeSpan RetryFirst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(10);

    // For the peer to commit what this server has.
    private static readonly TimeSpan PeerLag = TimeSpan.FromSeconds(1);

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await keeper.Snapshots.ReadAsync(stop).ConfigureAwait(false);
            var (compared, delay) = (new HashSet<NodeId>(), RetryFirst);
            while (!await CompareAsync(compared, stop).ConfigureAwait(false) && keeper.Snapshots.Count == 0)
            {
                await Task.Delay(delay, stop).ConfigureAwait(false);
                delay = delay * 2 < RetryMax ? delay * 2 : RetryMax;

                // A peer that keeps refusing must not keep the warning up.
                keeper.AwaitsCopy &= delay < RetryMax;
            }
        }
    }

    /// <summary>Asks the live peers that are not in <paramref name="compared"/>, and adds those that answer. True: none is left.</summary>
    private async Task<bool> CompareAsync(HashSet<NodeId> compared, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        var left = status.Map.Topology.Nodes.Select(static node => node.Id).Except([status.Node, .. compared]).ToList();
        if (status.Master is null)
        {
            keeper.AwaitsCopy &= left.Count > 0;
            return left.Count == 0;
        }

        var live = left.FindAll(peer => status.HealthOf(peer) is NodeHealth.Up or NodeHealth.Degraded);
        foreach (var peer in live)
        {
            try
            {
                await CompareAsync(status, peer, stop).ConfigureAwait(false);
                compared.Add(peer);
            }
            catch (RpcException)
            {
                // It is behind, busy or unreachable, and is asked again.
            }
        }

        keeper.AwaitsCopy &= !live.TrueForAll(compared.Contains) || keeper.Snapshots.Count > 0;
        return left.TrueForAll(compared.Contains);
    }

    private async Task CompareAsync(NodeStatus status, NodeId peer, CancellationToken stop)
    {
        var ours = await keeper
            .UseAsync(static all => HistoryWire.Summary(all, all.Extent.Index), stop)
            .ConfigureAwait(false);
        var theirs = new V1.HistorySummary();
        await AskAsync(ours.LogIndex, summaryOnly: true, part => theirs = part.Summary ?? theirs).ConfigureAwait(false);
        if (!HistoryChoice.MayBeBetter(theirs, ours, keeper.IsFromSnapshot))
        {
            return;
        }

        if (await keeper.TryReplaceAsync(FetchAsync, stop).ConfigureAwait(false))
        {
            LogCopied(log, status.Nodes.NameOf(peer), theirs.RowCount - ours.RowCount);
        }

        async Task<SiteHistory> FetchAsync(long index)
        {
            var reader = new HistoryWire.Reader();
            await AskAsync(index, summaryOnly: false, reader.Add).ConfigureAwait(false);
            return await Evidence.BlockingCall.StartAsync(() => new SiteHistory(reader.Rows())).ConfigureAwait(false);
        }

        async Task AskAsync(long index, bool summaryOnly, Action<V1.HistoryPart> take)
        {
            var request = new V1.GetHistoryRequest
            {
                LogIndex = index,
                Term = (ulong)status.Term.Value,
                SummaryOnly = summaryOnly,
            };
            await Task.Delay(PeerLag, stop).ConfigureAwait(false);
            await peers
                .StreamAsync(
                    peer,
                    (channel, call) => new V1.Statistics.StatisticsClient(channel).GetHistory(request, call),
                    part =>
                    {
                        take(part);
                        return Task.CompletedTask;
                    },
                    PartTimeout,
                    stop
                )
                .ConfigureAwait(false);
        }
    }

    /// <summary group="Statistics">This server has taken the history behind rasctl stats from a peer, because its own came from
    /// a snapshot of the log.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "history.copied",
        Message = "Copied the history from {Peer}, with {Rows} more boots and outages"
    )]
    private static partial void LogCopied(ILogger log, string peer, long rows);
}
