using System.Diagnostics;
using System.Net.Sockets;
using ClusterRas.Sentry;

namespace ClusterRas.Daemon.Tests;

/// <summary>A panic is acked by a node whose machine floods it, or has nothing more to give (ADR 62).</summary>
[Collection<Serial>]
public sealed class SickMachineTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 4, control: 3);
    private readonly List<TcpClient> idle = [];

    private RealNode Node => cluster[1];

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Panic_BehindAFloodOfFaults_OvertakesIt()
    {
        const int Faults = 50_000;
        await StartAsync();
        await Task.Run(() => Flood(Faults)).WaitAsync(RealCluster.Patience);

        await cluster.AckedAsync(Node.Kernel.Tell(RealCluster.Panic(4)));

        var panic = await cluster.UntilAsync("the panic is shown", async () =>
            (
                await Node.Operator.ListIncidentsAsync(
                    new ListIncidentsRequest { VictimNodeName = "n4" },
                    RealNode.Soon
                )
            ).Incidents.FirstOrDefault()
        );
        panic.Id.ShouldBeLessThan(Faults / 2UL);
        await cluster.UntilAsync("the faults follow", async () =>
            (await Node.StatusAsync())?.CommitIndex > panic.Id + 1000
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(64)]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Node_ThatGetsNoMoreThreads_GoesOn(int processors)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can give a daemon a user of its own");

        // No such limit holds root.
        string[] user = ["--reuid=61230", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"];
        Node.Around = ["env", $"DOTNET_PROCESSOR_COUNT={processors}", "setpriv", .. user];

        // Its peers run as root, and would refuse the links of another user.
        cluster.Nodes.ToList().ForEach(node => node.Options.Add("--insecure"));
        await StartAsync();
        using var limit = Process.Start("setpriv", [.. user, "prlimit", $"--pid={Node.ProcessId}", "--nproc=1:"]);
        await limit.WaitForExitAsync();
        limit.ExitCode.ShouldBe(0);

        // Long enough for the probes that run every 5 s.
        var limited = Stopwatch.StartNew();
        for (var round = 0; round < 20 || limited.Elapsed.TotalSeconds < 6; round++)
        {
            Flood(round < 20 ? 100 : 0);
            await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Node.IncidentsAsync()));
            await cluster.AckedAsync(Node.Kernel.Tell(RealCluster.Panic(4)));
        }
    }

    [Fact]
    public async Task Connections_MoreThanThereAreDescriptors_LeaveOneForTheAck()
    {
        const int Descriptors = 1024;
        Node.Around = ["prlimit", $"--nofile={Descriptors}"];
        await StartAsync();
        var endpoint = Node.Node.Dies[0].Grpc;
        for (var count = 0; count < Descriptors + 100; count++)
        {
            idle.Add(new TcpClient(endpoint.Host, endpoint.Port));

            // The preface of HTTP/2, and no settings. Who is sent away may get an error.
            idle[^1].Client.Send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0"u8, SocketFlags.None, out _);
            idle[^1]
                .Client.Poll(RealCluster.Patience, SelectMode.SelectRead)
                .ShouldBeTrue($"connection {count} is neither greeted nor sent away");
        }

        await cluster.AckedAsync(Node.Kernel.Tell(RealCluster.Panic(4)));
    }

    public void Dispose()
    {
        idle.ForEach(client => client.Dispose());
        cluster.Dispose();
    }

    private Task<RealNode> StartAsync() => cluster.StartAsync(Node, cluster[2], cluster[3]);

    private void Flood(int count)
    {
        foreach (var page in Enumerable.Range(1, count))
        {
            Node.Kernel.Tell(
                (msgid, start) => new DeviceRecord.MemoryFault(msgid, start, null, (ulong)page << 12, 1, false, 2)
            );
        }
    }
}
