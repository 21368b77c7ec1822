using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>What arrived of one panic, and the module's last console line.</summary>
internal sealed record Delivery(string[] Groups, bool Reported, bool Acked, bool Traced, string Said)
{
    public override string ToString() => $"; {string.Join(", ", Groups)}; {(Traced ? "trace" : "no trace")}; {Said}";
}

/// <summary><c>--contexts N</c>: panics in hostile places. Any may be lost, but each guest must reboot or reach its dump.</summary>
internal static class ContextCampaign
{
    private const string LoadCrashKernel = """
        mkdir -p /tmp/crash/proc; cd /tmp/crash; cp /e2e/busybox .
        cat >init <<'END'
        #!/busybox sh
        /busybox mount -t proc proc /proc
        dd if=/proc/vmcore of=/vmcore bs=1M count=8 && echo "e2e: read the $(head -c 4 /vmcore | tail -c 3) vmcore"
        reboot -f
        END
        chmod +x init; find . | cpio -o -H newc >../crash.cpio
        load-crash-kernel /tmp/crash.cpio </e2e/vmlinuz
        """;

    private static readonly string[] Nics = ["virtio-net", "e1000", "e1000e", "vmxnet3"];

    private static readonly (string Name, Func<Guest, Task> CrashAsync)[] Contexts =
    [
        ("process", guest => guest.SendAsync(Trigger.Null.Command)),
        ("interrupt", guest => guest.SendAsync(Trigger.Oops.Command)),
        ("timer lock", guest => guest.SendAsync(NicScenarios.TimerLock.Command)),
        ("scheduler lock", guest => guest.SendAsync("modprobe e2e_fault at=sched_switch")),
        ("allocator", guest => guest.SendAsync(NicScenarios.ZoneLock.Command)),
        ("NMI", NicScenarios.InjectNmiAsync),
        ("machine check", guest =>
            guest.QmpAsync(
                "human-monitor-command",
                new Dictionary<string, string> { ["command-line"] = "mce 0 1 0xb200000000000000 0x5 0 0" }
            )
        ),
    ];

    /// <summary>The cycles have different lengths, so 28 panics cover each context on each NIC. Every other 28 have iommu=pt.</summary>
    public static IReadOnlyList<Scenario> Scenarios(int count) => [.. Enumerable.Range(0, count).Select(Scenario)];

    public static IEnumerable<string> Summarize(IReadOnlyList<Delivery> all) =>
        from index in Enumerable.Range(0, all.Count > 0 ? all[0].Groups.Length + 1 : 0)
        from same in all.GroupBy(one => one.Groups.ElementAtOrDefault(index) ?? "all")
        select $"{same.Key, -16}{same.Count(), 3} panics, {same.Count(one => one.Reported)} reported, "
            + $"{same.Count(one => one.Acked)} acked, {same.Count(one => one.Traced)} with a stack trace";

    private static Scenario Scenario(int number)
    {
        var (name, crashAsync) = Contexts[number % Contexts.Length];
        var (isLoaded, dumps) = (number / 4 % 2 == 1, number / 8 % 3 == 1);
        var passesThrough = number / (Contexts.Length * Nics.Length) % 2 == 1;
        var guest = new GuestSpec(number / 5 % 2 == 0 ? "6.1" : "6.12", Nics[number % Nics.Length], Cpus: 2)
        {
            CrashMemory = dumps ? "192M" : null,
            KernelOptions = (dumps ? "crash_kexec_post_notifiers" : "") + (passesThrough ? " iommu=pt" : ""),
            SetupAsync = dumps ? cluster => cluster.Guest.RunAsync(LoadCrashKernel) : null,
        };
        string[] groups = [name, guest.Nic, isLoaded ? "TCP load" : "idle", dumps ? "kdump" : "no kdump"];
        return new($"context-{number + 1}", string.Join(", ", groups), RunAsync)
        {
            Guest = name is "timer lock" or "allocator" ? NicScenarios.WithIommu(guest) : guest,
        };

        async Task<Outcome> RunAsync(Cluster cluster)
        {
            await PanicSuite.ReadyAsync(cluster);
            using var load = new TcpLoad();
            await (isLoaded ? load.StartAsync(cluster.Guest) : Task.CompletedTask);
            await crashAsync(cluster.Guest);
            return await ObserveAsync(cluster, groups, dumps);
        }
    }

    private static async Task<Outcome> ObserveAsync(Cluster cluster, string[] groups, bool dumps)
    {
        var guest = cluster.Guest;
        await guest.WaitStoppedAsync();

        // After an NMI, the crash kernel starts before the console is flushed.
        await guest.WaitAsync(guest.Console, dumps ? "e2e: read the ELF vmcore" : "Kernel panic");

        Incident? open = null;
        await Check.EventuallyAsync(async () =>
        {
            open = (await cluster.Rasctl.IncidentsAsync()).SingleOrDefault(incident => incident.CloseReason is null);
            Check.That(open is not null, "the guest has no open incident");
        });
        var isReported = open!.Kind == "panic";
        var incident = await cluster.ExpectIncidentAsync(open.Kind, "", isReported ? ["kernel_module"] : []);
        var text = guest.Console.Find(Trigger.Sysrq.ResultPattern)?.Value ?? "";
        var isTraced = !text.Contains("not sent", StringComparison.Ordinal);
        try
        {
            await (isTraced ? cluster.ExpectAttachmentAsync(incident, "stack-trace") : Task.CompletedTask);
        }
        catch (CheckFailedException)
        {
            isTraced = false;
        }

        var details = await cluster.Rasctl.ShowAsync(incident);
        if (isTraced && groups[0] is "process" or "interrupt" or "NMI" or "machine check")
        {
            Check.Equal(groups[0] == "process" ? "modprobe" : null, details.Running?.Command, "the running task");
        }

        return new(incident) { Delivery = new(groups, isReported, details.AckedCount > 0, isTraced, text) };
    }
}
