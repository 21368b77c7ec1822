using System.Diagnostics;
using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Daemon.Tests;

/// <summary>A snapshot that takes longer on its rail than an acknowledgement may (L3).</summary>
[Collection<Serial>]
public sealed class ThinRailTests : IDisposable
{
    // Half an outbox.
    private const int FaultsAtOnce = 500;

    private static readonly int BytesPerSecond = int.Parse(
        Environment.GetEnvironmentVariable("CLUSTERRAS_RAIL_BYTES_PER_SECOND") ?? "200000",
        CultureInfo.InvariantCulture
    );

    private readonly RealCluster cluster = new(nodeCount: 3);
    private readonly List<ThinRail> rails = [];

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Node_BehindTheLog_IsFilledOverAThinRail()
    {
        rails.AddRange(cluster.Nodes.Select(node => new ThinRail(node)));
        var master = await cluster.StartAsync();
        var away = cluster.Nodes.Last(node => node != master);
        away.Kill();
        var reported = 0;
        while (reported <= new ProtocolOptions().LogEntriesMax)
        {
            foreach (var page in Enumerable.Range(reported, FaultsAtOnce))
            {
                master.Kernel.Tell(
                    (msgid, start) => new DeviceRecord.MemoryFault(msgid, start, null, (ulong)page << 12, 1, false, 2)
                );
            }

            reported += FaultsAtOnce;
            await UntilCommittedAsync(master, reported);
        }

        rails.ForEach(rail => rail.BytesPerSecond = BytesPerSecond);
        var sinceStart = Stopwatch.StartNew();
        away.Start();
        await UntilCommittedAsync(away, reported);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"at {BytesPerSecond} bytes a second it was filled {sinceStart.Elapsed.TotalSeconds:F1} s after its start"
        );
    }

    public void Dispose()
    {
        cluster.Dispose();
        rails.ForEach(rail => rail.Dispose());
    }

    private Task UntilCommittedAsync(RealNode node, int entries) =>
        cluster.UntilAsync($"{node.Name} has {entries} entries", async () =>
            (await node.StatusAsync())?.CommitIndex >= (ulong)entries
        );
}
