using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Kdump;

namespace ClusterRas.E2e.Panic;

/// <summary>What makes the kernel wait or continue, and what must happen before it waits.</summary>
internal static class WaitScenarios
{
    public static GuestSpec WithRamoops { get; } =
        KernelLogScenarios.Logging with
        {
            Module = true,
            Sources = "module,pstore",
            RasdOptions = "",
        };

    public static GuestSpec WithWatchdog { get; } =
        new()
        {
            Drivers = ["i6300esb"],
            QemuOptions = "-device i6300esb",
            SetupAsync = cluster => cluster.Guest.RunAsync("modprobe i6300esb; watchdog -T 20 -t 1 /dev/watchdog"),
        };

    public static async Task<Outcome> NeverAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.SendAsync(Trigger.Sysrq.Command);
        var outcome = await (Trigger.Sysrq with { Cause = null }).ExpectNoWaitAsync(cluster, "panic_wait is never");
        Check.Equal(null, (await cluster.Rasctl.ShowAsync(outcome.Incident)).Find("kernel-log"), "the log");
        return outcome;
    }

    public static async Task<Outcome> AlwaysAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await NicScenarios.InjectNmiAsync(cluster.Guest);
        return await NicScenarios.Nmi.ExpectAckAsync(cluster);
    }

    public static async Task<Outcome> PstoreAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        await guest.SendAsync(Trigger.Sysrq.Command);
        var incident = await cluster.ExpectIncidentAsync("panic", Trigger.Sysrq.Message, "kernel_module");

        // In this context the log leaves only once the kernel waits.
        await cluster.ExpectAttachmentAsync(incident, "stack-trace");
        Check.That(guest.Console.Find(Trigger.Sysrq.ResultPattern) is null, "the kernel has stopped waiting");
        await guest.QmpAsync("system_reset");
        await cluster.RejoinAsync(WithRamoops, incident);
        await cluster.ExpectAttachmentAsync(incident, "stack-trace", "pstore");
        return new(incident);
    }

    public static async Task<Outcome> WatchdogAsync(Cluster cluster)
    {
        var (guest, trigger) = (cluster.Guest, NicScenarios.TimerLock);
        await PanicSuite.ReadyAsync(cluster);
        await guest.WaitAsync(guest.Log, @"module\.state.*the watchdog shortens the panic window to 8000 ms");
        await cluster.KillPeerAsync(2);
        await guest.SendAsync(trigger.Command);
        var result = await guest.WaitAsync(guest.Console, trigger.ResultPattern);
        Check.Equal("clusterras: panic not acked within 8000 ms; continuing", result.Value, "guest console");
        await guest.WaitStoppedAsync();
        cluster.StartPeer(2);
        return new(await cluster.ExpectIncidentAsync(trigger.Kind, trigger.Message, trigger.Origins));
    }

    public static async Task<Outcome> PowerOffAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        await cluster.KillPeerAsync(2);
        await guest.WaitAsync(guest.Log, "(?i)n2 looks agent.?down");
        await guest.RunAsync("kill $(cat /run/rasd.pid)");
        await Check.EventuallyAsync(() =>
            guest.RunAsync("! grep -s '^State:.[^Z]' /proc/$(cat /run/rasd.pid)/task/*/status")
        );
        await guest.SendAsync($"{Trigger.ShowNotifications}; poweroff -f");
        await guest.WaitAsync(guest.Console, Trigger.Reboot.ResultPattern);

        // n1 is the witness, and keeps the report until there is a quorum again.
        cluster.StartPeer(2);
        return await new Trigger("", "reboot", "kernel: poweroff").ExpectNoWaitAsync(cluster, "peers had shut down");
    }
}
