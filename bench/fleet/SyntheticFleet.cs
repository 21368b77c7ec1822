using System.Diagnostics;
using System.Text.Json.Nodes;
using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;

namespace ClusterRas.FleetBench;

/// <summary>Times the real rasctl while synthetic writers publish full summaries through rasd's own publisher.</summary>
internal static class SyntheticFleet
{
    private const string Prefix = "/synthetic";
    private const int Nodes = 16;
    private const string Cause =
        "BUG: kernel NULL pointer dereference, address: 0000000000000008 in example_complete_rq [example]";

    public static async Task MeasureAsync(
        EtcdMembers etcd,
        string rasctl,
        int clusters,
        int runs,
        MarkdownReport report,
        CancellationToken stop
    )
    {
        using var connection = new EtcdConnection(new([.. etcd.Urls.Select(url => new Uri(url))]) { Prefix = Prefix })
        {
            Timeout = TimeSpan.FromSeconds(20),
        };
        var publishers = Enumerable
            .Range(0, clusters)
            .Select(at => new FleetPublisher(connection, $"c{at}", TimeProvider.System))
            .ToList();
        await Task.WhenAll(publishers.Select(publisher => publisher.PublishAsync(Summary(0), stop)));

        var times = new List<long>();
        var reading = ReadAsync();
        await Task.WhenAll([reading, .. publishers.Select(WriteAsync)]);

        var all = Quantiles.Of(times);
        report.Line(
            $"{clusters} synthetic writers, each standing for {Nodes} nodes, rewrite a summary of {Summary(0).Encode().Length} bytes every {FleetPublisher.Interval.TotalSeconds} s."
        );
        report.Line($"`rasctl fleet status --json`, process start to exit, {runs} runs: p50 {all.P50Ms:0} ms.\n");
        report.Aim("slowest fleet status", all.MaxMs, 1000, " ms");

        async Task ReadAsync()
        {
            while (times.Count < runs)
            {
                times.Add(await TimeAsync(rasctl, etcd, clusters, stop));
            }
        }

        async Task WriteAsync(FleetPublisher publisher, int at)
        {
            await Task.Delay(FleetPublisher.Interval * at / clusters, stop);
            for (var change = 1; !reading.IsCompleted; change++)
            {
                await Task.WhenAll(
                    publisher.PublishAsync(Summary(change), stop),
                    Task.Delay(FleetPublisher.Interval, stop)
                );
            }
        }
    }

    private static async Task<long> TimeAsync(string rasctl, EtcdMembers etcd, int clusters, CancellationToken stop)
    {
        string[] arguments =
        [
            "fleet",
            "status",
            "--json",
            "--timeout",
            "60000",
            "--etcd-prefix",
            Prefix,
            "--etcd",
            string.Join(',', etcd.Urls),
        ];
        var start = Stopwatch.GetTimestamp();
        using var process = Process.Start(new ProcessStartInfo(rasctl, arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync(stop);
        await process.WaitForExitAsync(stop);
        var lasted = Stopwatch.GetTimestamp() - start;
        return
            process.ExitCode == 0
            && JsonNode.Parse(output)!["clusters"]!.AsArray().Count(one => (string?)one!["health"] == "ok") == clusters
            ? lasted
            : throw new FixtureFailedException($"rasctl fleet status did not show {clusters} healthy clusters");
    }

    private static ClusterSummary Summary(int change)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return new(
            ClusterSummary.CurrentVersion,
            "n1",
            Term: 1,
            "synthetic",
            [.. Enumerable.Range(1, Nodes).Select(node => new NodeSummary($"n{node}", true, ""))],
            OpenIncidents: 0,
            [
                .. Enumerable
                    .Range(1 + change, ClusterSummary.MaxIncidents)
                    .Select(id => new FleetIncident(id, "n2", "panic", false, false, now, Cause, $"{id:x16}")),
            ],
            OmittedIncidents: change,
            [
                .. Enumerable
                    .Range(1, ClusterSummary.MaxCrashes)
                    .Select(id => new CrashSummary($"{id:x16}", id, 1, now, Cause, "")),
            ],
            OmittedCrashes: 0
        );
    }
}
