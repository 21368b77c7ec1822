using System.Diagnostics;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Sentry;

/// <summary>rasd in place of sysSentry's user space, against simulated drivers. The steps share one boot and build on each other.</summary>
internal static class SentrySuite
{
    private static readonly (string Name, string Summary, Func<SentrySteps, Task> RunAsync)[] Steps =
    [
        ("arm", "loads and arms the drivers, and names what is missing", steps => steps.ArmAsync()),
        ("topology", "follows a topology change, and links a late peer", steps => steps.TopologyAsync()),
        ("set", "rasctl set applies, or restores everything", steps => steps.SetAsync()),
        ("die", "a lost DIE leaves the other one linked", steps => steps.DieAsync()),
        ("long-list", "replaces another writer's long peer list unread", steps => steps.LongListAsync()),
        ("reload", "arms again after the drivers are unloaded", steps => steps.ReloadAsync()),
        ("idle", "does not keep signalling the idle reader", steps => steps.IdleAsync()),
        ("local", "OOM, power-off and link events; the BMC result", steps => steps.LocalAsync()),
        ("memory", "a memory fault signals only the page's users", steps => steps.MemoryAsync()),
        ("latency", "measures record to ack through a subscriber", steps => steps.LatencyAsync()),
        ("crowd", "100 clients, one that never reads, half frames", steps => steps.CrowdAsync()),
        ("remote", "a peer's panic and reboot", steps => steps.RemoteAsync()),
        ("kill", "a killed rasd leaves oom and power_off off", steps => steps.KillAsync()),
        ("2025", "arms and acks the drivers of December 2025", steps => steps.OldDriversAsync()),
    ];

    public static GuestSpec GuestOf(Options options) =>
        new(options.Kernel ?? "6.1", options.Nic ?? "virtio-net")
        {
            Module = false,
            Sources = "kmsg",
            RasdOptions = "--sentry --xalarm /run/xalarm",
        };

    /// <summary>Answers --list or --print-images.</summary>
    public static void Describe(Options options) =>
        Console.WriteLine(
            options.List
                ? string.Join('\n', Steps.Select(step => $"{step.Name, -10}{step.Summary}"))
                : GuestOf(options).Kernel
        );

    public static async Task<int> RunAsync(Options options)
    {
        await using var cluster = new Cluster(new ClusterSpec(), options);
        var steps = new SentrySteps(cluster);
        var passed = 0;
        try
        {
            await cluster.StartAsync(GuestOf(options));
            foreach (var (name, summary, runAsync) in Steps)
            {
                var clock = Stopwatch.StartNew();
                await runAsync(steps);
                Console.WriteLine($"ok   {name} (simulated drivers; {clock.Elapsed.TotalSeconds:0} s): {summary}");
                passed++;
            }
        }
        catch (Exception e)
        {
            cluster.DumpLogs("sentry");
            Console.WriteLine($"FAIL {Steps[passed].Name}: {(e is CheckFailedException ? e.Message : e)}");
            if (options.Stay)
            {
                await cluster.StayAsync();
            }
        }

        var failed = passed < Steps.Length ? 1 : 0;
        Console.WriteLine($"{passed} passed, {failed} failed, {Steps.Length - passed - failed} skipped");
        return failed;
    }
}
