using ClusterRas.Files;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Storage;

/// <summary>Remembers across restarts that a data directory's empty ledger replaces a lost one, and is not a first start.</summary>
internal sealed class LedgerLossMarker(LedgerFiles files)
{
    private readonly string path = Path.Combine(files.Folder, "lost-ledger");

    /// <summary>Release 0.4.0 wrote no marker, but kept the damaged files.</summary>
    internal bool IsSet => File.Exists(path) || files.HasSetAside;

    /// <summary>The directory has no ledger, but has files that rasd writes only beside one.</summary>
    internal bool IsLedgerMissing =>
        !files.HasDatabase
        && (File.Exists(ArchiveFile.PathIn(files.Folder)) || File.Exists(HistoryFile.PathIn(files.Folder)));

    /// <summary>Must be durable before the empty ledger is created.</summary>
    internal void Set()
    {
        File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write).Dispose();
        DiskSync.FlushFolder(files.Folder);
    }

    internal void Clear() => File.Delete(path);
}
