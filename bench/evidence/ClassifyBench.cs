using System.Diagnostics;
using System.Globalization;

namespace ClusterRas.EvidenceBench;

/// <summary>The CPU time and peak memory of <c>rasctl classify</c> on captured logs, repeated.</summary>
internal static class ClassifyBench
{
    public static async Task RunAsync(string rasctl, string samples, string home, bool isQuick)
    {
        var oops = await File.ReadAllBytesAsync($"{samples}/oops-6.1.txt");
        byte[] boot = [.. await File.ReadAllBytesAsync($"{samples}/boot-6.1.txt"), .. oops];
        var rules = $"{home}/rules.json";
        var entries = Enumerable
            .Range(0, 10)
            .Select(n => $$"""{"name": "r{{n}}", "pattern": "nic{{n}} .*firmware hang", "note": "n"}""");
        await File.WriteAllTextAsync(rules, $$"""{"version": 1, "rules": [{{string.Join(',', entries)}}]}""");
        (string Name, byte[] Log, string[] Options, int Megabytes)[] runs =
        [
            ("boot and oops, JSON", boot, ["--json"], 100),
            ("boot and oops, JSON", boot, ["--json"], 1000),
            ("boot and oops, text", boot, [], 200),
            ("boot and oops, --crashes", boot, ["--crashes"], 200),
            ("boot and oops, JSON, 10 site rules", boot, ["--json", "--rules", rules], 200),
            ("only oopses, JSON", oops, ["--json"], 200),
        ];
        Console.WriteLine("| classify (aim: 100 MB/s) | MB | MB per CPU second | peak RSS, MiB |\n|---|---|---|---|");
        foreach (var (name, log, options, megabytes) in isQuick ? [runs[0] with { Megabytes = 5 }] : runs)
        {
            var (rate, peakKib) = await MeasureAsync([rasctl, "classify", "-", .. options], log, megabytes);
            Console.WriteLine($"| {name} | {megabytes} | {rate:0} | {peakKib / 1024} |");
        }

        Console.WriteLine();
    }

    private static async Task<(double Rate, long PeakKib)> MeasureAsync(string[] command, byte[] log, int megabytes)
    {
        var block = Enumerable.Repeat(log, 1_000_000 / log.Length + 1).SelectMany(copy => copy).ToArray();
        using var process = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", "exec \"$@\" >/dev/null", "sh", .. command])
            {
                RedirectStandardInput = true,
            }
        )!;
        long bytes = 0;
        for (; bytes < megabytes * 1_000_000L; bytes += block.Length)
        {
            await process.StandardInput.BaseStream.WriteAsync(block);
        }

        // Read while the process exists. At most two pipe buffers of the input are still unprocessed.
        var cpuMs = CpuTime.Of(process.Id);
        var peak = File.ReadLines($"/proc/{process.Id}/status")
            .First(line => line.StartsWith("VmHWM:", StringComparison.Ordinal));
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? (bytes / 1000.0 / cpuMs, long.Parse(peak.AsSpan(6..^2), CultureInfo.InvariantCulture))
            : throw new FixtureFailedException($"rasctl classify exited with status {process.ExitCode}");
    }
}
