using System.Globalization;
using System.Runtime.InteropServices;

namespace ClusterRas.Harness.Benchmarks;

public sealed partial class ProcessUsage(int pid)
{
    /// <summary>From the process's CPU clock: the 10 ms ticks of /proc are too coarse for single events.</summary>
    public double CpuMs =>
        GetCpuClock(pid, out var clock) == 0 && GetTime(clock, out var time) == 0
            ? (time.Seconds * 1e3) + (time.Nanoseconds / 1e6)
            : throw new FixtureFailedException($"cannot read the CPU clock of process {pid}");

    public double RssMiB => Field("smaps_rollup", "Rss:") / 1024.0;

    public double PeakRssMiB => Field("status", "VmHWM:") / 1024.0;

    public double PssMiB => Field("smaps_rollup", "Pss:") / 1024.0;

    /// <summary>Unlike PSS, independent of how many processes share the executable.</summary>
    public double AnonymousMiB => Field("smaps_rollup", "Anonymous:") / 1024.0;

    public long Threads => Field("status", "Threads:");

    public int Descriptors => Directory.GetFileSystemEntries($"/proc/{pid}/fd").Length;

    private long Field(string file, string name) =>
        long.Parse(
            File.ReadLines($"/proc/{pid}/{file}")
                .First(line => line.StartsWith(name, StringComparison.Ordinal))
                .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1],
            CultureInfo.InvariantCulture
        );

    [LibraryImport("libc", EntryPoint = "clock_getcpuclockid")]
    private static partial int GetCpuClock(int pid, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out Timespec time);

    private readonly record struct Timespec(long Seconds, long Nanoseconds);
}
