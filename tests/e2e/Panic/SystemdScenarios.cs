using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>Events from logind and the kernel log, in a Debian guest.</summary>
internal static class SystemdScenarios
{
    public static async Task<Outcome> RebootAsync(Cluster cluster)
    {
        await cluster.MakeMasterAsync("n1");
        await OomKillAsync(cluster, "first-hog");
        await cluster.Guest.RunAsync("systemctl restart rasd");
        await WaitInhibitorAsync(cluster);
        await cluster.WaitHealthyAsync();

        // The kernel log is read in order, so a repeat of the first kill would show before this one.
        await OomKillAsync(cluster, "second-hog");
        return await ShutdownAsync(cluster, "reboot");
    }

    public static async Task<Outcome> ShutdownAsync(Cluster cluster, string verb)
    {
        var guest = cluster.Guest;
        await cluster.MakeMasterAsync("n1");
        await WaitInhibitorAsync(cluster);
        await guest.RunAsync("test ! -e /dev/clusterras");
        await guest.SendAsync($"systemctl {verb}");
        await guest.WaitAsync(guest.Console, verb == "reboot" ? "reboot: Restarting system" : "reboot: Power down");
        var incident = await cluster.ExpectIncidentAsync("reboot", $"systemd: {verb}", "logind");
        Check.Equal(1, incident.AckedCount, "recorded acks");
        return new(incident);
    }

    public static async Task<Outcome> BothSourcesAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await WaitInhibitorAsync(cluster);
        await cluster.Guest.SendAsync($"{Trigger.ShowNotifications}; systemctl reboot");
        var result = await cluster.Guest.WaitAsync(cluster.Guest.Console, Trigger.Reboot.ResultPattern);
        Check.Contains("logind has already waited", result.Value, "guest console");
        var incident = await cluster.ExpectIncidentAsync("reboot", "systemd: reboot", "logind", "kernel_module");
        Check.Equal(1, incident.AckedCount, "recorded acks");
        return new(incident);
    }

    private static Task WaitInhibitorAsync(Cluster cluster) =>
        Check.EventuallyAsync(() => cluster.Guest.RunAsync("systemd-inhibit --list | grep 'rasd.*delay'"));

    private static async Task OomKillAsync(Cluster cluster, string process)
    {
        await cluster.Guest.RunAsync(
            $"cp /usr/bin/tail /usr/bin/{process}; systemd-run -q -p MemoryMax=16M {process} /dev/zero"
        );
        await cluster.Guest.WaitAsync(cluster.Guest.Console, $@"Killed process \d+ \({process}\)");
        var incident = await cluster.ExpectIncidentAsync("oom", process, "kernel_log");
        Check.Equal(1, incident.Reports.Length, $"reports of {incident}");
    }
}
