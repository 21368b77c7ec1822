using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Backups;

/// <summary>Runs <c>rasctl ledger backup --keep</c> when it is due. Only that process touches the backup directory, which may hang.</summary>
internal sealed partial class DailyBackup(
    BackupSettings settings,
    string dataFolder,
    BackupSchedule schedule,
    StatusFeed feed,
    ILogger log
)
{
    private const string Mounts = "/proc/self/mounts";

    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CurrentWithin = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromHours(1);

    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckEvery);
        while (await timer.WaitForNextTickAsync(stop))
        {
            if (!schedule.IsDue)
            {
                continue;
            }

            var status = await feed.ReadAsync().WaitAsync(stop);
            if ((IsCurrent(status) || schedule.HasWaitedEnough) && await TryAsync(status, stop) is { } reason)
            {
                schedule.NoteFailure(reason);
                LogFailed(log, reason);
            }
        }
    }

    private static bool IsCurrent(NodeStatus status) =>
        status.CopyAge < CurrentWithin
        && !status.Problems.Any(problem => problem.Code == "catching_up" && problem.Node == status.OwnName());

    /// <summary>Given only a name, .NET would also search the working directory.</summary>
    private static string? FindRasctl() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':')
            .Prepend(AppContext.BaseDirectory)
            .Where(Path.IsPathRooted)
            .Select(static folder => Path.Combine(folder, "rasctl"))
            .FirstOrDefault(File.Exists);

    private static string ReasonOf(ProcessResult result)
    {
        var lines = result
            .Error.Replace("rasctl: ", "", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return result switch
        {
            { IsTimedOut: true } => "it did not end within an hour; check that the backup directory does not hang",
            { ExitCode: 1 or 2 } when lines.Length > 0 => string.Join(
                "; ",
                lines.Select(static line => line.TrimEnd('.'))
            ),
            _ => $"rasctl: {result.Summary}",
        };
    }

    /// <returns>Why it failed; null: it succeeded.</returns>
    private async Task<string?> TryAsync(NodeStatus status, CancellationToken stop)
    {
        try
        {
            if (await BlockingCall.StartAsync(MountProblem).WaitAsync(stop) is { } problem)
            {
                return problem;
            }

            if (status.TopologyStatus.Topology.FindNode(status.Node) is not { } self)
            {
                return "this server is not in the topology";
            }

            if (FindRasctl() is not { } rasctl)
            {
                return "rasctl is neither beside rasd nor on its PATH; install it";
            }

            string[] arguments =
            [
                "ledger",
                "backup",
                settings.Directory,
                $"--keep={settings.Keep}",
                $"--address={self.Dies[0].Grpc}",
                $"--credentials={settings.Credentials}",
                "--timeout=60s",
            ];
            var command = new ProcessCommand(rasctl, arguments);
            var result = await ProcessRunner.RunAsync(command, TimeLimit, stop);
            if (result.ExitCode != 0)
            {
                return ReasonOf(result);
            }

            schedule.NoteSuccess();
            await BlockingCall.StartAsync(Record).WaitAsync(stop);
            var summary = result.Output.Trim();
            LogSaved(log, summary);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }

    private string? MountProblem()
    {
        var (mounted, directory) = (MountTable.Read(Mounts), settings.Directory);
        var configured = MountTable.Read("/etc/fstab").Holding(directory).Point;
        if (mounted.IsUnmounted(configured, directory))
        {
            return $"{configured} is in /etc/fstab, but is not mounted";
        }

        return LastBackup.Read(dataFolder, directory) is { } last && mounted.IsUnmounted(last.MountPoint, directory)
            ? $"{last.MountPoint} is no longer mounted; if that is intended, delete {LastBackup.PathIn(dataFolder)}"
            : null;
    }

    /// <summary>If this fails, the backup still counts: retries would rotate out the older ones within hours.</summary>
    private bool Record()
    {
        try
        {
            var mountPoint = MountTable.Read(Mounts).Holding(settings.Directory).Point;
            new LastBackup(schedule.LastSuccessUnixSeconds, mountPoint, settings.Directory).Write(dataFolder);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogFailed(log, $"it was saved, but will be repeated at the next start: {error.Message}");
            return false;
        }
    }

    /// <summary group="Archive">The daily backup has succeeded.</summary>
    [LoggerMessage(Level = LogLevel.Information, EventName = "backup.saved", Message = "{Summary}")]
    private static partial void LogSaved(ILogger log, string summary);

    /// <summary group="Archive">The daily backup has failed or is incomplete, and will be tried again.</summary>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "backup.failed",
        Message = "The daily backup failed: {Reason}"
    )]
    private static partial void LogFailed(ILogger log, string reason);
}
