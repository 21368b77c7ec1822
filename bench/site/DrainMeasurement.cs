using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;

namespace ClusterRas.SiteBench;

/// <summary>From a critical fault until the master logs that a real scheduler has accepted the drain.</summary>
internal sealed partial class DrainMeasurement(RealScheduler scheduler, string home, SiteOptions options)
{
    private const string RealAgent = "other1";
    private const int Trials = 21;
    private const int CallsAtOnce = 64;

    private static readonly Wait Patience = new(TimeSpan.FromMinutes(5), 20);

    // Faults are rare, so each trial meets a controller that is idle.
    private static readonly TimeSpan BetweenTrials = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, long> drainedAt = [];

    public async Task MeasureAsync(MarkdownReport report)
    {
        await scheduler.StartAsync(options.Faults);
        var settings = Path.Combine(home, "schedulers.json");
        await File.WriteAllTextAsync(settings, """{"drain_max_percent": 100}""");
        using var log = TextWriter.Synchronized(
            new StreamWriter(Path.Combine(home, "servers.log")) { AutoFlush = true }
        );
        using var cluster = new SiteCluster(Path.Combine(home, "cluster"), options.UsesEtcd)
        {
            Profile = options.Profile,
            Flags = [$"--scheduler={scheduler.Name}", $"--scheduler-config={settings}"],
            LaunchOf = server => scheduler.Grant(new() { OnLine = line => Read(server, line) }),
        };
        await cluster.StartAsync();
        using var agents = new SyntheticAgents(cluster);
        Program.Progress($"joining {options.Faults} synthetic agents");
        var joined = new SyntheticAgent[options.Faults];
        await Parallel.ForAsync(0, joined.Length, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (at, _) =>
        {
            var address = new IPAddress([127, 80, (byte)(at / 250), (byte)((at % 250) + 1)]);
            agents.Heartbeats.Start(joined[at] = await new JoinCall(cluster, $"cn{at + 1}", address).SendAsync());
        });

        report.Line($"\n## Drains in {scheduler.Name}, with {joined.Length} synthetic agents\n");
        Program.Progress($"one fault at a time, in {scheduler.Name}");
        await SingleAsync(cluster, report);
        Program.Progress("all faults at once");
        await StormAsync(cluster, joined, report);

        void Read(string server, string line)
        {
            if (Change().Match(line) is { Success: true, Groups: [_, var verb, var node] })
            {
                if (verb.Value is "drained" or "tainted")
                {
                    drainedAt.TryAdd(node.Value, Stopwatch.GetTimestamp());
                }
                else
                {
                    drainedAt.TryRemove(node.Value, out _);
                }
            }

            log.WriteLine($"{server}: {line}");
        }
    }

    private static string Load() => $"load average {File.ReadAllText("/proc/loadavg").Split(' ')[0]}";

    [GeneratedRegex(@"Scheduler: (drained|tainted|resumed|released) (?:node/)?(\w+)")]
    private static partial Regex Change();

    private async Task SingleAsync(SiteCluster cluster, MarkdownReport report)
    {
        // A pipe wakes its reader as /dev/kmsg does, whereas a file would be polled.
        var (kmsg, bootId) = (Path.Combine(home, "kmsg"), Path.Combine(home, "boot_id"));
        await Command.OutputOfAsync("mkfifo", kmsg);
        Rasd.NewBootId(bootId);
        await using var kernel = new StreamWriter(
            new FileStream(kmsg, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0)
        )
        {
            AutoFlush = true,
        };
        using var agent = Rasd.Start(
            [
                "agent",
                .. cluster.Addresses.Select(server => $"--server={server}"),
                $"--ca={cluster.CaFile}",
                $"--token-file={cluster.JoinTokenFile}",
                $"--name={RealAgent}",
                "--listen=127.81.0.1",
                $"--data={home}/agent",
                $"--boot-id-file={bootId}",
                "--sources=kmsg",
                $"--kmsg-file={kmsg}",
            ],
            new() { LogFile = Path.Combine(home, "agent.log") }
        );

        // The first trial also waits for the agent's join, and is not counted.
        var times = new List<TimeSpan>();
        for (var trial = 0; trial <= Trials; trial++)
        {
            await Task.Delay(BetweenTrials);
            var startedAt = Stopwatch.GetTimestamp();
            await kernel.WriteAsync(
                $"3,{trial},{Environment.TickCount64 * 1000},-;NVRM: Xid (PCI:0000:{trial:x2}:00): 79, GPU has fallen off the bus.\n"
            );
            await Patience.UntilAsync("the node is drained", () => Task.FromResult(drainedAt.ContainsKey(RealAgent)));
            times.Add(Stopwatch.GetElapsedTime(startedAt, drainedAt[RealAgent]));
            await Command.OutputOfAsync([.. cluster.Rasctl, "nodes", "clear", RealAgent]);
            await Patience.UntilAsync("the node is released", () => Task.FromResult(!drainedAt.ContainsKey(RealAgent)));
        }

        var quantiles = new Quantiles(times.Skip(1));
        report.Aim($"a kernel's fault line until the node is drained, median of {Trials}", quantiles.P50Ms, 50, " ms");
        report.Line($"- the fastest took {quantiles.Sorted[0]:0} ms and the slowest {quantiles.MaxMs:0} ms; {Load()}");
    }

    private async Task StormAsync(SiteCluster cluster, SyntheticAgent[] agents, MarkdownReport report)
    {
        using var sender = new ConditionSender(cluster);
        ProcessUsage[] servers = [.. SiteCluster.Servers.Select(server => new ProcessUsage(cluster[server].Id))];
        var theirs = scheduler.Usage;
        await Task.Delay(BetweenTrials);
        var (ourCpuMs, theirCpuMs) = (servers.Sum(server => server.CpuMs), theirs.CpuMs);
        var startedAt = Stopwatch.GetTimestamp();
        await Parallel.ForEachAsync(
            agents,
            new ParallelOptions { MaxDegreeOfParallelism = CallsAtOnce },
            async (agent, _) => await sender.SendCriticalAsync(agent, "gpu-failed", "GPU has fallen off the bus")
        );
        var committed = Stopwatch.GetElapsedTime(startedAt);
        await Patience.UntilAsync("all nodes are drained", () => Task.FromResult(drainedAt.Count == agents.Length));
        (ourCpuMs, theirCpuMs) = (servers.Sum(server => server.CpuMs) - ourCpuMs, theirs.CpuMs - theirCpuMs);
        if (await scheduler.CountDrainedAsync() is var count && count != agents.Length)
        {
            throw new FixtureFailedException($"{scheduler.Name} shows {count} of {agents.Length} nodes as drained");
        }

        var last = Stopwatch.GetElapsedTime(startedAt, drainedAt.Values.Max());
        report.Aim($"{agents.Length} faults until the last drain", last.TotalSeconds, 5, " s");
        report.Line($"- the last fault was committed after {committed.TotalSeconds:0.0} s; {Load()}");
        report.Line(
            $"- CPU time: {ourCpuMs / 1000:0.0} s in the three servers, without their children, and {theirCpuMs / 1000:0.0} s in the scheduler's server"
        );
        report.Line($"- peak memory of the largest server: {servers.Max(server => server.PeakRssMiB):0} MiB");
    }
}
