using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>Repairs the archive's damaged rows from this server's ledger or from a peer, and shows them in health until then.</summary>
internal sealed partial class ArchiveRepairer(ArchiveWorker worker, StatusFeed feed, PeerChannels peers, ILogger log)
{
    private static readonly TimeSpan RetryFirst = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryLost = TimeSpan.FromHours(1);
    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(10);

    // Nobody can act on a row that no server has, and a warning that never ends would hide the next one.
    private static readonly TimeSpan LostShownFor = TimeSpan.FromDays(7);

    private volatile HashSet<(V1.ArchiveTable, long)> triedRows = [];

    private List<V1.DamagedRow> Damaged => [.. worker.Summary?.Archive.Damaged ?? []];

    public static HealthProblem? ProblemOf(string server, IEnumerable<V1.DamagedRow> damaged, long nowUnixMs)
    {
        var rows = damaged
            .Where(row => row.LostUnixMs == 0 || nowUnixMs - row.LostUnixMs < LostShownFor.TotalMilliseconds)
            .ToList();
        if (rows.Count == 0)
        {
            return null;
        }

        var isLost = rows.TrueForAll(static row => row.LostUnixMs > 0);
        return HealthProblem.Warning(
            "archive_damaged",
            server,
            $"the archive of {server} has {DamagedRows.Describe(rows)}{(isLost ? ", of which no server has a sound copy" : "")}",
            isLost
                ? $"check the disk of {server}, and keep its older backups. This warning ends after {LostShownFor.Days} days"
                : $"check the disk of {server}. It repairs its archive once a server with a sound copy answers"
        );
    }

    /// <summary>The row is about to be repaired, or to be found beyond repair for now.</summary>
    public bool IsPending(V1.DamagedRow row) =>
        row.LostUnixMs == 0 && !triedRows.Contains(row.Key()) && Damaged.Count < DamagedRows.ListedMax;

    public async Task RunAsync(CancellationToken stop)
    {
        var delay = RetryFirst;
        while (true)
        {
            if (Damaged.Count == 0)
            {
                await worker.Damage.WaitToReadAsync(stop);
            }

            delay = worker.Damage.TryRead(out _) ? RetryFirst : delay;
            var rows = Damaged;

            // A peer that keeps refusing must not hold up the audit channels.
            if (await RepairAsync(stop) || delay == RetryMax)
            {
                triedRows = [.. Damaged.Select(DamagedRows.Key).Intersect(rows.Select(DamagedRows.Key))];
            }

            using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
            over.CancelAfter(Damaged.Exists(static row => row.LostUnixMs == 0) ? delay : RetryLost);
            Task another = worker.Damage.WaitToReadAsync(over.Token).AsTask();
            await another.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            stop.ThrowIfCancellationRequested();
            delay = delay * 2 < RetryMax ? delay * 2 : RetryMax;
        }
    }

    /// <returns>False: the ledger or a live peer may still have a row.</returns>
    private async Task<bool> RepairAsync(CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var isCurrent = await worker.SyncAsync(status.CommitIndex.Value, stop);
        var lacked = Damaged;
        if (status.Master is null || !isCurrent || !await UseAsync("the ledger", FromLedgerAsync))
        {
            return false;
        }

        var others = status.TopologyStatus.Topology.Nodes.Select(static node => node.Id).Except([status.Node]).ToList();
        var live = others.FindAll(peer => status.HealthOf(peer) is NodeHealth.Up or NodeHealth.Degraded);
        foreach (var peer in live.Shuffle().TakeWhile(_ => Damaged.Count > 0))
        {
            List<V1.HistoryPart> parts = [];
            await UseAsync(status.Nodes.NameOf(peer), file => FromPeerAsync(file, status, peer, parts, stop));
            var answered = parts.SelectMany(static part => part.Damaged).Select(DamagedRows.Key);
            lacked = [.. lacked.IntersectBy(answered, DamagedRows.Key)];
        }

        if (live.Count == others.Count && lacked.Count > 0)
        {
            await worker.UseAsync(
                file => BlockingCall.StartAsync(() => file.NoteLost(lacked, ClusterTime.UnixMs)),
                stop
            );
        }

        return !Damaged.ExceptBy(lacked.Select(DamagedRows.Key), DamagedRows.Key).Any();

        static Task FromLedgerAsync(ArchiveFile file) => BlockingCall.StartAsync(file.RepairFromLedger);

        Task<bool> UseAsync(string source, Func<ArchiveFile, Task> repair) =>
            worker.UseAsync(
                async file =>
                {
                    var before = file.Summary.Archive.Damaged.Count;
                    await repair(file);
                    if (before - file.Summary.Archive.Damaged.Count is > 0 and var count)
                    {
                        LogRepaired(log, count, source);
                    }
                },
                stop
            );
    }

    /// <param name="parts">Gets the peer's answer.</param>
    private async Task FromPeerAsync(
        ArchiveFile file,
        NodeStatus status,
        NodeId peer,
        List<V1.HistoryPart> parts,
        CancellationToken stop
    )
    {
        // Release 0.5.0 ignores the rows. It sends what follows AfterIndex, and so neither repairs nor denies one.
        var request = new V1.GetHistoryRequest
        {
            Term = (ulong)status.Term.Value,
            LogIndex = file.Summary.Archive.LogIndex,
            AfterIndex = file.Summary.Archive.LogIndex,
            Rows = { file.Summary.Archive.Damaged },
        };
        try
        {
            await peers.StreamAsync(
                peer,
                (channel, call) => new V1.Statistics.StatisticsClient(channel).GetHistory(request, call),
                part =>
                {
                    parts.Add(part);
                    return Task.CompletedTask;
                },
                PartTimeout,
                stop
            );
        }
        catch (RpcException)
        {
            // It is behind, busy or unreachable, and is asked again.
        }

        // A peer with a gap may have an outdated version of a row, or be about to copy one that it lacks.
        if (parts is [{ Summary: { } theirs }, ..] && ArchiveGaps.HasNoOtherGap(theirs, file.Summary))
        {
            await BlockingCall.StartAsync(() => file.Repair(parts));
        }
        else
        {
            parts.Clear();
        }
    }

    /// <summary group="Archive">This server has replaced damaged records of its archive with sound copies.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "history.repaired",
        Message = "Repaired {Count} of the archive's damaged records from {Source}"
    )]
    private static partial void LogRepaired(ILogger log, int count, string source);
}
