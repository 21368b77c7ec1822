using System.CommandLine;
using ClusterRas.Etcd;

namespace ClusterRas.FleetBench;

internal static class Program
{
    private static readonly Option<bool> Quick = new("--quick")
    {
        Description = "Three nodes and few samples; only shows that it works.",
    };
    private static readonly Option<int> Clusters = new("--clusters")
    {
        Description = "Synthetic clusters, 1 to 1024.",
        DefaultValueFactory = _ => 64,
    };
    private static readonly Option<int> Trials = new("--trials")
    {
        Description = "Failovers of each kind, 1 to 1000.",
        DefaultValueFactory = _ => 5,
    };
    private static readonly Option<string?> Markdown = new("--markdown")
    {
        Description = "Also write the result to this file.",
    };

    private static async Task<int> Main(string[] args)
    {
        var command = new RootCommand("Measure acks, failover, fleet status and etcd's load with the etcd back end.")
        {
            Quick,
            Clusters,
            Trials,
            Markdown,
        };
        command.SetAction((parsed, stop) => RunAsync(parsed, string.Join(' ', ["./x bench fleet", .. args]), stop));
        var result = command.Parse(args);
        return result.Errors is [var first, ..]
            ? Fail(2, first.Message)
            : await result.InvokeAsync(new() { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });
    }

    private static async Task<int> RunAsync(ParseResult parsed, string command, CancellationToken stop)
    {
        var data = Directory.CreateDirectory(Path.Combine(Programs.Root, "artifacts", "bench")).FullName;
        var (rasd, rasctl) = (Programs.Rasd, Programs.Rasctl);
        var refusal =
            parsed.GetValue(Clusters) is < 1 or > 1024 ? "--clusters: expected 1 to 1024"
            : parsed.GetValue(Trials) is < 1 or > 1000 ? "--trials: expected 1 to 1000"
            : Array.Find([rasd, rasctl], file => !File.Exists(file)) is { } missing
                ? $"{missing} is missing; build first: ./x build"
            : Surroundings.FileSystemOf(data) is "tmpfs" or "ramfs" ? $"{data} is in memory, where fsync costs nothing"
            : null;
        if (refusal is not null)
        {
            return Fail(2, refusal);
        }

        var (surroundings, report) = (new Surroundings(Programs.Root, data), new MarkdownReport());
        using var testbed = new Testbed(Path.Combine(data, $"fleet-{Environment.ProcessId}"), rasd, tls: null);
        try
        {
            await MeasureAsync(parsed, testbed, rasctl, report, stop);
            await report.PrintAsync(
                "The etcd back end and the fleet",
                surroundings.Lines(command),
                parsed.GetValue(Markdown)
            );
            return 0;
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            return Fail(130, "stopped");
        }
        catch (Exception error) when (error is FixtureFailedException or EtcdException)
        {
            testbed.Keeps = true;
            return Fail(1, error.Message);
        }
    }

    private static async Task MeasureAsync(
        ParseResult parsed,
        Testbed testbed,
        string rasctl,
        MarkdownReport report,
        CancellationToken stop
    )
    {
        var isQuick = parsed.GetValue(Quick);
        var window = TimeSpan.FromSeconds(isQuick ? 1 : 18);

        Section("Load on etcd");
        var etcd = await testbed.StartEtcdAsync(3, stop);
        var load = new EtcdLoad(etcd);
        await load.MeasureEmptyAsync(window, stop);
        var nodes = await testbed.StartRasdAsync(isQuick ? 3 : 16, ["--etcd", string.Join(',', etcd.Urls)], stop);
        var baseline = Contender.Of(etcd);
        var ours = Contender.Of(nodes, baseline);
        report.Line(
            $"One real cluster ({ours.Name}) on three members of etcd {etcd.Version}, on one disk, without TLS."
        );
        await load.MeasureClusterAsync(await ours.Connect(stop), window, isQuick ? 10 : 200, report, stop);

        Section("Ack");
        var rounds = new AlternatingRounds([baseline, ours], isQuick ? 16 : 400);
        await rounds.RunAsync(stop);
        rounds.Write(report);
        foreach (var shape in new[] { rounds.Spaced, rounds.BackToBack })
        {
            report.Aim($"{shape.Name}, ack p50 / put p50", rounds.Ratio(ours, baseline, shape), 2, "x");
        }

        Section("Failover");
        await Failover.MeasureAsync(nodes, isQuick ? 1 : parsed.GetValue(Trials), report, stop);
        nodes.Machines.ToList().ForEach(machine => machine.Kill());

        Section("Fleet status");
        await SyntheticFleet.MeasureAsync(etcd, rasctl, parsed.GetValue(Clusters), isQuick ? 1 : 20, report, stop);

        Section("When to shard (extrapolated)");
        await load.ExtrapolateAsync(window / 6, report, stop);

        void Section(string title)
        {
            Console.Error.WriteLine($"bench fleet: {title}");
            report.Line($"\n## {title}\n");
        }
    }

    private static int Fail(int exitCode, string message)
    {
        Console.Error.WriteLine($"bench fleet: {message}");
        return exitCode;
    }
}
