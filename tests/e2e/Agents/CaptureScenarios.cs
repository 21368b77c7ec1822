using System.Text.Json.Nodes;
using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Kdump;
using ClusterRas.E2e.Panic;
using ClusterRas.Harness.Agents;
using static ClusterRas.E2e.Agents.EvidenceScenario;

namespace ClusterRas.E2e.Agents;

/// <summary>A real agent without the module panics. <see cref="DisklessScenario"/> does the same with it.</summary>
internal static class CaptureScenarios
{
    private const string SavedConfig = "/var/lib/clusterras/kdump-tools";

    public static readonly GuestSpec Sending = new()
    {
        Diskless = true,
        CrashMemory = null,
        Sources = "module,kdump",
        RasdOptions = "--netconsole-send",
        Drivers = ["configfs", "netconsole"],
    };

    public static readonly GuestSpec Dumping = DumpScenarios.Debian with
    {
        Agent = true,
        Sources = "module,kdump",
        Drivers = [],
        HostPackages = [],
    };

    public static async Task<string> NetconsoleAsync(Site site)
    {
        await site.StartAsync(forGuest: true);
        var guest = await site.BootAsync(Sending);
        await guest.RunAsync("modprobe configfs; mount -t configfs configfs /sys/kernel/config");
        await DisklessScenario.JoinAsync(site, guest);
        await ExpectMethodAsync(site, "netconsole");
        await ShowsAsync(site, "covered: netconsole", "--json", "doctor", "--node", Guest.Name);

        await guest.SendAsync(Trigger.Sysrq.Command);
        await guest.WaitStoppedAsync();
        var incident = await ExpectExplainedAsync(site, guest, "Silent", null);
        await ShowsAsync(site, "n3 panicked (unauthenticated)", "events", "show", $"{incident.Id}");
        await ShowsAsync(site, "panicked (unauthenticated)", "nodes", Guest.Name);
        await FenceAsync(site, 1, "no signed panic", $"--plug={Guest.Name}");
        return $"an unauthenticated panic with the signature {incident.Signature}, and not fenced";
    }

    public static async Task<string> NotifierAsync(Site site)
    {
        var guest = await CrashIntoKdumpAsync(site, "", "notifier");
        await guest.WaitAsync(guest.Console, "crash-notify: panic acked by");
        await site.ExpectAsync([Guest.Name], "Panic", check: incident =>
            Check.Contains(Trigger.Sysrq.Message, incident.Cause, "cause")
        );
        return $"acked from the crash kernel; {await ExpectLocalDumpAsync(site, guest, "Panic")}";
    }

    public static async Task<string> LocalDumpAsync(Site site) =>
        await ExpectLocalDumpAsync(site, await CrashIntoKdumpAsync(site, "--no-notifier", "none"), "Silent");

    /// <summary>Waits until the node list and the coverage line show this method for the guest.</summary>
    public static Task ExpectMethodAsync(Site site, string method) =>
        Check.EventuallyAsync(async () =>
        {
            var nodes = JsonNode.Parse(await site.Rasctl.RunAsync("--json", "nodes", Guest.Name))!["nodes"]!;
            Check.Equal(method, (string?)nodes[0]!["capture"], "capture method");
            Check.Contains(
                method == "none" ? "0 covered," : $"1 covered (1 {method})",
                await site.Rasctl.RunAsync("status"),
                "rasctl status"
            );
        });

    private static async Task<Guest> CrashIntoKdumpAsync(Site site, string options, string method)
    {
        await site.StartAsync(forGuest: true);
        await Child.RunAsync("mke2fs", "-q", "-t", "ext4", Path.Combine(site.Cluster.Home, "data.img"), "512M");
        var guest = await site.BootAsync(Dumping);
        await DumpScenarios.PrepareCrashKernelAsync(guest);
        await DisklessScenario.JoinAsync(site, guest);
        await guest.WaitAsync(guest.Log, @"kdump\.armed");
        await guest.RunAsync(
            $"""
            SYSTEMCTL_SKIP_SYSV=1 rasctl kdump setup --local {DumpScenarios.LocalDumps} {options} --apply
            cp /etc/default/kdump-tools {SavedConfig}
            sync
            """
        );
        await ExpectMethodAsync(site, method);
        await guest.SendAsync(Trigger.Sysrq.Command);
        return guest;
    }

    private static async Task<string> ExpectLocalDumpAsync(Site site, Guest crashed, string kind)
    {
        await crashed.WaitStoppedAsync();
        await crashed.DisposeAsync();

        // Only the data disk survives a reboot, so the next boot gets kdump's configuration from there.
        var guest = await site.BootAsync(new() { Sources = "kdump" });
        await guest.RunAsync($"mkdir -p /etc/default; cp {SavedConfig} /etc/default/");
        await DisklessScenario.JoinAsync(site, guest);
        var incident = await ExpectExplainedAsync(site, crashed, kind, "Rebooted");
        var path = await guest.RunAsync($"ls {DumpScenarios.LocalDumps}/*/dump.*");
        await ShowsAsync(site, $"complete: {Guest.Name}:{path}", "events", "show", $"{incident.Id}");
        await ShowsAsync(site, "Linux version", "events", "cat", $"{incident.Id}", "kernel-log");
        return $"the signature {incident.Signature} from {path}";
    }

    /// <summary>The cause and signature must be those on the guest's serial console.</summary>
    private static async Task<SiteIncident> ExpectExplainedAsync(Site site, Guest guest, string kind, string? closed)
    {
        var serial = Path.Combine(site.Cluster.Home, "serial");
        await File.WriteAllLinesAsync(serial, guest.Console.Lines);
        var crashes = await Child.RunAsync(Programs.Rasctl, "classify", "--json", "--crashes", serial);
        var signature = (string?)JsonNode.Parse(crashes.Split('\n')[0])!["signature"];
        var incidents = await site.ExpectAsync([Guest.Name], kind, closed, incident =>
        {
            Check.Contains(Trigger.Sysrq.Message, incident.Cause, "cause");
            Check.Equal(signature, incident.Signature, "signature");
        });
        return incidents[Guest.Name];
    }
}
