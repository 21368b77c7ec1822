using ClusterRas.Files;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Online backups for <see cref="LedgerRestore"/>.</summary>
public static class LedgerBackup
{
    /// <summary>How the name of an unfinished backup starts. A killed process leaves one behind.</summary>
    public const string DraftPrefix = ".backup-";

    private const long MiB = 1024 * 1024;

    /// <summary>Left free for the ledger's own writes.</summary>
    private const long ReserveBytes = 16 * MiB;

    /// <summary>Copies a ledger in one read transaction, which blocks no writer. Only one call per directory may run at a time.</summary>
    /// <returns>An unlinked file in the data directory.</returns>
    /// <exception cref="LedgerException">The copy could not be made.</exception>
    public static Stream Create(string directory)
    {
        var files = new LedgerFiles(Path.GetFullPath(directory));
        var scratch = files.Database + ".backup-in-progress";
        FileStream? copy = null;
        try
        {
            LedgerRestore.DeleteDatabase(scratch);
            try
            {
                Copy(files, scratch);
                BackupExtras.RemoveFrom(scratch);
                DraftTables.RemoveFrom(scratch);
                copy = new FileStream(scratch, FileMode.Open, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
            }
            finally
            {
                LedgerRestore.DeleteDatabase(scratch);
            }

            BackupChecksum.Append(copy);
            copy.Position = 0;
            return copy;
        }
        catch (Exception error) when (error is SqliteException or IOException or UnauthorizedAccessException)
        {
            copy?.Dispose();
            throw new LedgerException($"Cannot copy the ledger in {directory}: {error.Message}", error);
        }
    }

    /// <summary>Saves a backup with mode 0600. It appears at <paramref name="path"/> only when complete, synced and verified.</summary>
    /// <param name="write">Writes what <see cref="Create"/> returned.</param>
    /// <exception cref="LedgerException">It is damaged or cannot be written.</exception>
    public static Task<LedgerVerification> SaveAsync(string path, bool overwrite, Func<Stream, Task> write) =>
        SaveAsync(path, overwrite, write, addExtras: null, static (_, _) => { });

    /// <param name="addExtras">Adds the history and the texts; null: only the ledger is saved.</param>
    /// <param name="approve">Gets the finished file before it is put in place, and throws to discard it.</param>
    public static async Task<LedgerVerification> SaveAsync(
        string path,
        bool overwrite,
        Func<Stream, Task> write,
        Func<BackupExtras, Task>? addExtras,
        Action<string, LedgerVerification> approve
    )
    {
        var directory = Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/";
        var draft = Path.Combine(directory, $"{DraftPrefix}{Guid.NewGuid():N}");
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            FileIdentity.RefuseSpecial(path);
            using (var file = new FileStream(draft, options))
            {
                await write(file);
            }

            var result = Verify(draft);
            if (addExtras is not null)
            {
                await BackupExtras.AddAsync(draft, addExtras);
                result = Verify(draft);
            }

            approve(draft, result);
            using (var file = File.OpenHandle(draft, FileMode.Open, FileAccess.Write))
            {
                DiskSync.Flush(file, draft);
            }

            File.Move(draft, path, overwrite);
            DiskSync.FlushFolder(directory);
            return result;
        }
        catch (Exception error) when (error is SqliteException or IOException or UnauthorizedAccessException)
        {
            throw new LedgerException(
                $"Cannot write {path}: {error.Message.Replace(draft, path, StringComparison.Ordinal)}",
                error
            );
        }
        finally
        {
            if (File.Exists(draft))
            {
                File.Delete(draft);
            }
        }
    }

    private static LedgerVerification Verify(string draft)
    {
        var result = LedgerVerifier.Run(draft);
        return result.Damage is { } damage
            ? throw new LedgerException($"The received backup is damaged and was discarded: {damage}.")
            : result;
    }

    private static void Copy(LedgerFiles files, string target)
    {
        using var source = SqliteConnection.OpenForReading(files.Database, LedgerWriter.BusyTimeout);
        var needed = (source.Number("PRAGMA page_count") * LedgerFiles.PageBytes) + ReserveBytes;
        if (new DriveInfo(files.Folder).AvailableFreeSpace < needed)
        {
            throw new LedgerException($"A backup needs {(needed / MiB) + 1} MiB free in {files.Folder}.");
        }

        // Syncing a temporary file would only delay the ledger's own syncs.
        source.Execute("PRAGMA synchronous=OFF");
        source.Statement("VACUUM INTO ?1").Bind(1, target).Run();
    }
}
