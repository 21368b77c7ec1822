using System.Globalization;
using System.Text;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Verification;
using ClusterRas.Files;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>Has the kernel print this boot's <see cref="ConsoleMarker"/> on its consoles, at most once a second. Thread-safe.</summary>
public sealed class MarkerPrinter(LocalOptions options)
{
    private const int UserFacility = 8;
    private const int Alert = 1;
    private const int Error = 3;
    private const int Info = 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private Task<string?>? printing;
    private long startedAtMs;

    /// <returns>Why it cannot; null: it has.</returns>
    public async Task<string?> PrintAsync(CancellationToken stop)
    {
        if (!options.HasHostSources && !options.SendsNetconsole)
        {
            return "the node's rasd has no source enabled, so it does not write to the kernel log";
        }

        Task<string?> shared;
        lock (gate)
        {
            if (printing is null || (printing.IsCompleted && Environment.TickCount64 - startedAtMs >= 1000))
            {
                (printing, startedAtMs) = (BlockingCall.StartAsync(Print), Environment.TickCount64);
            }

            shared = printing;
        }

        try
        {
            return await shared.WaitAsync(Timeout, stop);
        }
        catch (TimeoutException)
        {
            // A slow console is still printing.
            return null;
        }
    }

    /// <summary>The mildest level that reaches the console. An emergency would also go to every terminal.</summary>
    private static int Level()
    {
        const string path = "/proc/sys/kernel/printk";
        var first = File.Exists(path) ? File.ReadAllText(path).Split()[0] : "";
        return int.TryParse(first, CultureInfo.InvariantCulture, out var limit)
            ? Math.Clamp(limit - 1, Alert, Info)
            : Error;
    }

    private string? Print()
    {
        try
        {
            using var log = new FileStream(options.KmsgPath, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, 0);
            if (log.CanSeek && FileIdentity.Of(options.KmsgPath, out _) is not { Type: FileType.CharacterDevice })
            {
                log.Seek(0, SeekOrigin.End);
            }

            log.Write(Encoding.ASCII.GetBytes($"<{UserFacility + Level()}>{ConsoleMarker.Of(options.Boot)}\n"));
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return $"the node cannot write to its kernel log: {error.Message}";
        }
    }
}
