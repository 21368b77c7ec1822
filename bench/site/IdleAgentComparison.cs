using System.Diagnostics;
using System.Net;

namespace ClusterRas.SiteBench;

/// <summary>Idle real agents and as many Serf agents with its defaults, over the same seconds.</summary>
internal static class IdleAgentComparison
{
    private const int Count = 8;

    public static async Task MeasureAsync(SiteCluster cluster, TimeSpan time, MarkdownReport report)
    {
        using var agents = new RealAgents(cluster, Count);
        await agents.StartAsync();
        IPAddress[] addresses = [.. Enumerable.Range(1, Count).Select(last => new IPAddress([127, 82, 0, (byte)last]))];
        ChildProcess[] serf = [.. addresses.Select(address => StartSerf(address, addresses[0]))];
        try
        {
            await new Wait(TimeSpan.FromMinutes(1)).UntilAsync("all Serf agents have joined", () =>
                Task.FromResult(serf.All(HasJoined))
            );
            var costs = await Task.WhenAll(
                CostAsync("rasd", agents.Processes, agents.Addresses, time),
                CostAsync("serf", serf, addresses, time)
            );
            report.Line("\n## An idle agent");
            report.Table(
                [$"mean of {Count}", "% of a core", "resident MiB", "anonymous MiB", "sent B/s"],
                costs.Select(cost =>
                    (string[])
                        [
                            cost.Name,
                            $"{cost.CpuPercent:0.000}",
                            $"{cost.RssMiB:0.0}",
                            $"{cost.AnonymousMiB:0.0}",
                            $"{cost.BytesPerSecond:0}",
                        ]
                )
            );
            report.Aim("rasd agent, share of a core", costs[0].CpuPercent, 0.1, " %");
            report.Aim("rasd agent, resident memory", costs[0].RssMiB, 20, " MiB");
            report.Aim("rasd agent, sent", costs[0].BytesPerSecond / 1000, 1, " kB/s");
        }
        finally
        {
            Array.ForEach(serf, process => process.Dispose());
        }
    }

    private static ChildProcess StartSerf(IPAddress address, IPAddress first) =>
        new([
            "serf",
            "agent",
            $"-node={address}",
            $"-bind={address}:7946",
            $"-rpc-addr={address}:7373",
            $"-retry-join={first}:7946",
            "-retry-interval=1s",
        ]);

    private static bool HasJoined(ChildProcess serf) =>
        serf.HasExited
            ? throw new FixtureFailedException($"serf has exited: {serf.LastLine}")
            : serf.Tail.Any(line => line.Contains("Join completed", StringComparison.Ordinal));

    private static async Task<Cost> CostAsync(
        string name,
        IEnumerable<ChildProcess> processes,
        IEnumerable<IPAddress> addresses,
        TimeSpan time
    )
    {
        ProcessUsage[] all = [.. processes.Select(process => new ProcessUsage(process.Id))];

        // The work that follows a join is over by then.
        await Task.Delay(time / 3);
        var readSent = await PacketFilter.CountAsync(name, addresses);
        var (cpuMs, clock) = (all.Average(one => one.CpuMs), Stopwatch.StartNew());
        await Task.Delay(time);
        return new(
            name,
            100 * (all.Average(one => one.CpuMs) - cpuMs) / clock.Elapsed.TotalMilliseconds,
            all.Average(one => one.RssMiB),
            all.Average(one => one.AnonymousMiB),
            await readSent() / clock.Elapsed.TotalSeconds / all.Length
        );
    }

    private sealed record Cost(
        string Name,
        double CpuPercent,
        double RssMiB,
        double AnonymousMiB,
        double BytesPerSecond
    );
}
