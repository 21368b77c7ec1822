using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterRas.Daemon.Tests;

/// <summary>Real daemons with a scripted monitor, sysfs and crash kernel. The real ones are in ./x e2e watchdog and kdump.</summary>
[Collection<Serial>]
public sealed class MachineCollectorTests : IDisposable
{
    private static readonly byte[] Packet = Convert.FromHexString("402a301b01000000");
    private readonly RealCluster cluster = new(nodeCount: 3);

    private RealNode Collector => cluster[1];

    private RealNode Victim => cluster[3];

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Qmp_SurvivesBadInput_AndKeepsOnlyWhatEndedTheBoot()
    {
        var path = Path.Combine(cluster.Folder, "qmp");
        Collector.Options.Add($"--qmp=n3={path}");
        await cluster.StartAsync();
        await cluster.SaidAsync(Collector, "no such socket");
        using var monitor = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        monitor.Bind(new UnixDomainSocketEndPoint(path));
        monitor.Listen();
        using var huge = await ServeAsync(new string('x', 70_000));
        await cluster.SaidAsync(Collector, "larger than 64 KiB");
        using var qemu = await ServeAsync("""{"event":"GUEST_PANICKED"}""");
        await CountedAsync("contradicted");

        Victim.Freeze();
        qemu.Send(
            """
            {"event":"WATCHDOG","data":{"action":"reset"}}
            {"event":"RESET"}
            {"event":"RESET"}
            {"event":"GUEST_PANICKED"}

            """u8
        );

        var incident = await IncidentAsync(one => one.Attachments.Any(a => a.Name == "GUEST_PANICKED-later"));
        incident.Attachments.Select(one => one.Name).ShouldBe(["WATCHDOG", "RESET", "GUEST_PANICKED-later"]);
        incident.Cause.ShouldBe("watchdog reset");

        async Task<Socket> ServeAsync(string line)
        {
            var socket = await monitor.AcceptAsync().WaitAsync(RealCluster.Patience);
            await socket.SendAsync(Encoding.ASCII.GetBytes($"{{\"QMP\":{{}}}}\r\n{line}\r\n"));
            return socket;
        }
    }

    [Theory]
    [InlineData(false, "watchdog reset")]
    [InlineData(true, "")]
    public async Task BootStatus_ExplainsThePreviousBoot_UnlessItRebootedInOrder(bool isOrderly, string cause)
    {
        Victim.Options.Add($"--watchdog-sysfs={cluster.Folder}/sys");
        await cluster.StartAsync();
        Victim.Freeze();
        if (isOrderly)
        {
            await cluster.AckedAsync(Collector.Kernel.Tell(RealCluster.Reboot(3)));
        }

        var id = (await IncidentAsync(one => one.State == IncidentState.Open)).Id;
        string[] flags = ["0\n", "33\n", "1\n", "junk"];
        foreach (var (at, text) in flags.Index())
        {
            await File.WriteAllTextAsync(
                $"{Directory.CreateDirectory($"{cluster.Folder}/sys/watchdog{at}").FullName}/bootstatus",
                text
            );
        }

        await RebootAsync();

        var incident = await IncidentAsync(one => one.Attachments.Any(a => a.Type == "watchdog"));
        (incident.Id, incident.CloseReason, incident.Cause).ShouldBe((id, CloseReason.Rebooted, cause));
        incident.Attachments.Single(one => one.Type == "watchdog").Name.ShouldBe("watchdog1");
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task FenceKdump_WaitsForItsPort_AndOnlyCountsPacketsOfLiveOrUnknownSenders()
    {
        using var owner = new UdpClient(On(Collector));
        var address = (IPEndPoint)owner.Client.LocalEndPoint!;
        Collector.Options.Add($"--fence-kdump={address}");
        await cluster.StartAsync();
        await cluster.SaidAsync(Collector, "fence_kdump.unavailable");
        owner.Close();
        await cluster.SaidAsync(Collector, "fence_kdump.ready");
        using var victim = new UdpClient(On(Victim));
        using var stranger = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));

        victim.Send(new byte[9000], address);
        stranger.Send(Packet, address);
        victim.Send(Packet, address);

        await CountedAsync("malformed");
        await CountedAsync("unknown_sender");
        await CountedAsync("contradicted");
        Victim.Freeze();
        (await IncidentAsync(one => one.State == IncidentState.Open)).Dumping.ShouldBeFalse();
        victim.Send(Packet, address);
        (await IncidentAsync(one => one.Dumping)).Attachments.ShouldHaveSingleItem().Unauthenticated.ShouldBeTrue();
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task FenceAgent_OverTls_NeedsASignedPanicOfTheCurrentBoot()
    {
        var tls = await TlsFiles.StartAsync(cluster);
        await cluster.UntilAsync("feature level 4", async () =>
            (await Collector.StatusAsync())?.FeatureLevel.Level >= 4
        );
        var key = (await File.ReadAllLinesAsync(tls.In("n3/cluster.key"))).First(line => !line.StartsWith('#'));
        using var kernel = new SimulatedModule(
            Convert.FromHexString(key),
            cluster.Topology.Cluster,
            Victim,
            (await Victim.StatusAsync())!.Life
        );
        var agent = File.CreateSymbolicLink(Path.Combine(cluster.Folder, "fence_clusterras"), Programs.Rasctl).FullName;

        await HeardOnOpenLinksAsync();
        Victim.Freeze();
        await Collector.Operator.DrillAsync(new() { VictimNodeName = "n3", Kind = EventKind.Panic });
        await cluster.AckedAsync(Collector.Kernel.Tell(RealCluster.Panic(3)));
        await IncidentAsync(one => one is { Silent: true, Drill: false, Kind: EventKind.Panic });
        await FenceAsync(1, "no signed panic report");

        kernel.Send(Collector, kernel.Report(Collector));
        await FenceAsync(0, "n3 is down");

        Victim.Kill();
        await IncidentAsync(one => one.Attachments.Any(mark => mark is { Type: "fencing", Name: "answered" }));
        await FenceAsync(1, "a kernel has answered at its address");

        Victim.NewBoot();
        await cluster.StartAsync(Victim);
        Victim.Freeze();
        await FenceAsync(1, "no signed panic report");

        // Like Pacemaker, this ends an agent that keeps waiting.
        async Task FenceAsync(int exitCode, string text)
        {
            using var process = Process.Start(
                new ProcessStartInfo(agent)
                {
                    RedirectStandardInput = true,
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            await process.StandardInput.WriteAsync(
                $"action=off\nnodename=N3\nverbose=1\nmax_age=600\ntopology={tls.In("n1/topology.json")}\n"
            );
            process.StandardInput.Close();
            var seen = "";
            while (!seen.Contains(text, StringComparison.Ordinal))
            {
                seen += (
                    await (exitCode == 0 ? process.StandardOutput : process.StandardError).ReadLineAsync()
                ).ShouldNotBeNull(seen);
            }

            if (exitCode != 0)
            {
                Posix.Signal(process.Id, Posix.Terminate);
            }

            await process.WaitForExitAsync();
            process.ExitCode.ShouldBe(exitCode, seen);
        }
    }

    public void Dispose() => cluster.Dispose();

    private static IPEndPoint On(RealNode node) => new(IPAddress.Parse(node.Node.Dies[0].Grpc.Host), 0);

    /// <summary>A link that opens after the victim's last heartbeat is a sign of life, and withdraws a proof of death.</summary>
    private async Task HeardOnOpenLinksAsync()
    {
        foreach (var peer in cluster.Nodes.Where(node => node != Victim))
        {
            var first = await cluster.UntilAsync($"{peer.Name}'s link to the victim is up", LinkAsync);
            await cluster.UntilAsync("a later heartbeat is timed on it", async () =>
                await LinkAsync() is { } link && !link.Equals(first)
            );

            async Task<LinkView?> LinkAsync() =>
                (await peer.StatusAsync())?.Links.FirstOrDefault(link =>
                    link.Peer == Victim.Node.Id.Value && link is { Condition: LinkCondition.Up, HasRttUs: true }
                );
        }
    }

    private Task<RealNode> RebootAsync()
    {
        Victim.Kill();
        Victim.NewBoot();
        return cluster.StartAsync(Victim);
    }

    private Task<Incident> IncidentAsync(Func<Incident, bool> matches) =>
        cluster.UntilAsync("the victim's incident", async () =>
            (
                await Collector.Operator.ListIncidentsAsync(new(), deadline: DateTime.UtcNow + RealCluster.Patience)
            ).Incidents.FirstOrDefault(one => one.VictimNodeName == Victim.Name && matches(one))
        );

    private async Task CountedAsync(string what)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await cluster.UntilAsync($"one {what}", async () =>
            (await http.GetStringAsync(new Uri($"http://{Collector.Node.Dies[0].Grpc}/metrics"))).Contains(
                $"what=\"{what}\"}} 1\n",
                StringComparison.Ordinal
            )
        );
    }
}
