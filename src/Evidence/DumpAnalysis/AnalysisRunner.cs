using System.Diagnostics;
using System.Globalization;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Evidence.Dumps;

namespace ClusterRas.Evidence.DumpAnalysis;

/// <summary>Runs analyze.py on a vmcore, inside sandbox.sh.</summary>
internal static class AnalysisRunner
{
    /// <summary>The sandbox enforces the time limit; this much later it is killed itself.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    /// <summary>Blocks, on a hung mount for as long as it hangs.</summary>
    public static AnalysisResult Run(string core, AnalysisSettings settings, CancellationToken stop)
    {
        var files = new HostFiles("/");
        try
        {
            // The sandbox gets this very file, although its user may not be able to open it.
            using var file = DumpScanner.Open(core);
            var limits = settings with { MemoryMib = (int)Math.Min(settings.MemoryMib, AvailableMib(files)) };
            var clock = Stopwatch.StartNew();
            var timeout = TimeSpan.FromSeconds(limits.Seconds) + Grace;
            var output = new HostPrograms(files, isLive: true, timeout, stop).Run(
                "sh",
                [
                    "-c",
                    Resource("sandbox.sh"),
                    "dump-analysis",
                    $"/proc/{files.Link("/proc/self")}/fd/{file.DangerousGetHandle()}",
                    limits.User,
                    $"{limits.Seconds}",
                    $"{(long)limits.MemoryMib << 20}",
                    $"{AnalysisResult.OutputBytesMax}",
                    limits.Python,
                    "-I",
                    "-c",
                    Resource("analyze.py"),
                    Path.GetFileName(core),
                    .. limits.SymbolDirectories,
                ]
            );
            return AnalysisResult.Read(output, limits, clock.Elapsed);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new(false, $"The analysis hung beyond its limit of {settings.Seconds} s; check the dump's mount");
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // Nothing about a dump may end rasd.
            return new(false, $"Cannot start the analysis: {error.Message}");
        }
    }

    /// <summary>An analysis must not push its node out of memory.</summary>
    private static long AvailableMib(HostFiles files) =>
        HostFiles.Words(files.Text("/proc/meminfo")).SkipWhile(word => word != "MemAvailable:").ElementAtOrDefault(1)
            is { } kib
            ? long.Parse(kib, CultureInfo.InvariantCulture) >> 10
            : long.MaxValue;

    private static string Resource(string name)
    {
        using var reader = new StreamReader(
            typeof(AnalysisRunner).Assembly.GetManifestResourceStream($"analysis/{name}")!
        );
        return reader.ReadToEnd();
    }
}
