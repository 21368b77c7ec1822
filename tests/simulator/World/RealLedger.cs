using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Simulator.World;

/// <summary>The product's own ledger on SQLite behind a simulated disk: files in a folder that goes with the life. Written in step with the
/// simulated disk, on its thread; a crash leaves the files as they are.</summary>
/// <param name="parent">Folder of the life.</param>
/// <param name="name">Of this machine, unique in the life.</param>
internal sealed class RealLedger(string parent, string name) : IDisposable
{
    // The life of a simulated cluster writes a few hundred pages: so that there are checkpoints at all.
    private const int CheckpointPages = 50;

    private int generation;
    private Ledger? ledger;
    private ArchiveProgress progress = new();

    /// <summary>What the running process writes to.</summary>
    /// <exception cref="InvalidOperationException">It is not open.</exception>
    public Ledger Open => ledger ?? throw new InvalidOperationException($"The ledger of {name} is not open.");

    private string Folder => Path.Combine(parent, string.Create(CultureInfo.InvariantCulture, $"{name}-{generation}"));

    /// <summary>A process starts on these files, or on a new disk where there are none.</summary>
    /// <param name="disk">The id of a new disk.</param>
    /// <exception cref="LedgerException">It cannot be used.</exception>
    public LedgerOpening Start(DiskId disk)
    {
        Close();
        progress = new();
        var opening = Ledger.Open(
            new LedgerOptions
            {
                Folder = Folder,
                CheckpointPages = CheckpointPages,
                NewDisk = () => disk,
                Archive = progress,
            }
        );
        ledger = opening.Ledger;
        CatchUp(opening.State.CommitIndex);
        return opening;
    }

    /// <summary>Writes all that waits.</summary>
    /// <param name="failed">Why the ledger has failed; null: it has not.</param>
    /// <returns>The writes that it told as persisted; each stands for those before it.</returns>
    public List<Ticket> Write(out string? failed)
    {
        var reported = new List<Ticket>();
        string? failure = null;
        var signals = new LedgerSignals(reported.Add, reason => failure = reason, reason => failure = reason);
        while (ledger is { } open && open.WriteWaiting(signals)) { }

        failed = failure;
        return reported;
    }

    /// <summary>The incidents of a real archive that has followed the ledger up to its stored commit index.</summary>
    public Dictionary<IncidentId, Incident> Archived()
    {
        _ = ledger?.FlushAsync(CancellationToken.None);
        _ = Write(out _);
        using (var database = SqliteConnection.OpenForReading(new LedgerFiles(Folder).Database, TimeSpan.Zero))
        {
            CatchUp(new(database.Number("SELECT shown_index FROM meta") ?? 0));
        }

        using var archive = new ArchiveReader(Folder);
        return archive.Select(new()).Select(id => archive.Find(id)!.Incident).ToDictionary(incident => incident.Id);
    }

    /// <summary>The process is gone: the files stay as they are, with whatever is in the write-ahead log.</summary>
    public void Crash()
    {
        ledger?.Abandon();
        ledger = null;
    }

    /// <summary>Another, empty disk is in its place; nothing runs on it.</summary>
    public void Replace()
    {
        Close();
        generation++;
    }

    public void Dispose() => Close();

    /// <summary>The archive follows only at a start and at the end, so snapshots in between must keep entries for it.</summary>
    private void CatchUp(LogIndex committed)
    {
        using var archive = new ArchiveFile(Folder);
        while (archive.CatchUp(committed.Value)) { }

        progress.Index = archive.Summary.Archive.LogIndex;
    }

    private void Close()
    {
        ledger?.Dispose();
        ledger = null;
    }
}
