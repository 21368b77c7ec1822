using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Files;
using ClusterRas.Storage;

namespace ClusterRas.Ctl.Backups;

/// <summary>The rotated backups of one server of one cluster, in a directory of their own.</summary>
/// <remarks>They are ordered by a serial number, so a wrong clock cannot make rotation delete the newest.</remarks>
internal sealed partial class BackupSeries : IDisposable
{
    /// <summary>Left free, because the data directory may be on the same file system.</summary>
    private const long ReserveBytes = 256 << 20;

    private readonly string folder;
    private readonly FileStream exclusive;

    /// <param name="parent">Must exist.</param>
    /// <exception cref="IOException">The directory cannot be written, or another backup is using it.</exception>
    public BackupSeries(string parent, string node, string cluster)
    {
        folder = Path.Combine(parent, Unsafe().Replace($"{node}-{cluster[..Math.Min(8, cluster.Length)]}", "_"));
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(folder, AtomicFile.OwnerOnly | UnixFileMode.UserExecute);
        }

        exclusive = File.Open(Path.Combine(folder, ".lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        Array.ForEach(Directory.GetFiles(folder, $"{LedgerBackup.DraftPrefix}*"), File.Delete);
    }

    /// <summary>Where a new backup is saved. It stays there unless it is complete.</summary>
    public string IncompletePath => Path.Combine(folder, "incomplete.db");

    /// <summary>An incomplete backup that the operator has renamed, because what it lacks is lost for good.</summary>
    public string AcceptedPath => Path.Combine(folder, "accepted.db");

    /// <exception cref="IOException">The file system is nearly full.</exception>
    public void CheckSpace()
    {
        if (new DriveInfo(Path.GetFullPath(folder)) is { TotalSize: > 0, AvailableFreeSpace: < ReserveBytes })
        {
            throw new IOException($"it would leave under {ReserveBytes >> 20} MiB free on that file system");
        }
    }

    public bool Accepts(MissingData missing) =>
        missing.IsEmpty
        || (
            File.Exists(AcceptedPath)
            && LedgerVerifier.Run(AcceptedPath).Damage is null
            && missing.IsWithin(MissingData.OfBackup(AcceptedPath))
        );

    /// <summary>Makes the new backup the newest of the series, and only then deletes the oldest.</summary>
    /// <returns>Its path.</returns>
    public string Rotate(int keep, DateTimeOffset now)
    {
        var older = Directory
            .GetFiles(folder)
            .Select(static path => (Path: path, Serial: Numbered().Match(Path.GetFileName(path)).Groups[1].Value))
            .Where(static file => file.Serial.Length > 0)
            .Select(static file => (file.Path, Serial: long.Parse(file.Serial, CultureInfo.InvariantCulture)))
            .OrderByDescending(static file => file.Serial)
            .ToList();
        var serial = older.FirstOrDefault().Serial + 1;
        var path = Path.Combine(folder, FormattableString.Invariant($"{serial:D6}-{now.UtcDateTime:yyyy-MM-dd}.db"));
        File.Move(IncompletePath, path);
        DiskSync.FlushFolder(folder);
        foreach (var file in older.Skip(keep - 1))
        {
            File.Delete(file.Path);
        }

        return path;
    }

    public void Dispose() => exclusive.Dispose();

    [GeneratedRegex("^([0-9]{6,12})-[0-9]{4}-[0-9]{2}-[0-9]{2}[.]db$")]
    private static partial Regex Numbered();

    [GeneratedRegex("[^A-Za-z0-9-]")]
    private static partial Regex Unsafe();
}
