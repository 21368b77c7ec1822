using System.Diagnostics;

namespace ClusterRas.SiteBench;

/// <summary>What the servers cost and how fast they answer while the synthetic agents only send heartbeats.</summary>
internal sealed class SiteMeasurements(SiteCluster cluster, SyntheticAgents agents, MarkdownReport report)
{
    private const int RasctlRuns = 11;

    // Fewer than the limit beyond which silences are held.
    private const int SilentTrials = 5;

    public async Task IdleAsync(TimeSpan time)
    {
        ProcessUsage[] servers = [.. SiteCluster.Servers.Select(server => new ProcessUsage(cluster[server].Id))];
        var (before, clock) = (Array.ConvertAll(servers, server => server.CpuMs), Stopwatch.StartNew());
        await Task.Delay(time);
        var cpuMs = servers.Zip(before, (server, from) => server.CpuMs - from).Max();
        report.Aim("idle, busiest server, share of a core", 100 * cpuMs / clock.Elapsed.TotalMilliseconds, 25, " %");
        report.Aim("idle, largest server, resident memory", servers.Max(server => server.RssMiB), 300, " MiB");
    }

    public async Task RasctlAsync()
    {
        await TimeAsync("status");
        await TimeAsync("nodes");
        var tenth = Fabric.HostList.Compress(
            agents.All.Take(Math.Max(1, agents.All.Count / 10)).Select(agent => agent.Name)
        );
        await Command.OutputOfAsync([
            .. cluster.Rasctl,
            "nodes",
            "quarantine",
            tenth,
            "--why",
            "synthetic",
            "--ticket",
            "T-1",
            "--due",
            "14d",
        ]);
        await TimeAsync("nodes", "out");
        await Command.OutputOfAsync([.. cluster.Rasctl, "nodes", "release", tenth]);

        async Task TimeAsync(params string[] command)
        {
            var times = new List<TimeSpan>();
            while (times.Count < RasctlRuns)
            {
                var clock = Stopwatch.StartNew();
                await Command.OutputOfAsync([.. cluster.Rasctl, .. command]);
                times.Add(clock.Elapsed);
            }

            report.Aim(
                $"rasctl {string.Join(' ', command)}, median of {RasctlRuns}",
                new Quantiles(times).P50Ms,
                200,
                " ms"
            );
        }
    }

    /// <summary>The victims are spread over the heartbeat interval, so one of them has only just sent a heartbeat.</summary>
    public async Task SilentAsync()
    {
        var all = agents.All;
        var stride = Math.Min(all.Count, 100) / SilentTrials;
        SyntheticAgent[] victims =
        [
            .. all.OrderBy(agent => agent.Node).Chunk(stride).Take(SilentTrials).Select(some => some[0]),
        ];
        var follower = (await cluster.MasterAsync() + 1) % SiteCluster.ServerCount;
        await agents.PowerOffAsync(victims);
        var clock = Stopwatch.StartNew();
        await new Wait(TimeSpan.FromMinutes(1), 20).UntilAsync("the silent agents are known", async () =>
            !victims
                .Select(victim => victim.Name)
                .Except((await cluster.IncidentsAsync(follower)).Select(incident => incident.Victim))
                .Any()
        );
        report.Aim($"a silent agent is known, slowest of {SilentTrials}", clock.Elapsed.TotalSeconds, 6, " s");
        await agents.RebootAsync(victims);
    }
}
