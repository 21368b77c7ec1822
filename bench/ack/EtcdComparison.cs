namespace ClusterRas.AckBench;

/// <summary><c>--etcd</c>: clusters of each size beside an etcd with as many members as they have voters.</summary>
internal static class EtcdComparison
{
    public static async Task RunAsync(BenchOptions options, string root, CancellationToken stop)
    {
        var surroundings = new Surroundings(root, options.Data);
        var tls = options.UsesTls ? new BenchTls(BenchCluster.ClusterName) : null;
        using var testbed = new Testbed(Path.Combine(options.Data, $"ack-{Environment.ProcessId}"), options.Rasd, tls)
        {
            Keeps = options.Keeps,
        };
        try
        {
            var report = await MeasureAsync(options, testbed, stop);
            await report.PrintAsync(
                "Events.Report beside an etcd put",
                surroundings.Lines(options.Command),
                options.Markdown
            );
        }
        catch (FixtureFailedException)
        {
            testbed.Keeps = true;
            throw;
        }
    }

    private static async Task<MarkdownReport> MeasureAsync(
        BenchOptions options,
        Testbed testbed,
        CancellationToken stop
    )
    {
        var (ours, baselines) = (new List<Contender>(), new Dictionary<int, Contender>());
        foreach (var size in options.Sizes)
        {
            Console.Error.WriteLine($"bench ack: starting {size} nodes");
            var fleet = await testbed.StartRasdAsync(size, [], stop);
            if (!baselines.TryGetValue(fleet.ControlCount, out var etcd))
            {
                baselines[fleet.ControlCount] = etcd = Contender.Of(
                    await testbed.StartEtcdAsync(fleet.ControlCount, stop)
                );
            }

            ours.Add(Contender.Of(fleet, etcd));
        }

        Console.Error.WriteLine("bench ack: measuring");
        var rounds = new AlternatingRounds([.. baselines.Values, .. ours], options.Events);
        await rounds.RunAsync(stop);

        var report = new MarkdownReport();
        report.Line(
            $"All clusters run throughout, on one disk, {(options.UsesTls ? "with mutual TLS" : "without TLS")}."
        );
        rounds.Write(report);
        foreach (var load in new[] { rounds.Spaced, rounds.BackToBack })
        {
            report.Aim(
                $"{load.Name}, p50 of {ours[0].Name} / etcd",
                rounds.Ratio(ours[0], ours[0].Baseline!, load),
                1,
                "x"
            );
            foreach (var larger in ours.Skip(1))
            {
                report.Aim(
                    $"{load.Name}, p50 of {larger.Name} / {ours[0].Name}",
                    rounds.Ratio(larger, ours[0], load),
                    1.3,
                    "x"
                );
            }
        }

        ours.ForEach(one =>
            report.Aim($"{rounds.Burst.Name}, p99 of {one.Name}", rounds.Of(one, rounds.Burst).P99Ms, 50, " ms")
        );
        return report;
    }
}
