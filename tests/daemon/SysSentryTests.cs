using System.Diagnostics;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using ClusterRas.Sentry;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Daemon.Tests;

/// <summary>xalarm subscribers and sentryctl against real daemons. All sockets and driver files are in the test's directory.</summary>
public sealed class SysSentryTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    [Fact]
    public async Task Subscribers_HoldEveryWitness_AndDecideOnlyTheirOwnPowerOff()
    {
        foreach (var node in cluster.Nodes)
        {
            node.Options.AddRange(["--xalarm", SocketsOf(node)]);
        }

        var master = await cluster.StartAsync();
        var others = cluster.Nodes.Where(node => node != master).ToList();
        var (witness, victim) = (others[0], others[1]);
        using var atMaster = await SubscribeAsync(master);
        using var atWitness = await SubscribeAsync(witness);

        var powerOff = witness.Kernel.Tell((msgid, start) => new DeviceRecord.PowerOff(msgid, start, 35_000));
        Ack(witness, await NextAsync(atWitness, AlarmId.PowerOff), 3);
        await cluster.AckedAsync(powerOff);
        atMaster.Available.ShouldBe(0);
        var incident = (await cluster.SameOnAllAsync("the veto", list => list is [{ Result: 3, AckedCount: 1 }]))[0];
        incident.ToString().ShouldContain($"xalarm-on-{witness.Name}");
        incident.ToString().ShouldNotContain($"xalarm-on-{master.Name}");

        // The handler runs at the master, whose subscriber stays silent.
        Telling[] panic =
        [
            master.Kernel.Tell(RealCluster.Panic(victim.Number)),
            witness.Kernel.Tell(RealCluster.Panic(victim.Number)),
        ];
        (await NextAsync(atMaster, AlarmId.Panic)).Text.ShouldEndWith(
            $"eid:{ClusterTopology.EidOf(victim.Number, 0)}}}"
        );
        var alarm = await NextAsync(atWitness, AlarmId.Panic);
        (await NextAsync(atWitness, AlarmId.Panic)).ShouldBe(alarm);
        panic.ShouldAllBe(record => !record.IsAcked);
        Ack(witness, alarm, 0);
        await cluster.AckedAsync(panic);
        await cluster.SameOnAllAsync("both handled", list =>
            list is [{ Verdict: Verdict.Handled }, { Verdict: Verdict.Handled }]
        );
    }

    [Fact]
    public async Task Subscriber_GetsOneAlarmWithoutAQuorum_AndItsAckWaitsForTheCommit()
    {
        foreach (var node in cluster.Nodes)
        {
            node.Options.AddRange(["--xalarm", SocketsOf(node)]);
        }

        var master = await cluster.StartAsync();
        var others = cluster.Nodes.Where(node => node != master).ToList();
        var (witness, victim) = (others[0], others[1]);
        using var silent = await SubscribeAsync(master);
        using var subscriber = await SubscribeAsync(witness);
        master.Freeze();
        victim.Kill();

        // Over URMA and UVB, one panic has two msgids.
        var panic = RealCluster.Panic(victim.Number, 120_000);
        Telling[] rails = [witness.Kernel.Tell(panic), witness.Kernel.Tell(panic)];
        var alarm = await NextAsync(subscriber, AlarmId.Panic);
        alarm.Text.ShouldEndWith($"eid:{ClusterTopology.EidOf(victim.Number, 0)}}}");
        Ack(witness, alarm, 0);
        await RepeatedWithoutAnAckAsync(rails);

        master.Thaw();
        await cluster.AckedAsync(rails);
        await cluster.SameOnAllAsync("handled", list => list is [{ Verdict: Verdict.Handled }]);
        while (subscriber.Available > 0)
        {
            var next = await NextAsync(subscriber);
            (next.Id != AlarmId.Panic || next == alarm).ShouldBeTrue($"a second alarm: {next}");
        }
    }

    [Fact]
    public async Task Neighbour_IsAckedOnlyByASubscriber_WithOrWithoutAQuorum()
    {
        var (witness, plain) = (cluster[1], cluster[2]);
        witness.Options.AddRange(["--xalarm", SocketsOf(witness)]);
        await cluster.StartAsync();
        var panic = witness.Kernel.Tell(RealCluster.Panic(77, 120_000));
        await RepeatedWithoutAnAckAsync(panic, plain.Kernel.Tell(RealCluster.Reboot(77, 120_000)));

        using var subscriber = await SubscribeAsync(witness);
        var alarm = await NextAsync(subscriber, AlarmId.Panic);
        alarm.Text.ShouldBe(
            $"{panic.Record.Msgid}_{{cna:{ClusterTopology.CnaOf(77)},eid:{ClusterTopology.EidOf(77, 0)}}}"
        );
        plain.Kill();
        cluster[3].Kill();
        panic.IsAcked.ShouldBeFalse();
        Ack(witness, alarm, 0);
        await cluster.AckedAsync(panic);
        await cluster.SaidAsync(witness, "xalarm.relayed");
    }

    [Fact]
    public async Task UnregisteredClient_CanVetoLate_AndIsNotMissedOnceItHasLeft()
    {
        var node = cluster[1];
        node.Options.AddRange(["--xalarm", SocketsOf(node)]);
        await cluster.StartAsync();
        await cluster.SaidAsync(node, "xalarm.ready");
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await client.ConnectAsync(new UnixDomainSocketEndPoint($"{SocketsOf(node)}/alarm"));
        await cluster.SaidAsync(node, "count as handler xalarm-reboot");
        await cluster.SaidAsync(node, $"count as handler xalarm-on-{node.Name}");

        // The event repeats once a second.
        var powerOff = node.Kernel.Tell((msgid, start) => new DeviceRecord.PowerOff(msgid, start, 60_000));
        for (var repeat = 0; repeat < 4; repeat++)
        {
            await NextAsync(client, AlarmId.PowerOff);
        }

        Ack(node, await NextAsync(client, AlarmId.PowerOff), 7);
        await cluster.AckedAsync(powerOff);
        await cluster.SameOnAllAsync("the veto", list => list is [{ Result: 7, AckedCount: 1 }]);

        client.Close();
        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Reboot(3)));
        (
            await cluster.SameOnAllAsync("the reboot", list => list is [{ AckedCount: 1 }, { AckedCount: 1 }])
        ).ShouldAllBe(incident => incident.Verdict != Verdict.Failed);
    }

    [Fact]
    public async Task Sentryctl_SetsReloadsAndGivesTheStatus_WithItsOwnExitCodes()
    {
        var root = Path.Combine(cluster.Folder, "root");
        foreach (var file in DriverFile.All)
        {
            Directory.CreateDirectory($"{root}/proc/{file.Module}");
            File.WriteAllText($"{root}/proc/{file.Path}", file.Default);
        }

        cluster[1].Options.AddRange(["--sentry", "--sentry-root", root, "--xalarm", SocketsOf(cluster[1])]);
        cluster[1].Start();
        await cluster.SaidAsync(cluster[1], "sentry.state");
        await cluster.UntilAsync("n1 answers", cluster[1].StatusAsync);
        var sentryctl = File.CreateSymbolicLink($"{root}/sentryctl", Programs.Rasctl).FullName;

        (await RunAsync("set", "sentry_reporter", "--power", "off", "--oom_policy={\"RR_KSWAPD\": 5}")).ShouldBe(
            (0, "")
        );
        File.ReadAllText($"{root}/proc/sentry_reporter/oom_rate_limit").ShouldBe("RR_KSWAPD:5\n");
        (await RunAsync("reload", "sentry_msg_monitor")).ShouldBe((0, ""));
        (await RunAsync("get", "sentry_reporter")).Out.ShouldMatch("power_off +set +off");
        (await RunAsync("set", "sentry_reporter", "--oom=yes")).Status.ShouldBe(2);
        var refused = await RunAsync("set", "sentry_remote_reporter", "--cna=16777216");
        refused.Status.ShouldBe(255);
        refused.Out.ShouldMatch("^failed\n.*above 16777215");

        File.WriteAllText($"{root}/file", "");
        File.Move($"{root}/file", cluster[1].Kernel.Path, overwrite: true);
        await StatusIsAsync(255, "^status: FAILED\n.*cannot read .*nor a FIFO");
        File.Delete(cluster[1].Kernel.Path);
        await StatusIsAsync(0, "^status: RUNNING\n$");
        File.WriteAllText($"{root}/file", "");
        File.Move($"{root}/file", $"{SocketsOf(cluster[1])}/alarm", overwrite: true);
        await StatusIsAsync(255, "^status: FAILED\n.*xalarm sockets");
        (await cluster[1].StopAsync()).ShouldBe(0);
        await StatusIsAsync(255, "^failed\n.*no node answers");

        Task StatusIsAsync(int exitCode, string pattern) =>
            cluster.UntilAsync($"the status matches {pattern}", async () =>
            {
                var (status, output) = await RunAsync("status", "sentry_msg_monitor");
                return status == exitCode && Regex.IsMatch(output, pattern, RegexOptions.Singleline);
            });

        async Task<(int Status, string Out)> RunAsync(params string[] words)
        {
            using var process = Process.Start(
                new ProcessStartInfo(sentryctl, [.. words, "--topology", cluster.TopologyPath, "--node", "n1"])
                {
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            var output = await process.StandardOutput.ReadToEndAsync();
            await process.WaitForExitAsync();
            return (process.ExitCode, output);
        }
    }

    public void Dispose() => cluster.Dispose();

    private static async Task<AlarmText> NextAsync(Socket socket, AlarmId? id = null)
    {
        var frame = new byte[AlarmFrame.Length];
        (await socket.ReceiveAsync(frame).WaitAsync(RealCluster.Patience)).ShouldBe(frame.Length);
        return AlarmFrame.Read(frame) is { } alarm && alarm.Id == (id ?? alarm.Id)
            ? alarm
            : await NextAsync(socket, id);
    }

    private async Task RepeatedWithoutAnAckAsync(params Telling[] records)
    {
        var copies = records.Max(record => record.Copies) + 2;
        await cluster.UntilAsync("the kernel repeats its records", () =>
            Task.FromResult(records.All(record => record.IsAcked || record.Copies >= copies))
        );
        records.ShouldAllBe(record => !record.IsAcked);
    }

    private string SocketsOf(RealNode node) => Path.Combine(cluster.Folder, $"xalarm-{node.Name}");

    private async Task<Socket> SubscribeAsync(RealNode node)
    {
        await cluster.SaidAsync(node, "xalarm.ready");
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint($"{SocketsOf(node)}/alarm"));
        socket.Send("""{ "action": "register_events", "event_ids": [ 1003, 1007 ] }"""u8);
        await cluster.SaidAsync(node, "count as handler xalarm-panic");
        await cluster.SaidAsync(node, $"count as handler xalarm-on-{node.Name}");
        return socket;
    }

    private void Ack(RealNode node, AlarmText alarm, int result)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.SendTo(
            AlarmFrame.Write(new(alarm.Id + 1, $"{alarm.Text}_{result}"), DateTimeOffset.UtcNow),
            new UnixDomainSocketEndPoint($"{SocketsOf(node)}/report")
        );
    }
}
