using System.Diagnostics;

namespace ClusterRas.FleetBench;

/// <summary>From the master's unannounced end to the ack of a report that another node submits right after it.</summary>
internal static class Failover
{
    public static async Task MeasureAsync(BenchCluster nodes, int trials, MarkdownReport report, CancellationToken stop)
    {
        var results = new List<(string Fault, Quantiles Times)>();
        foreach (var (fault, signal) in new[] { ("master killed", Posix.Kill), ("master frozen", Posix.Freeze) })
        {
            var times = new List<long>();
            for (var trial = 0; trial < trials; trial++)
            {
                // Lets the last victim's links come up, and spreads the faults over the heartbeat's phase.
                await Task.Delay(1000 + (trial * 137 % 300), stop);
                var master = await nodes.SettledAsync(stop);
                var witness = nodes.Machines.Last(machine => machine != master);
                var start = Stopwatch.GetTimestamp();
                Posix.Signal(master.ProcessId, signal);
                times.Add((await witness.Calls.SayAsync(stop)).AckedAt - start);
                master.Reboot();
                await nodes.SettledAsync(stop);
            }

            results.Add((fault, Quantiles.Of(times)));
        }

        report.Line("From the signal to the next ack at another node, in ms.");
        report.Table(
            ["fault", "trials", "p50", "max"],
            results.Select(one => new[] { one.Fault, $"{trials}", $"{one.Times.P50Ms:0}", $"{one.Times.MaxMs:0}" })
        );
        report.Aim("slowest failover", results.Max(one => one.Times.MaxMs), 1000, " ms");
    }
}
