using System.Diagnostics;
using ClusterRas.Harness.History;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;

namespace ClusterRas.ArchiveBench;

/// <summary>Writes a history through a real ledger into the data directory of a cluster's only server.</summary>
internal static class SiteWriter
{
    /// <summary>The last snapshot is taken of so many batches, which have more incidents than it keeps.</summary>
    private const int RecentBatches = 4;

    /// <returns>The wall and CPU time that the archive took.</returns>
    public static async Task<(TimeSpan Wall, TimeSpan Cpu)> WriteAsync(
        SiteHistory history,
        string folder,
        CancellationToken stop
    )
    {
        var progress = new ArchiveProgress();
        var opening = Ledger.Open(
            new()
            {
                Folder = folder,
                QueuedMax = int.MaxValue,
                Archive = progress,
            }
        );
        using var ledger = opening.Ledger;
        using var archive = new ArchiveFile(folder);
        var (failure, ticket, wall, cpu) = ("", 0L, new Stopwatch(), TimeSpan.Zero);
        ledger.Start(new(_ => { }, _ => { }, reason => failure = reason));
        var (recent, older) = (new Queue<List<Entry>>(), new Dictionary<(Type, int), Entry>());
        foreach (var batch in history.Batches())
        {
            if (batch[0].Payload is EntryPayload.Bootstrapped bootstrapped)
            {
                batch[0] = batch[0] with { Payload = bootstrapped with { Voters = [new(new(0), opening.State.Disk)] } };
            }

            // The empty snapshot drops the previous batch from the ledger.
            var previous = recent.LastOrDefault()?[^1];
            var snapshot = previous is null ? null : new Snapshot(previous.Index, previous.Term, []);
            await StoreAsync(DiskWrite.Nothing with { Snapshot = snapshot });
            await StoreAsync(DiskWrite.Nothing with { Append = [.. batch] });
            Archive(batch[^1].Index.Value);
            recent.Enqueue(batch);
            foreach (var entry in recent.Count > RecentBatches ? recent.Dequeue() : [])
            {
                if (LastingKeyOf(entry.Payload) is { } key)
                {
                    older[(entry.Payload.GetType(), key)] = entry;
                }
            }
        }

        List<Entry> log = [.. older.Values.OrderBy(static one => one.Index.Value), .. recent.SelectMany(all => all)];
        var agents = log.Count(static entry => entry.Payload is EntryPayload.AgentRegistered);
        var kept = ArchivedLedger.SnapshotOf(log, new ProtocolOptions().ClosedIncidentsMax + agents);
        await StoreAsync(DiskWrite.Nothing with { Snapshot = kept });

        // A large snapshot is written in slices, and closing the ledger would give it up.
        await new Wait(TimeSpan.FromMinutes(2)).UntilAsync("the snapshot is written", () =>
            Task.FromResult(ArchivedLedger.SnapshotIndexIn(folder) == log[^1].Index.Value)
        );
        return (wall.Elapsed, cpu);

        async Task StoreAsync(DiskWrite write)
        {
            ledger.Enqueue(new(++ticket), write with { HardState = new(SyntheticLog.Cluster, new(1), null) });
            if (write.Append is [.., var last])
            {
                ledger.Enqueue(new Effect.Committed(write.Append, last.Index));
            }

            if (!await ledger.FlushAsync(stop))
            {
                throw new IOException($"cannot write the ledger: {failure}");
            }
        }

        void Archive(long commitIndex)
        {
            var before = Environment.CpuUsage.TotalTime;
            wall.Start();
            while (archive.CatchUp(commitIndex))
            {
                progress.Index = archive.Summary.Archive.LogIndex;
            }

            wall.Stop();
            cpu += Environment.CpuUsage.TotalTime - before;
        }
    }

    /// <summary>A snapshot needs the latest entry of each type and key, however old. Null: it does not need this one.</summary>
    private static int? LastingKeyOf(EntryPayload payload) =>
        payload switch
        {
            EntryPayload.Bootstrapped or EntryPayload.FeatureLevelRaised => 0,
            EntryPayload.AgentRegistered registered => registered.Node.Value,
            EntryPayload.Joined joined => joined.Node.Value,
            EntryPayload.BootDescribed described => described.Node.Value,
            _ => null,
        };
}
