using System.Globalization;

namespace ClusterRas.Evidence.Conditions;

/// <summary>Compares the number of tasks with the kernel's limits, because the kernel logs nothing when it reaches them.</summary>
internal sealed class PidTableWatch(string proc, IFaultSink faults)
{
    private const long IntervalMs = 30_000;
    private const int PercentFull = 90;

    private static readonly string[] Limits = ["pid_max", "threads-max"];

    private long dueMs;

    public void Poll(long nowMs)
    {
        if (nowMs < dueMs)
        {
            return;
        }

        dueMs = nowMs + IntervalMs;
        try
        {
            var tasks = Number(File.ReadAllText($"{proc}/loadavg").Split('/')[^1].Split(' ')[0]);
            var (limit, name) = Limits
                .Select(one => (Number(File.ReadAllText($"{proc}/sys/kernel/{one}")), one))
                .MinBy(one => one.Item1);
            if (tasks * 100 >= limit * PercentFull)
            {
                faults.Report(new("pids-full", "", $"{tasks} tasks exist, and kernel.{name} is {limit}"));
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            // A container may hide these files.
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
