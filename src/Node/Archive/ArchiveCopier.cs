using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>Fills the archive's gaps from peers. A server that got a snapshot instead of the log lacks what the snapshot has dropped.</summary>
internal sealed partial class ArchiveCopier(ArchiveWorker worker, StatusFeed feed, PeerChannels peers, ILogger log)
{
    private static readonly TimeSpan RetryFirst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(30);

    private bool HasGap => worker.Summary is { } ours && ArchiveGaps.Missed(ours.Archive).Any();

    public async Task RunAsync(CancellationToken stop)
    {
        var delay = RetryFirst;
        while (true)
        {
            if (!HasGap)
            {
                worker.NoteAskedPeers();
                await worker.Gaps.WaitToReadAsync(stop);
            }

            delay = worker.Gaps.TryRead(out _) ? RetryFirst : delay;

            // A peer that keeps refusing must not keep the warning up.
            if (await AskPeersAsync(stop) || delay == RetryMax)
            {
                worker.NoteAskedPeers();
            }

            using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
            over.CancelAfter(HasGap ? delay : TimeSpan.Zero);
            Task another = worker.Gaps.WaitToReadAsync(over.Token).AsTask();
            await another.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = delay * 2 < RetryMax ? delay * 2 : RetryMax;
        }
    }

    /// <returns>False: a live peer has not answered.</returns>
    private async Task<bool> AskPeersAsync(CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var others = status.TopologyStatus.Topology.Nodes.Select(static node => node.Id).Except([status.Node]).ToList();
        if (status.Master is null)
        {
            return others.Count == 0;
        }

        var haveAnswered = true;
        var live = others.Where(peer => status.HealthOf(peer) is NodeHealth.Up or NodeHealth.Degraded);
        foreach (var peer in live.Shuffle().TakeWhile(_ => HasGap))
        {
            try
            {
                haveAnswered &= await CopyAsync(status, peer, stop);
            }
            catch (RpcException)
            {
                // It is behind, busy or unreachable, and is asked again.
                haveAnswered = false;
            }
        }

        return haveAnswered || !HasGap;
    }

    private async Task<bool> CopyAsync(NodeStatus status, NodeId peer, CancellationToken stop)
    {
        var (ours, theirs) = (worker.Summary!, new V1.HistorySummary());
        var request = new V1.GetHistoryRequest
        {
            Term = (ulong)status.Term.Value,
            LogIndex = ours.Archive.LogIndex,
            AfterIndex = ours.Archive.LogIndex,
            SummaryOnly = true,
        };
        await AskAsync(part => Task.FromResult(theirs = part.Summary ?? theirs));
        return ArchiveGaps.CopyAfter(ours, theirs) is not { } after
            || await worker.UseAsync(file => ImportAsync(file, after), stop);

        async Task ImportAsync(ArchiveFile file, long after)
        {
            ours = file.Summary;
            (request.LogIndex, request.AfterIndex, request.SummaryOnly) = (ours.Archive.LogIndex, after, false);
            using var import = await BlockingCall.StartAsync(() => file.BeginImport(after));
            await AskAsync(part =>
                part.Summary is { } now && ArchiveGaps.CopyAfter(ours, now) != after
                    ? throw new RpcException(new(StatusCode.Aborted, "an archive has changed meanwhile"))
                    : BlockingCall.StartAsync(() => import.Add(part))
            );
            await BlockingCall.StartAsync(import.Commit);
            var added = file.Summary.Archive.IncidentCount - ours.Archive.IncidentCount;
            LogCopied(log, status.Nodes.NameOf(peer), added);
        }

        Task AskAsync(Func<V1.HistoryPart, Task> take) =>
            peers.StreamAsync(
                peer,
                (channel, call) => new V1.Statistics.StatisticsClient(channel).GetHistory(request, call),
                take,
                PartTimeout,
                stop
            );
    }

    /// <summary group="Archive">This server had missed part of the log, and has copied that part of the archive from a peer.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "history.copied",
        Message = "Copied missing parts of the archive from {Peer}, with {Rows} more incidents"
    )]
    private static partial void LogCopied(ILogger log, string peer, long rows);
}
