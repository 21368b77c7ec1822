using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Harness.History;

/// <summary>One server's real ledger and archive in a temporary directory, without a daemon.</summary>
public sealed class ArchivedLedger : IDisposable
{
    private readonly ArchiveProgress progress = new();
    private readonly RecentEntries recent = new();
    private readonly int closedMax;
    private Ledger ledger;
    private long ticket;

    public ArchivedLedger(int closedMax = 1000)
    {
        this.closedMax = closedMax;
        ledger = OpenLedger();
        Archive = new(Folder) { ClosedMax = closedMax };
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("archive-").FullName;

    public ArchiveFile Archive { get; private set; }

    public long CommitIndex { get; private set; }

    /// <summary>What the core would keep of these entries.</summary>
    public static Snapshot SnapshotOf(IReadOnlyList<Entry> log, int closedMax) =>
        SnapshotContent.Of(ReplayableIncident.Replay(log), log, closedMax).Snapshot;

    /// <summary>Commits those of the entries that are new.</summary>
    public void Commit(IEnumerable<Entry> log)
    {
        if (log.Where(entry => entry.Index.Value > CommitIndex).ToList() is [.., var last] entries)
        {
            Write(DiskWrite.Nothing with { Append = [.. entries] }, last.Index);
            ledger.Enqueue(new Effect.Committed([.. entries], last.Index));
            recent.Add([.. entries]);
        }
    }

    /// <summary>Stores a snapshot of a whole log: this server's own, or the master's if the log is longer than its own.</summary>
    public void Compact(IReadOnlyList<Entry> log) =>
        Write(DiskWrite.Nothing with { Snapshot = SnapshotOf(log, closedMax) }, log[^1].Index);

    public void CatchUp()
    {
        while (Archive.CatchUp(CommitIndex, recent))
        {
            progress.Index = Archive.Summary.Archive.LogIndex;
        }
    }

    /// <returns>False: the peer has nothing that this archive lacks.</returns>
    public bool CopyFrom(ArchivedLedger peer)
    {
        if (ArchiveGaps.CopyAfter(Archive.Summary, peer.Archive.Summary) is not { } after)
        {
            return false;
        }

        using var reader = peer.Read();
        using var import = Archive.BeginImport(after);
        foreach (var part in reader.Export(after, 0))
        {
            import.Add(part);
        }

        import.Commit();
        return true;
    }

    /// <summary>As after a restart, in which the ledger does not know yet what the archive has.</summary>
    public void Reopen()
    {
        Archive.Dispose();
        recent.Clear();
        (progress.Index, Archive) = (0, new(Folder) { ClosedMax = closedMax });
    }

    /// <summary>Starts with an empty ledger, and keeps the archive.</summary>
    public void LoseLedger()
    {
        ledger.Dispose();
        recent.Clear();
        Array.ForEach(Directory.GetFiles(Folder, "ledger.*"), File.Delete);
        (ledger, CommitIndex) = (OpenLedger(), 0);
    }

    /// <summary>Changes a database behind the back of its writer.</summary>
    public static void Execute(string path, string sql)
    {
        using var database = SqliteConnection.Open(path, create: false, TimeSpan.FromSeconds(30));
        database.Execute(sql);
        database.CheckpointAll();
    }

    /// <summary>The last index of the snapshot that a ledger has finished writing.</summary>
    public static long SnapshotIndexIn(string folder)
    {
        using var database = SqliteConnection.Open(
            Path.Combine(folder, "ledger.db"),
            create: false,
            TimeSpan.FromSeconds(30)
        );
        return database.Number("SELECT last_index FROM snapshot") ?? 0;
    }

    public void Execute(string sql) => Execute(ArchiveFile.PathIn(Folder), sql);

    public ArchiveReader Read() => new(Folder);

    public void Dispose()
    {
        Archive.Dispose();
        ledger.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private Ledger OpenLedger()
    {
        var opened = Ledger
            .Open(
                new()
                {
                    Folder = Folder,
                    QueuedMax = int.MaxValue,
                    Archive = progress,
                }
            )
            .Ledger;
        opened.Start(new(_ => { }, _ => { }, _ => { }));
        return opened;
    }

    private void Write(DiskWrite write, LogIndex last)
    {
        ledger.Enqueue(new(++ticket), write with { HardState = new(SyntheticLog.Cluster, new(1), null) });
        if (!ledger.FlushAsync(CancellationToken.None).Wait(TimeSpan.FromMinutes(1)))
        {
            throw new IOException("the ledger has failed");
        }

        CommitIndex = last.Value;
    }
}
