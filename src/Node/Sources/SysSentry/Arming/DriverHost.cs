using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Local.Sources;
using ClusterRas.Sentry.Settings;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Node.Sources;

/// <summary>Reaches the drivers through /proc and modprobe.</summary>
internal sealed class DriverHost(SentryOptions options) : IDriverHost
{
    private const int Truncate = 0x200;

    // More records than the largest log buffer has, so only a kernel that never stops printing reaches it.
    private const int LogReadsMax = 2_000_000;

    private static readonly string[] Reporters = ["sentry_reporter", "sentry_remote_reporter"];

    private readonly UrmaAdapters adapters = new(options.Under("sys/class/ubcore"));
    private readonly SwitchGuard guard = new(options.Under("run/clusterras/sentry-switches"));
    private readonly byte[] logBuffer = new byte[8192];
    private SafeFileHandle? kernelLog;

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

    public ulong FindAdapter(string eid) => adapters.Find(eid);

    public IEnumerable<KmsgRecord> ReadLog()
    {
        kernelLog ??= LibC.Open(options.Under("dev/kmsg"), LibC.NonBlocking | LibC.CloseOnExec, out _);
        for (var reads = 0; kernelLog is not null && reads < LogReadsMax; reads++)
        {
            // EPIPE: records were overwritten, and the next read returns the oldest.
            var count = LibC.Read(kernelLog, logBuffer, out var errno);
            if (count <= 0 && errno != Errno.BrokenPipe)
            {
                break;
            }

            var lines = Encoding.UTF8.GetString(logBuffer, 0, Math.Max(count, 0)).Split('\n');
            foreach (var record in lines.Select(KmsgRecord.Parse).OfType<KmsgRecord>())
            {
                yield return record;
            }
        }
    }

    public string? TurnOffAtExit(DriverFile[] switches) =>
        guard.Cover([.. switches.Select(file => options.Under($"proc/{file.Path}"))]);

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
        } while (await timer.WaitForNextTickAsync(stop));
    }

    // One plain read: the drivers' files have no seek operation, and FileStream would call it.
    public static string? ReadFile(string path)
    {
        using var handle = LibC.Open(path, LibC.CloseOnExec, out _);
        Span<byte> buffer = stackalloc byte[4096];
        return handle is not null && LibC.Read(handle, buffer, out _) is >= 0 and var count
            ? Encoding.UTF8.GetString(buffer[..count])
            : null;
    }

    private string? ReadText(string path) => ReadFile(options.Under(path));
}
