using System.Diagnostics;
using Grpc.Core;

namespace ClusterRas.SiteBench;

internal static class Program
{
    public static void Progress(string message) => Console.Error.WriteLine($"bench site: {message}");

    private static async Task<int> Main(string[] args)
    {
        var command = SiteOptions.CreateCommand();

        // The run script puts --home first.
        command.SetAction(parsed => RunAsync(new(parsed), string.Join(' ', ["./x bench site", .. args.Skip(2)])));
        var result = command.Parse(args);
        return result.Errors is [var first, ..] ? Fail(2, first.Message) : await result.InvokeAsync();
    }

    private static async Task<int> RunAsync(SiteOptions options, string command)
    {
        if (Array.Find([Programs.Rasd, Programs.Rasctl], file => !File.Exists(file)) is { } missing)
        {
            return Fail(2, $"{missing} is missing; build first: ./x build");
        }

        if (Surroundings.FileSystemOf(options.Home) is "tmpfs" or "ramfs")
        {
            return Fail(2, $"{options.Home} is in memory, where fsync costs nothing; set TMPDIR");
        }

        // The run script holds standard input open for as long as it lives.
        new Thread(() =>
        {
            Console.In.ReadToEnd();
            Environment.Exit(130);
        })
        {
            IsBackground = true,
        }.Start();

        var (surroundings, report) = (new Surroundings(Programs.Root, options.Home), new MarkdownReport());
        report.Line(
            $"Three servers with TLS, on {(options.UsesEtcd ? "three etcd members without TLS" : "the embedded Raft")}."
        );
        var exitCode = 0;
        try
        {
            await MeasureAsync(options, report);
        }
        catch (Exception error)
            when (error
                    is FixtureFailedException
                        or JoinRefusedException
                        or TimeoutException
                        or RpcException
                        or HttpRequestException
            )
        {
            exitCode = Fail(1, error.Message);
        }

        var logs = Directory.CreateDirectory(Path.Combine(Programs.Root, "artifacts", "bench", "site")).FullName;
        foreach (var log in Directory.GetFiles(options.Home, "*.log", SearchOption.AllDirectories))
        {
            File.Copy(
                log,
                Path.Combine(logs, Path.GetRelativePath(options.Home, log).Replace('/', '-')),
                overwrite: true
            );
        }

        Progress($"the servers' logs are in {logs}");
        await report.PrintAsync("A site of agents", surroundings.Lines(command), options.Markdown);
        return exitCode;
    }

    private static async Task MeasureAsync(SiteOptions options, MarkdownReport report)
    {
        var channels = Path.Combine(options.Home, "notifications.json");
        await File.WriteAllTextAsync(channels, NotificationSink.Configuration(options.Notify == "groups"));
        string[] siteParts = ["idle", "rasctl", "silent", "ack", "storm"];
        foreach (var count in siteParts.Any(options.Measures) ? options.Agents : [])
        {
            using var cluster = Cluster($"agents-{count}");
            await cluster.StartAsync();
            using var agents = new SyntheticAgents(cluster);
            Progress($"joining {count} synthetic agents");
            var clock = Stopwatch.StartNew();
            await agents.GrowAsync(count);
            report.Line($"\n## {count} synthetic agents\n\n- all joined in {clock.Elapsed.TotalSeconds:0.0} s");
            var site = new SiteMeasurements(cluster, agents, report);
            await PartAsync("idle", () => site.IdleAsync(options.Idle));
            await PartAsync("rasctl", site.RasctlAsync);
            await PartAsync("silent", site.SilentAsync);
            await PartAsync("ack", () => new SingleAckComparison(cluster, agents).MeasureAsync(report));
            await PartAsync("storm", () => new StormComparison(cluster, agents, options).MeasureAsync(report));
        }

        await PartAsync("agent", async () =>
        {
            using var cluster = Cluster("real");
            await cluster.StartAsync();
            await IdleAgentComparison.MeasureAsync(cluster, options.Idle, report);
        });

        foreach (var name in options.Schedulers)
        {
            await PartAsync("drains", async () =>
            {
                var home = Path.Combine(options.Home, name);
                using var scheduler = new RealScheduler(name, Path.Combine(home, "scheduler"));
                await new DrainMeasurement(scheduler, home, options).MeasureAsync(report);
            });
        }

        SiteCluster Cluster(string name) =>
            new(Path.Combine(options.Home, name), options.UsesEtcd)
            {
                Profile = options.Profile,
                Flags =
                [
                    .. options.Notify is null ? [] : new[] { "--notifications", channels },
                    .. options.Handler is { } handler ? new[] { handler.Flag } : [],
                ],
                LaunchOf = server =>
                {
                    var launch = new Launch { LogFile = Path.Combine(options.Home, name, $"{server}.log") };
                    return options.Memory?.Apply(launch) ?? launch;
                },
            };

        async Task PartAsync(string part, Func<Task> measure)
        {
            if (options.Measures(part))
            {
                Progress($"measuring {part}");
                await measure();
            }
        }
    }

    private static int Fail(int exitCode, string message)
    {
        Progress(message);
        return exitCode;
    }
}
