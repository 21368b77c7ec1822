using System.Text.Json.Nodes;
using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e.Kdump;

/// <summary>The kernel's own netconsole and ramoops explain the crash of a guest that reports nothing itself.</summary>
internal static class KernelLogScenarios
{
    private const string Receivers = "--netconsole-receiver=n1 --netconsole-receiver=n2:6667";
    private const string OopsCause = "BUG: kernel NULL pointer dereference, address: 0000000000000000 in crash";
    private const string Note = "The test module crashes on purpose.";
    private const string LoadRamoops = """
        modprobe ramoops mem_address=0x10000000 mem_size=0x100000 record_size=0x20000 console_size=0x20000
        grep -q pstore /proc/mounts || mount -t pstore pstore /sys/fs/pstore
        """;

    private static readonly ClusterSpec Receiving = new()
    {
        SetupAsync = cluster =>
            File.WriteAllTextAsync(
                $"{cluster.Home}/rules.json",
                $$"""{"version": 1, "rules": [{"name": "fault", "pattern": "\\[e2e_fault\\]", "note": "{{Note}}"}]}"""
            ),
        PeerOptions = (cluster, _) => [.. Receivers.Split(' '), $"--kernel-log-rules={cluster.Home}/rules.json"],
    };

    // RAM in a file outlives QEMU, as real RAM outlives a warm reset.
    internal static readonly GuestSpec Logging = new()
    {
        Module = false,
        CrashMemory = null,
        Sources = "pstore",
        RasdOptions = $"{Receivers} --netconsole-send",
        Drivers = ["configfs", "netconsole", "ramoops", "deflate"],
        KernelOptions = "memmap=1M$0x10000000",
        QemuOptions = "-object memory-backend-file,id=ram,size=768M,mem-path=ram,share=on -machine memory-backend=ram",
        SetupAsync = cluster =>
            cluster.Guest.RunAsync(
                $"modprobe configfs; mount -t configfs configfs /sys/kernel/config; modprobe deflate || true\n{LoadRamoops}"
            ),
    };

    private static readonly GuestSpec Archiving = Logging with
    {
        Kernel = "6.12",
        Systemd = true,
        RasdOptions = "",
        SetupAsync = cluster =>
            cluster.Guest.RunAsync($"{LoadRamoops}\nsystemctl start systemd-journald; /lib/systemd/systemd-pstore"),
    };

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new(
            "kernel-logs",
            "an oops has one signature on netconsole, ramoops and the serial console",
            SameSignatureAsync
        )
        {
            Guest = Logging,
            Cluster = Receiving,
            EndsCluster = true,
        },
        new(
            "netconsole-ipv6",
            "a disabled target is restored, and a panic arrives over the second rail",
            SecondRailAsync
        )
        {
            Guest = Logging with { Kernel = "6.12" },
            Cluster = Receiving,
            EndsCluster = true,
        },
        new("netconsole-basic", "a target set up by module parameter, in the basic format", BasicAsync)
        {
            Guest = Logging with { RasdOptions = "" },
            Cluster = Receiving,
            EndsCluster = true,
        },
        new("pstore-archived", "systemd-pstore's archive explains one reboot, and not the next", ArchivedAsync)
        {
            Guest = Archiving,
            EndsCluster = true,
        },
    ];

    private static async Task<Outcome> SameSignatureAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await WaitKnownAsync(cluster);
        await WaitTargetsAsync(guest, 4);

        // The kernel escapes each of these bytes as four, so the message needs several fragments.
        var fragmented = new string('é', 400);
        await guest.RunAsync(
            $"echo '<0>{fragmented}' >/dev/kmsg; echo '<0>Kernel panic - not syncing: from user space' >/dev/kmsg"
        );
        await guest.WaitAsync(guest.Console, "from user space");

        // A serial console does not show who wrote a line.
        var serialFrom = guest.Console.Lines.Length;
        var incident = await CrashAsync(cluster, Trigger.Oops.Command);
        var live = await ExpectTraceAsync(cluster, incident, "netconsole", OopsCause);
        Check.Equal(Note, $"{live["note"]}", "the site rule's note");
        await WaitAttachmentAsync(cluster, incident, "kernel-log", "netconsole");
        var log = await cluster.Rasctl.RunAsync(
            "events",
            "cat",
            $"{incident.Id}",
            "kernel-log",
            "--source",
            "netconsole"
        );
        Check.Equal(1, log.Split(fragmented).Length - 1, "copies of the fragmented message");

        await cluster.RejoinAsync(Logging, incident);
        var stored = await ExpectTraceAsync(cluster, incident, "pstore", OopsCause);
        var boot = await WaitAttachmentAsync(cluster, incident, "boot", "host");
        Check.Equal(
            $"Booted Linux {await cluster.Guest.RunAsync("uname -r")}",
            $"{boot["summary"]}",
            "the boot attachment"
        );
        await File.WriteAllLinesAsync($"{cluster.Home}/serial", guest.Console.Lines[serialFrom..]);
        var serial = JsonNode.Parse(
            await cluster.Rasctl.RunAsync("classify", "--json", "--crashes", $"{cluster.Home}/serial")
        )!;
        Check.Equal(3, serial["frames"]!.AsArray().Count, "frames in the signature");
        Check.Equal($"{serial["signature"]}", $"{live["signature"]}", "signature from netconsole");
        Check.Equal($"{serial["signature"]}", $"{stored["signature"]}", "signature from pstore");
        return new(incident);
    }

    private static async Task<Outcome> SecondRailAsync(Cluster cluster)
    {
        await WaitKnownAsync(cluster);
        await WaitTargetsAsync(cluster.Guest, 4);
        await cluster.Guest.RunAsync("for f in /sys/kernel/config/netconsole/*-1/enabled; do echo 0 >$f; done");
        await WaitTargetsAsync(cluster.Guest, 6);
        await Network.CutAsync(rail: 0);
        var incident = await CrashAsync(cluster, Trigger.Sysrq.Command);
        await ExpectTraceAsync(cluster, incident, "netconsole", Trigger.Sysrq.Message);
        Check.Equal(6, TargetUpdates(cluster.Guest), "updates of netconsole targets");
        return new(incident);
    }

    private static async Task<Outcome> BasicAsync(Cluster cluster)
    {
        await WaitKnownAsync(cluster);
        await cluster.Guest.RunAsync($"modprobe netconsole netconsole=@/eth0,@{Network.Address(1, 0)}/");
        var incident = await CrashAsync(cluster, Trigger.Sysrq.Command);
        await ExpectTraceAsync(cluster, incident, "netconsole", Trigger.Sysrq.Message);
        return new(incident);
    }

    private static async Task<Outcome> ArchivedAsync(Cluster cluster)
    {
        var panic = await CrashAsync(cluster, Trigger.Sysrq.Command);
        await cluster.RejoinAsync(Archiving, panic);
        var trace = await ExpectTraceAsync(cluster, panic, "pstore", Trigger.Sysrq.Message);
        Check.Equal("/var/lib/systemd/pstore/dmesg-ramoops-0", $"{trace["location"]}", "location");

        // The root disk is not persistent, so the old record moves to the data disk. The oops must not be mistaken for it.
        await cluster.Guest.RunAsync("cp -a /var/lib/systemd/pstore /var/lib/clusterras/old; sync");
        var oops = await CrashAsync(cluster, Trigger.Oops.Command);
        await cluster.RejoinAsync(
            Archiving with
            {
                RasdOptions = "--pstore-dir /var/lib/clusterras/old --pstore-dir /var/lib/systemd/pstore",
            },
            oops
        );
        await ExpectTraceAsync(cluster, oops, "pstore", OopsCause);
        return new(oops);
    }

    private static int TargetUpdates(Guest guest) =>
        guest.Log.Lines.Count(line => line.Contains("netconsole.sending", StringComparison.Ordinal));

    /// <summary>A receiver begins a node's log anew when it learns of the node's boot.</summary>
    private static async Task WaitKnownAsync(Cluster cluster)
    {
        foreach (var peer in (int[])[1, 2])
        {
            await cluster.Guest.WaitAsync(cluster.PeerLog(peer), $@"node\.joined: {Guest.Name} joined");
        }
    }

    private static Task WaitTargetsAsync(Guest guest, int count) =>
        Check.UntilAsync(
            () => TargetUpdates(guest) >= count,
            $"{count} updates of netconsole targets",
            Check.Limit / 3
        );

    private static async Task<Incident> CrashAsync(Cluster cluster, string command)
    {
        await cluster.Guest.SendAsync(command);
        await cluster.Guest.WaitStoppedAsync();
        return await cluster.ExpectIncidentAsync("silent", "");
    }

    private static async Task<JsonNode> ExpectTraceAsync(
        Cluster cluster,
        Incident incident,
        string source,
        string cause
    )
    {
        var trace = await WaitAttachmentAsync(cluster, incident, "stack-trace", source);
        Check.Equal(cause, $"{trace["cause"]}", $"cause from {source}");
        return trace;
    }

    private static async Task<JsonNode> WaitAttachmentAsync(
        Cluster cluster,
        Incident incident,
        string type,
        string source
    )
    {
        JsonNode? found = null;
        await Check.EventuallyAsync(async () =>
        {
            var shown = JsonNode.Parse(
                await cluster.Rasctl.RunAsync("--node", "n1", "--json", "events", "show", $"{incident.Id}")
            )!;
            var all = shown["attachments"];
            found = all?.AsArray().FirstOrDefault(one => $"{one!["type"]}" == type && $"{one["source"]}" == source);
            Check.That(found is not null, $"{incident} has no {type} from {source}: {all}");
        });
        return found!;
    }
}
