using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport.Recording;

namespace ClusterRas.Daemon.Tests;

/// <summary>The rhythm of a running cluster changes: every rasd begins anew with it, in its own process.</summary>
[Collection<Serial>]
public sealed class TimingTests
{
    private static readonly Tuning Calm = TimingProfile.Calm.Tuning;

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Topology_OfOtherTiming_IsWhatAllNodesGoBy_AndNoReportIsLost()
    {
        using var cluster = new RealCluster(nodeCount: 3);
        foreach (var node in cluster.Nodes)
        {
            node.Options.AddRange(["--record", FileOf(node)]);
        }

        await cluster.StartAsync();
        var processes = cluster.Nodes.Select(node => node.ProcessId).ToArray();

        await ApplyAsync(cluster, Calm);
        await cluster.SaidAsync(cluster[3], "timing.changed");
        await cluster.AckedAsync(cluster[3].Kernel.Tell(RealCluster.Panic(1)));

        await cluster.SameOnAllAsync("one released incident", list => list is [{ ReleaseCount: 1 }]);
        foreach (var node in cluster.Nodes)
        {
            await cluster.SaidAsync(node, "timing.changed");
        }

        await cluster.MasterAsync();
        cluster.Nodes.Select(node => node.ProcessId).ShouldBe(processes);
        foreach (var node in cluster.Nodes)
        {
            (await node.StopAsync()).ShouldBe(0);
            node.Log().Count(line => line.Contains("timing.changed", StringComparison.Ordinal)).ShouldBe(1);

            // A recording begins with what the core was given for life.
            var first = TunedProtocol.Of(cluster.Topology);
            TimingIn(FileOf(node)).ShouldBe(first);
            TimingIn($"{FileOf(node)}.2").ShouldBe(TunedProtocol.Of(Calm) with { UvbEnabled = first.UvbEnabled });
        }
    }

    // At one moment it closes its servers, at the next it opens them, and at each a signal has something else to end.
    [Fact]
    public async Task Signal_WhileANodeRestarts_EndsItsProcess()
    {
        using var cluster = new RealCluster(nodeCount: 5);
        await cluster.StartAsync();

        await ApplyAsync(cluster, Calm);
        foreach (var node in cluster.Nodes)
        {
            await cluster.SaidAsync(node, "timing.changed");
        }

        var ends = await Task.WhenAll(cluster.Nodes.Select(EndAsync));
        ends.ShouldAllBe(end => end.Status == 0);

        static async Task<(int Status, string Log)> EndAsync(RealNode node)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(60 * node.Number));
            return (await node.StopAsync(), string.Join('\n', node.Log()));
        }
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Node_ThatWasOff_GoesByTheNewTimingAsSoonAsItHasCaughtUp()
    {
        using var cluster = new RealCluster(nodeCount: 3);
        await cluster.StartAsync();
        (await cluster[3].StopAsync()).ShouldBe(0);
        await cluster.MasterAsync();

        await ApplyAsync(cluster, Calm);
        await cluster.SaidAsync(cluster[1], "timing.changed");
        await cluster.SaidAsync(cluster[2], "timing.changed");
        Directory.Delete(cluster[3].Data, recursive: true);
        cluster[3].Start();

        await cluster.SaidAsync(cluster[3], "timing.changed");
        await cluster.MasterAsync();
        cluster[3].Log().Count(line => line.Contains("timing.changed", StringComparison.Ordinal)).ShouldBe(1);
    }

    [Fact]
    public async Task Master_ThatItsHandlerHasHeldUp_HandsOverBeforeItRestarts()
    {
        using var cluster = new RealCluster(nodeCount: 3);
        var late = cluster[1];
        var (hold, program) = (Path.Combine(cluster.Folder, "hold"), Path.Combine(cluster.Folder, "slow"));
        await File.WriteAllTextAsync(
            program,
            """
            #!/bin/sh
            : >"$1"
            while [ -e "$1" ]; do sleep 0.1; done

            """
        );
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        late.Options.AddRange(["--handler", $"slow:memory:120000={program} {hold}"]);
        await cluster.StartAsync();
        await cluster.UntilAsync("the handler is there", async () =>
            (await late.StatusAsync())!.Handlers is [{ ConnectedAtNodes.Count: 1 }]
        );
        await MakeMasterAsync();
        await late.Programs.ReportAsync(
            new ReportRequest
            {
                Kind = Wire.V1.EventKind.MemoryFault,
                NodeName = late.Name,
                WindowMs = 150_000,
            }
        );
        await cluster.UntilAsync("the handler runs", () => Task.FromResult(File.Exists(hold)));

        // From here on the daemon waits for it for 30 s at most. Being late is a matter of time alone: 1.5 s, after its first two.
        await ApplyAsync(cluster, Calm);
        var isLate = Task.Delay(TimeSpan.FromSeconds(4));
        await cluster.SaidAsync(cluster[2], "timing.changed");
        await cluster.SaidAsync(cluster[3], "timing.changed");
        await isLate;
        await MakeMasterAsync();
        File.Delete(hold);

        await cluster.SaidAsync(late, "timing.changed");
        late.HasSaid("rasd.handed_over").ShouldBeTrue();

        Task MakeMasterAsync() =>
            cluster.UntilAsync($"{late.Name} is master", async () =>
                await cluster.MasterAsync() == late
                || (await Rasctl.RunAsync(cluster.TopologyPath, "transfer", "--to", late.Name)).Status == 0
            );
    }

    private static string FileOf(RealNode node) => node.Data + ".record";

    private static ProtocolOptions TimingIn(string recording)
    {
        using var file = File.OpenRead(recording);
        RecordStream.Open(file);
        return StepReader.Read(RecordStream.Read(file)!.Start).Options;
    }

    internal static async Task ApplyAsync(RealCluster cluster, Tuning tuning)
    {
        var now = cluster.Topology;
        var next = Topology.Create(now.Cluster, now.Nodes, now.ControlGroup, now.Ub, tuning);
        var reply = await cluster[1]
            .Operator.ApplyTopologyAsync(
                new ApplyTopologyRequest { Text = TopologyFile.Write(next), ParentDigest = now.Digest.ToString() },
                RealNode.Soon
            );
        reply.MapVersion.ShouldBe(1u);
    }
}
