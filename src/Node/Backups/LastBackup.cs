using System.Globalization;
using System.Text;
using ClusterRas.Files;

namespace ClusterRas.Node.Backups;

/// <summary>The last successful daily backup. It is noted in the data directory, because the backup directory may hang.</summary>
/// <param name="MountPoint">Of the file system that held <paramref name="Directory"/> then.</param>
internal sealed record LastBackup(long UnixSeconds, string MountPoint, string Directory)
{
    private const string FileName = "last-backup";

    public static string PathIn(string dataFolder) => Path.Combine(dataFolder, FileName);

    /// <summary>Null: there is no readable record for this directory, so a backup is due.</summary>
    public static LastBackup? Read(string dataFolder, string directory)
    {
        try
        {
            return
                File.ReadAllLines(PathIn(dataFolder)) is [var time, var mountPoint, var recorded]
                && recorded == directory
                && uint.TryParse(time, CultureInfo.InvariantCulture, out var seconds)
                ? new(seconds, mountPoint, directory)
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Write(string dataFolder) =>
        AtomicFile.Write(
            PathIn(dataFolder),
            Encoding.UTF8.GetBytes(FormattableString.Invariant($"{UnixSeconds}\n{MountPoint}\n{Directory}\n"))
        );
}
