using System.Diagnostics;

namespace ClusterRas.SiteBench;

/// <summary>One kernel's panic at a time until its ack, in rounds that alternate with puts to the leader of an etcd cluster.</summary>
internal sealed class SingleAckComparison(SiteCluster cluster, SyntheticAgents agents)
{
    private const int PanicsMax = 270;
    private const int PerRound = 30;

    // The servers are idle again by then, as they are before a real panic.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(30);

    public async Task MeasureAsync(MarkdownReport report)
    {
        using var etcd = new EtcdMembers(3, Path.Combine(cluster.Home, "single"), new BenchTls("single"));
        using var put = new EtcdPut(await etcd.MemberAsync(isLeader: true, CancellationToken.None));
        var master = await cluster.MasterAsync();
        SyntheticAgent[] victims = [.. agents.All.Take(PanicsMax)];
        var perRound = Math.Min(PerRound, victims.Length / 2);
        List<TimeSpan> acks = [];
        List<TimeSpan> puts = [];
        foreach (var round in victims.Chunk(perRound))
        {
            await agents.PowerOffAsync(round);
            foreach (var victim in round)
            {
                var answers = await new PanicStorm([victim], master, logKib: 0).RunAsync();
                acks.Add(
                    answers.GetValueOrDefault(victim.Name)?.After
                        ?? throw new FixtureFailedException($"{victim.Name} got no ack")
                );
                await Task.Delay(Interval);
            }

            foreach (var _ in round)
            {
                var clock = Stopwatch.StartNew();
                await put.SayAsync(CancellationToken.None);
                puts.Add(clock.Elapsed);
                await Task.Delay(Interval);
            }
        }

        await agents.RebootAsync(victims);

        // The first round warms both up.
        var (ackTimes, putTimes) = (new Quantiles(acks.Skip(perRound)), new Quantiles(puts.Skip(perRound)));
        report.Table(
            [$"one at a time, {ackTimes.Count} each", "p50 ms", "p99 ms"],
            [Row($"etcd {etcd.Version} put with TLS", putTimes), Row("synthetic panic", ackTimes)]
        );
        report.Aim("one ack / one put", ackTimes.P50Ms / putTimes.P50Ms, 0.85, "x");
    }

    private static string[] Row(string name, Quantiles times) => [name, $"{times.P50Ms:0.00}", $"{times.P99Ms:0.00}"];
}
