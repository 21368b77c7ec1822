using System.Diagnostics;
using ClusterRas.E2e.Agents;
using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e;

/// <summary>Runs scenarios in order. The boot that proves one scenario's rejoin also serves the next scenario.</summary>
internal static class Runner
{
    public static async Task<int> RunAsync(IReadOnlyList<Scenario> scenarios, Options options)
    {
        var passed = new List<(GuestSpec Guest, Outcome Outcome)>();
        var failures = new List<string>();
        var onSites = scenarios.Where(scenario => scenario.OnSiteAsync is not null).ToList();
        scenarios = [.. scenarios.Except(onSites)];
        Cluster? cluster = null;
        foreach (var (index, scenario) in scenarios.Index())
        {
            var clock = Stopwatch.StartNew();
            var next = scenarios.ElementAtOrDefault(index + 1);
            var nextGuest = !scenario.EndsCluster && next?.Cluster == scenario.Cluster ? next.Guest : null;
            var isFresh = cluster is null;
            cluster ??= new Cluster(scenario.Cluster, options);
            try
            {
                if (isFresh)
                {
                    await cluster.StartAsync(scenario.Guest);
                }

                var outcome = await scenario.RunAsync(cluster);
                if (!scenario.EndsCluster)
                {
                    await cluster.RejoinAsync(nextGuest ?? new GuestSpec(scenario.Guest.Kernel), outcome.Incident);
                }

                passed.Add((scenario.Guest, outcome));
                var ack = outcome.AckTime is { } time ? $", acked after {time.TotalMilliseconds:0.0} ms" : "";
                Console.WriteLine(
                    $"ok   {scenario.Name} ({scenario.Guest}; {clock.Elapsed.TotalSeconds:0} s): {outcome.Incident}{ack}{outcome.Delivery}"
                );
            }
            catch (Exception e)
            {
                nextGuest = null;
                failures.Add($"FAIL {scenario.Name} ({scenario.Guest}): {(e is CheckFailedException ? e.Message : e)}");
                Console.WriteLine(failures[^1]);
                cluster.DumpLogs(scenario.Name);
                if (options.Stay)
                {
                    await cluster.StayAsync();
                }
            }

            if (nextGuest is null)
            {
                await cluster.DisposeAsync();
                cluster = null;
            }
        }

        var passedOnSites = 0;
        foreach (var scenario in onSites)
        {
            var failure = await AgentSuite.TryAsync(
                scenario.Name,
                $"{scenario.Guest}",
                $"{options.Suite}-{scenario.Name}",
                new(options, usesEtcd: false),
                site => scenario.OnSiteAsync!(site, scenario.Guest)
            );
            failures.AddRange(failure is null ? [] : [failure]);
            passedOnSites += failure is null ? 1 : 0;
        }

        if (options.Panics > 0)
        {
            foreach (var group in passed.GroupBy(p => p.Guest.ToString()).Concat(passed.GroupBy(_ => "all")))
            {
                var times = new Quantiles(group.Select(p => p.Outcome.AckTime).OfType<TimeSpan>());
                Console.WriteLine($"panic to ack, {group.Key}: {times}");
            }

            var traces = passed.Select(p => p.Outcome.TraceTime).OfType<TimeSpan>();
            Console.WriteLine($"panic to stack trace on the master: {new Quantiles(traces)}");
        }

        foreach (var line in ContextCampaign.Summarize([.. passed.Select(p => p.Outcome.Delivery).OfType<Delivery>()]))
        {
            Console.WriteLine(line);
        }

        failures.ForEach(Console.WriteLine);
        Console.WriteLine($"{passed.Count + passedOnSites} passed, {failures.Count} failed, 0 skipped");
        return failures.Count == 0 ? 0 : 1;
    }
}
