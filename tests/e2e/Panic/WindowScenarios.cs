using System.Diagnostics;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>Panics whose ack comes late or never.</summary>
internal static class WindowScenarios
{
    public static async Task<Outcome> HandlerAsync(Cluster cluster, int rail)
    {
        const string datagrams = "clusterras_kernel_datagrams_total";
        var (guest, trigger) = (cluster.Guest, Trigger.Sysrq);
        await PanicSuite.ReadyAsync(cluster);
        await Network.CutAsync(1 - rail);
        await guest.SendAsync(trigger.Command);
        var environment = await cluster.Handler.WaitStartedAsync();
        Check.That(
            environment.Contains(trigger.Message, StringComparison.Ordinal),
            $"the handler got no panic message: {environment}"
        );

        var before = await Cluster.MetricAsync(1, datagrams);
        await Check.EventuallyAsync(async () =>
            Check.That(await Cluster.MetricAsync(1, datagrams) >= before + 5, "the kernel does not resend")
        );

        // From here on, only the panicked kernel can tell the peers its MAC address.
        foreach (var peer in cluster.Peers)
        {
            await cluster.Network.OnPeerAsync(peer, $"ip neigh flush to {Network.Address(Guest.Node, rail)}");
        }

        Check.That(guest.Console.Find(trigger.ResultPattern) is null, "the kernel continued before the handler ended");
        cluster.Handler.Release();
        var outcome = await trigger.ExpectAckAsync(cluster);
        Check.Equal("handled", outcome.Incident.Verdict, "verdict");
        return outcome;
    }

    public static async Task<Outcome> LatePeersAsync(Cluster cluster)
    {
        var (guest, trigger, peers) = (cluster.Guest, Trigger.Sysrq, cluster.Peers.ToArray());
        await PanicSuite.ReadyAsync(cluster);

        // With one rail, the early copies of the log go to every target from which an ack can come.
        await guest.QmpAsync("set_link", new { name = "nic1", up = false });
        await Check.EventuallyAsync(() => guest.RunAsync("grep 0 /sys/class/net/eth1/carrier"));
        await Network.CountLogEndsAsync();

        // Otherwise the daemon would change the module's targets when its peers go.
        await guest.RunAsync("kill -KILL $(cat /run/rasd.pid)");
        foreach (var peer in peers)
        {
            await cluster.KillPeerAsync(peer);
        }

        await guest.SendAsync(trigger.Command);
        await Check.EventuallyAsync(async () =>
            Check.That(await Network.LogEndsAsync() >= peers.Length, "the kernel has not sent its log to each peer")
        );
        foreach (var peer in peers)
        {
            cluster.StartPeer(peer);
        }

        return await trigger.ExpectAckAsync(cluster);
    }

    public static async Task<Outcome> NoQuorumAsync(Cluster cluster)
    {
        var (guest, trigger, windowMs) = (cluster.Guest, Trigger.Sysrq, cluster.Spec.WindowMs);
        await PanicSuite.ReadyAsync(cluster);
        await cluster.KillPeerAsync(2);
        var clock = Stopwatch.StartNew();
        await guest.SendAsync(trigger.Command);
        var result = await guest.WaitAsync(guest.Console, trigger.ResultPattern);
        Check.Equal($"clusterras: panic not acked within {windowMs} ms; continuing", result.Value, "guest console");

        // The margin is for the guest's clock calibration.
        Check.That(
            clock.ElapsedMilliseconds >= windowMs * 0.9,
            $"the kernel gave up after only {clock.ElapsedMilliseconds} ms"
        );
        await guest.WaitStoppedAsync();

        // The witness keeps the report until there is a quorum again.
        cluster.StartPeer(2);
        var incident = await cluster.ExpectIncidentAsync(trigger.Kind, trigger.Message, trigger.Origins);
        Check.Equal(0, incident.AckedCount, "recorded acks");
        await cluster.ExpectAttachmentAsync(incident, "stack-trace");
        return new(incident);
    }
}
