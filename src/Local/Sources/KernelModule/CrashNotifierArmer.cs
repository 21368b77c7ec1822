using System.Text;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Kdump;
using ClusterRas.Fabric;
using ClusterRas.Files;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>Keeps the crash-kernel notifier's settings file current. Stopping leaves it in place.</summary>
internal sealed partial class CrashNotifierArmer(string dataFolder, ILocalNode local, ILogger log)
{
    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(5);

    private readonly string path = Path.Combine(dataFolder, CrashNotifierFiles.SettingsName);
    private volatile string? failure;

    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        if (failure is { } reason)
        {
            var node = status.OwnName();
            yield return HealthProblem.Warning(
                "crash_notifier",
                node,
                $"the crash kernel of {node} cannot report a panic, because {path} cannot be written: {reason}",
                "free space in that directory, or repair it"
            ) with
            {
                LosesPanics = true,
            };
        }
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckEvery);
        var hosts = new HostAddresses();
        var written = "";
        do
        {
            var view = await local.ReadArmingAsync(stop);
            var text = CrashNotifierConfig.Format(view, host => hosts.Of(host, view.At));
            if (text == written)
            {
                continue;
            }

            try
            {
                await BlockingCall.StartAsync(() => Write(text)).WaitAsync(stop);
                (written, failure) = (text, null);
                LogArmed(log, path);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                if (failure is null)
                {
                    LogFailed(log, path, error.Message);
                }

                (written, failure) = ("", error.Message);
            }
        } while (await timer.WaitForNextTickAsync(stop));
    }

    private void Write(string text)
    {
        if (File.Exists(path) && File.ReadAllText(path) == text)
        {
            return;
        }

        var bytes = Encoding.ASCII.GetBytes(text);
        try
        {
            AtomicFile.Write(path, bytes, AtomicFile.OwnerOnly);
        }
        catch (IOException error) when (error.InnerException?.HResult is NoSpace or QuotaExceeded && File.Exists(path))
        {
            // The old file's blocks are the only free ones, and its key is of no use after a reboot.
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
            RandomAccess.Write(file, bytes, 0);
            RandomAccess.SetLength(file, bytes.Length);
            DiskSync.Flush(file, path);
        }
    }

    /// <summary group="Crash dumps">The crash-kernel notifier has this boot's key and peers. rasctl kdump setup
    /// installs its hook.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "kdump.armed",
        Message = "The crash-kernel notifier's settings for this boot are in {Path}"
    )]
    private static partial void LogArmed(ILogger log, string path);

    /// <summary group="Crash dumps">The notifier's settings cannot be written, so a crash kernel would report nothing.
    /// rasd retries every 5 seconds.</summary>
    /// <remarks>Check the free space and permissions of the data directory.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "kdump.arm_failed", Message = "Cannot write {Path}: {Reason}")]
    private static partial void LogFailed(ILogger log, string path, string reason);
}
