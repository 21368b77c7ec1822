using System.Text;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>Reaches the drivers through /proc and modprobe.</summary>
internal sealed class DriverHost(SentryOptions options) : IDriverHost
{
    private const int Truncate = 0x200;
    private static readonly string[] Reporters = ["sentry_reporter", "sentry_remote_reporter"];

    public bool RunsPanicNotifiers =>
        ReadText("sys/module/kernel/parameters/crash_kexec_post_notifiers")?.Trim() != "N";

    public bool HasNumaRemote =>
        (ReadText("proc/cmdline") ?? "").Split().Any(word => word.Split('=')[0] == "numa_remote");

    public string[] Missing() => [.. Reporters.Where(driver => !Directory.Exists(options.Under($"proc/{driver}")))];

    public string? Load(string driver) => HostProgram.Run(options.Under("sbin/modprobe"), driver);

    public string? Read(DriverFile file) => ReadText($"proc/{file.Path}");

    public int Write(DriverFile file, string text)
    {
        using var handle = LibC.Open(
            options.Under($"proc/{file.Path}"),
            LibC.WriteOnly | Truncate | LibC.CloseOnExec,
            out var errno
        );
        if (handle is not null)
        {
            LibC.Write(handle, Encoding.UTF8.GetBytes(text), out errno);
        }

        return errno;
    }

    /// <summary>Logs each driver that goes missing, for a node that reads the device and leaves arming to others.</summary>
    public async Task WatchAsync(ILogger log, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(DriverArmer.CheckEvery);
        string[] before = [];
        do
        {
            var missing = Missing();
            foreach (var driver in missing.Except(before))
            {
                SentryLog.Unloaded(log, driver, "Start rasd with --sentry to have it loaded and armed");
            }

            before = missing;
        } while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false));
    }

    // One plain read: the drivers' files have no seek operation, and FileStream would call it.
    private string? ReadText(string path)
    {
        using var handle = LibC.Open(options.Under(path), LibC.CloseOnExec, out _);
        Span<byte> buffer = stackalloc byte[4096];
        return handle is not null && LibC.Read(handle, buffer, out _) is >= 0 and var count
            ? Encoding.UTF8.GetString(buffer[..count])
            : null;
    }
}
