using System.Globalization;
using System.Text.Json.Nodes;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Sentry;

/// <summary>The steps of <see cref="SentrySuite" />. The guest's side is in guest/sentry and guest/sentry-tools.</summary>
internal sealed class SentrySteps(Cluster cluster)
{
    private const string Local = "/proc/sentry_reporter";
    private const string Remote = "/proc/sentry_remote_reporter";
    private const string Device = "/sys/module/sentry_msg_helper/parameters";
    private const string Links = "/sys/module/sentry_remote_reporter/parameters";
    private const string Notifiers = "/sys/module/kernel/parameters/crash_kexec_post_notifiers";
    private const string AllSettings = "grep '' /proc/sentry_*/*";

    private Guest Guest => cluster.Guest;

    public async Task ArmAsync()
    {
        await Guest.WaitAsync(Guest.Log, @"source\.opened");
        await Guest.RunAsync($"echo N >{Notifiers}; echo 1 >/proc/sys/kernel/panic_on_warn");
        Contains(await RasctlAsync("get"), "degraded", "crash_kexec_post_notifiers", "numa_remote", "without a CNA");
        await HasLineAsync($"{Remote}/eid", $"{Eid(3, 0)};{Eid(3, 1)}");
        await cluster.WaitPanicReportingAsync("failed");
        await Guest.RunAsync(
            $"echo Y >{Notifiers}; echo numa_remote >/tmp/cmdline; mount --bind /tmp/cmdline /proc/cmdline"
        );
        await HasLineAsync($"{Remote}/panic", "on");
        await HasLineAsync($"{Remote}/kernel_reboot", "on");
    }

    public async Task TopologyAsync()
    {
        var topology = JsonNode.Parse(await File.ReadAllTextAsync(cluster.TopologyPath))!;
        topology["jetty"] = 20;
        topology["timeouts"]!["panic_ms"] = 40_000;
        foreach (var (index, node) in topology["nodes"]!.AsArray().Index())
        {
            node!["cna"] = 101 + index;
        }

        await Guest.RunAsync($"echo {Eid(1, 1)} {Eid(2, 1)} >{Links}/unreachable");
        await File.WriteAllTextAsync(cluster.TopologyPath, topology.ToJsonString());
        await cluster.Rasctl.RunAsync("topology", "apply", cluster.TopologyPath);
        var lists = string.Join(';', Network.Rails.Select(rail => $"{Eid(3, rail)},{Eid(1, rail)},{Eid(2, rail)}"));
        await HasLineAsync("/proc/sentry_urma_comm/client_info", $"server_eid:{lists}, client_jetty_id:20");
        await HasLineAsync("/proc/sentry_uvb_comm/server_cna", "101;102");
        await HasLineAsync($"{Remote}/cna", "103");
        await HasLineAsync(
            $"{Remote}/panic_timeout",
            $"{40_000 + await NumberAsync("cut -d' ' -f2 /run/clusterras/*.tag")}"
        );
        await StateAsync("degraded", "no link on DIE 1 to n1, n2");
        await cluster.WaitPanicReportingAsync("degraded");

        await Guest.RunAsync($"echo >{Links}/unreachable");
        await HasLineAsync($"{Links}/links", "4");
        await StateAsync("armed");
        await cluster.WaitPanicReportingAsync("armed");
        await HasLineAsync($"{Links}/interruptions", "0");
    }

    public async Task SetAsync()
    {
        var before = await Guest.RunAsync(AllSettings);
        string output;
        try
        {
            output = await RasctlAsync(
                "set",
                "sentry_remote_reporter",
                "--cna=7",
                "--panic=off",
                $"--eid=beef{Eid(3, 0)[4..]}"
            );
        }
        catch (CheckFailedException refusal)
        {
            output = refusal.Message;
        }

        Contains(output, $"cannot write {Remote}/eid");
        Check.Equal(before, await Guest.RunAsync(AllSettings), "settings after a refused change");
        Check.Equal(4, await NumberAsync($"cat {Links}/links"), "links after the refused eid tore them down");
    }

    public async Task DieAsync()
    {
        var before = await Guest.RunAsync($"cat {Links}/interruptions; echo 1 0 >{Remote}/adapter");
        await StateAsync("degraded", "cannot use DIE 1");
        await RasctlAsync("set", "--reload");
        Check.Equal(
            $"2\n{before}",
            await Guest.RunAsync($"cat {Links}/links {Links}/interruptions"),
            "links and interruptions"
        );

        // With no link left to protect, an adapter that returns is taken at once.
        await Guest.RunAsync($"echo 0 0 >{Remote}/adapter; echo 1 1 >{Remote}/adapter");
        await HasLineAsync($"{Remote}/eid", Eid(3, 1));
        await HasLineAsync($"{Links}/links", "2");
        await Guest.RunAsync($"echo 0 1 >{Remote}/adapter");
        await RasctlAsync("set", "--reload");
        await HasLineAsync($"{Links}/links", "4");
    }

    // The stand-in warns if this list is read, and the guest panics on a warning.
    public async Task LongListAsync()
    {
        var lists = Network.Rails.Select(rail => string.Join(',', Enumerable.Range(3, 18).Select(n => Eid(n, rail))));
        await Guest.RunAsync(
            $"echo '{string.Join(';', lists)} 20' | dd bs=4096 iflag=fullblock of=/proc/sentry_urma_comm/client_info"
        );
        await StateAsync("armed");
        await HasLineAsync($"{Links}/links", "4");
    }

    public async Task ReloadAsync()
    {
        var before = await Guest.RunAsync(AllSettings);
        await Guest.RunAsync("rmmod sentry_remote_reporter sentry_reporter");
        await Guest.WaitAsync(Guest.Log, @"sentry\.unloaded");
        await Check.EventuallyAsync(async () => Check.Equal(before, await Guest.RunAsync(AllSettings), "settings"));
    }

    // The device has been open and idle through the steps above, which take several seconds.
    public async Task IdleAsync() => Check.Equal(1, await NumberAsync($"cat {Device}/signals"), "interrupted reads");

    public async Task LocalAsync()
    {
        await Guest.RunAsync(
            """
            mkdir -p /usr/bin; printf '#!/bin/sh\necho "$@" >>/tmp/bmc\n' >/usr/bin/ipmitool; chmod +x /usr/bin/ipmitool
            xalarm-client ack >/tmp/alarms 2>&1 &
            """
        );
        foreach (var handler in new[] { "on-n3", "panic", "reboot" })
        {
            await Guest.WaitAsync(Guest.Log, $@"xalarm\.handler.*xalarm-{handler}");
        }

        await OomAsync(4096);
        await AlarmAsync($"1003 {await AckedAsync($"echo power_off >{Local}/simulate", 2)}");
        var text = string.Join(' ', "power_off,Memory migration failed,2".Select(c => $"0x{(int)c:x2}"));
        await HasLineAsync("/tmp/bmc", $"raw 0x30 0x92 0xdb 0x07 0x00 0x0f 0x01 {text}");
        await AlarmAsync(
            $"1016 {await RaiseAsync($"echo link_event >{Local}/simulate")}_{{port_id:3,scna:7,event:down}}"
        );
        await RaiseAsync($"echo local_ras >{Local}/simulate");
        await Check.EventuallyAsync(async () => Contains(await RasctlAsync("nodes", "conditions"), "NL PORT"));
    }

    public async Task MemoryAsync()
    {
        // The fault is at offset 4104 of memid 5.
        foreach (var (name, mapping) in new[] { ("user", "5 4096"), ("other-page", "5 0"), ("other-memid", "55 4096") })
        {
            await Guest.RunAsync($"memory-user /dev/obmm_shmdev{mapping} >/tmp/{name} 2>&1 &");
            await HasLineAsync($"/tmp/{name}", "mapped");
        }

        foreach (var (kill, signalled) in new[] { ("off", ""), ("on", "/tmp/user:SIGBUS at 4104") })
        {
            await RasctlAsync("set", "sentry_reporter", $"--ub_mem_fault_with_kill={kill}");
            var msgid = await RaiseAsync($"echo ub_mem_fault >{Local}/simulate");
            await AlarmAsync(
                $$"""1013 { "msgid": {{msgid}}, "sentry_ubus_mem_err_type": 6, "raw_ubus_mem_err_type": 1, "pa": "0x501008", "memid": 5 }"""
            );
            await Check.EventuallyAsync(async () =>
                Check.Equal(signalled, await Guest.RunAsync("grep SIGBUS /tmp/user /tmp/other-* || true"), "signalled")
            );
        }
    }

    public async Task LatencyAsync()
    {
        foreach (var kind in new[] { "oom", "power_off" })
        {
            // Paced, so that each sample starts with the previous one's log entries written.
            var output = await Guest.RunAsync(
                $"echo 77 >/tmp/result; for i in $(seq 20); do sleep 0.1; echo {kind} >{Local}/simulate; grep -qx 77 {Device}/result; cat {Device}/ack_us; done"
            );
            var times = output
                .Split('\n')
                .Select(us => TimeSpan.FromMicroseconds(long.Parse(us, CultureInfo.InvariantCulture)));
            Console.WriteLine($"     record to ack in the emulated guest, {kind}: {new Quantiles(times)}");
        }
    }

    public async Task CrowdAsync()
    {
        await Guest.RunAsync("xalarm-client crowd >/tmp/crowd 2>&1 &");
        await HasLineAsync("/tmp/crowd", "all received");
        await Guest.WaitAsync(Guest.Log, @"xalarm\.refused.*4108 bytes");
        await OomAsync(12);
    }

    public async Task RemoteAsync()
    {
        foreach (var (type, alarm, node) in new[] { (2, 1007, 2), (3, 1009, 1) })
        {
            await AckedAsync($"echo {type} {100 + node} {Eid(node, 0)} >{Remote}/simulate", alarm);
            await Guest.RunAsync($"grep -x '{alarm} [0-9]*_{{cna:{100 + node},eid:{Eid(node, 0)}}}' /tmp/alarms");
        }
    }

    public async Task KillAsync()
    {
        await Guest.RunAsync("kill -9 $(cat /run/rasd.pid)");
        await HasLineAsync($"{Local}/oom", "off");
        await HasLineAsync($"{Local}/power_off", "off");
        Check.Equal(
            "onon4",
            await Guest.RunAsync($"cat {Remote}/panic {Remote}/kernel_reboot {Links}/links"),
            "still armed"
        );
    }

    public async Task OldDriversAsync()
    {
        await Guest.RunAsync(
            $"rmmod sentry_remote_reporter sentry_reporter; echo 0 >{Device}/version; sh /etc/clusterras/start &"
        );
        await StateAsync("armed");
        await Guest.RunAsync($"test ! -e {Local}/link_event");
        await AckedAsync($"echo power_off >{Local}/simulate", 0);
    }

    private static string Eid(int node, int rail) => $"fd00:{rail:x4}:0000:0000:0000:0000:0000:{node:x4}";

    private static void Contains(string text, params string[] parts) =>
        Check.That(
            parts.All(part => text.Contains(part, StringComparison.Ordinal)),
            $"expected [{string.Join(", ", parts)}] in: {text}"
        );

    private async Task OomAsync(long pages) =>
        await AlarmAsync(
            $"1005 {await AckedAsync($"echo oom >{Local}/simulate", pages)}_{{nr_nid:2,nid:[0,1,-1,-1,-1,-1,-1,-1],sync:1,timeout:30000,reason:1}}"
        );

    /// <summary>Raises an event, checks that the subscriber's result reaches the ioctl, and returns the msgid.</summary>
    private async Task<long> AckedAsync(string raise, long result)
    {
        var msgid = await RaiseAsync($"echo {result} >/tmp/result; {raise}");
        Check.Equal(result, await NumberAsync($"cat {Device}/result"), "the result in the ioctl");
        return msgid;
    }

    private Task<long> RaiseAsync(string raise) => NumberAsync($"{raise}; cat {Device}/msgid");

    private async Task<long> NumberAsync(string script) =>
        long.Parse(await Guest.RunAsync(script), CultureInfo.InvariantCulture);

    // An emulated guest can stall for longer than rasctl's default timeout.
    private Task<string> RasctlAsync(params string[] args) =>
        cluster.Rasctl.RunAsync(["--node", Guest.Name, "--timeout", "120000", .. args]);

    private Task StateAsync(string state, string problem = "") =>
        Check.EventuallyAsync(async () => Contains(await RasctlAsync("get"), $"{Guest.Name}: {state}", problem));

    private Task AlarmAsync(string line) => HasLineAsync("/tmp/alarms", line);

    private Task HasLineAsync(string file, string line) =>
        Check.EventuallyAsync(() => Guest.RunAsync($"tail {file}; grep -qxF '{line}' {file}"));
}
