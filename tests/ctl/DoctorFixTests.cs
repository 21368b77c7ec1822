using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using ClusterRas.Ctl.Doctor;
using ClusterRas.Ctl.Kdump;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Ctl.Tests;

[SupportedOSPlatform("linux")]
public sealed class DoctorFixTests : IDisposable
{
    private const string NodeFile = "/etc/clusterras/rasd.json";
    private const string Watchdog = "/sys/class/watchdog/watchdog0";
    private const string Entry = "/boot/loader/entries/a.conf";
    private readonly SystemImage image = new();

    public DoctorFixTests()
    {
        image.Write("/usr/libexec/clusterras/crash-notify", "");
        image.Write(NodeFile, "// {site}\r\n{ \"version\": 1, \"data\": \"/srv/ras\" }");
        image.Write("/proc/cmdline", "ro quiet");
        image.Write("/proc/meminfo", "MemTotal: 8000000 kB");
        image.Write("/sys/module/clusterras/initstate", "live");
        image.Write("/sys/kernel/kexec_crash_size", "0");
        image.Write("/sys/kernel/kexec_crash_loaded", "0");
        image.Write($"{Watchdog}/identity", "i6300ESB timer");
    }

    [Fact]
    public async Task Debian_NeedsOneRunAndOneReboot_AndUndoRestoresEverything()
    {
        Debian("crashkernel=384M-:128M");
        var before = image.Snapshot();
        string[] options = ["--local", "/big/crash", "--serial-console", "ttyS1,57600", "--watchdog"];
        var shown = await FixAsync(options);
        image.Snapshot().ShouldBe(before);

        var applied = await FixAsync([.. options, "--apply"]);
        $"{applied["diff"]}".ShouldBe($"{shown["diff"]}");
        Commands(applied).ShouldBe(["update-grub"]);
        ((bool)applied["reboot_required"]!).ShouldBeTrue();
        var line = GrubLine();
        line.ShouldBe(
            "quiet crashkernel=384M-:128M crashkernel=256M crash_kexec_post_notifiers=1 console=tty0 console=ttyS1,57600"
        );
        var kdump = KdumpToolsReader.Parse(image.Read(KdumpToolsReader.FilePath));
        (kdump["USE_KDUMP"], kdump["MAKEDUMP_ARGS"], kdump.Target.Path).ShouldBe(("1", "-c -d 31", "/big/crash"));
        Directory.Exists($"{image.Root}/big/crash").ShouldBeTrue();
        image.Read(CrashNotifierFiles.ToolsHook).ShouldContain("/srv/ras/crash-notify.conf");
        image.Read(SysctlProfile.InstalledPath).ShouldBe(SysctlProfile.Text("production"));
        image.Read("/etc/systemd/system.conf.d/zz-clusterras.conf").ShouldContain("RuntimeWatchdogSec=110");
        new KdumpMachine(image.Root).ReadNodeFile()!.Values["dump_dirs"].Single().Value.ShouldBe("/big/crash");
        (await FixAsync(options))["files"]!.AsArray().ShouldBeEmpty();

        image.Write("/proc/cmdline", line);
        foreach (var again in new[] { await FixAsync(options), await FixAsync() })
        {
            ($"{again["diff"]}", Commands(again).Length, (bool)again["reboot_required"]!).ShouldBe(("", 0, false));
        }

        image.Write("/proc/cmdline", "ro quiet");
        Commands(await FixAsync("--undo", "--apply")).ShouldBe(["update-grub"]);
        image.Snapshot().ShouldBe(before);
    }

    [Fact]
    public async Task NodeFixedBy030_GetsOnlyTheNetwork_AndUndoRestoresEverything()
    {
        const string dropIns = "/etc/systemd/system/kdump-tools-dump.service.d";
        Debian("");
        image.Write("/etc/systemd/network/eth0.network", "[Network]");
        image.Write("/etc/systemd/system/multi-user.target.wants/systemd-networkd.service", "");
        var before = image.Snapshot();

        // Without KD39, it writes what 0.3.0 wrote.
        await FixAsync("--nfs", "192.0.2.9:/d", "--skip", "KD39", "--apply");
        Directory.GetFiles(image.Root + dropIns).ShouldBe([image.Root + CrashNotifierFiles.ToolsHook]);
        (await Run.OfAsync("doctor", "--root", image.Root)).Out.ShouldMatch("fail +KD39 .*systemd-networkd");

        (await FixAsync("--apply"))["files"]!
            .AsArray()
            .Select(path => $"{path}"[image.Root.Length..])
            .ShouldBe([$"{dropIns}/40-clusterras-network.conf", $"{dropIns}/60-clusterras-network.conf"]);
        (await Run.OfAsync("doctor", "--root", image.Root, "--all")).Out.ShouldMatch("ok +KD39");
        (await FixAsync())["files"]!.AsArray().ShouldBeEmpty();
        (await FixAsync("--skip", "KD39"))["files"]!.AsArray().ShouldBeEmpty();
        (await FixAsync("--no-notifier", "--local", "/a"))["diff"]!.ToString().ShouldContain("-Wants=systemd-networkd");

        await FixAsync("--undo", "--skip", "KD39", "--apply");
        image.Snapshot().ShouldBe(before);
    }

    [Fact]
    public async Task UnknownNetworkManager_IsNamed()
    {
        Debian("");
        $"{(await FixAsync())["notes"]}".ShouldContain("systemctl add-wants kdump-tools-dump.service");
    }

    [Fact]
    public async Task LaterRuns_KeepEarlierChoices_AndALargerReservationOfTheSite()
    {
        Debian("crashkernel=2G-4G:320M,4G-32G:512M,32G-:1G");
        await FixAsync("--apply");
        GrubLine().ShouldEndWith("32G-:1G crash_kexec_post_notifiers=1");

        await FixAsync("--crashkernel", "192M", "--local", "/a", "--profile", "debug", "--apply");
        await FixAsync("--local", "/b", "--apply");
        GrubLine().ShouldEndWith("crash_kexec_post_notifiers=1 crashkernel=192M");
        image.Read(SysctlProfile.InstalledPath).ShouldBe(SysctlProfile.Text("debug"));
        image.Read(NodeFile).ShouldContain("[\"/b\"]");
        image.Read(NodeFile).ShouldNotContain("/a");
    }

    [Fact]
    public async Task Grubby_KeepsOtherConsoles_AndUndoNamesThePreviousValues()
    {
        image.Write("/usr/sbin/grubby", "");
        image.Write(Entry, "options ro crashkernel=1G-:192M console=tty0 console=ttyS0,9600");
        image.Write(KdumpConfReader.FilePath, "core_collector makedumpfile -l -d 1\n");
        var before = image.Snapshot();
        const string added = "console=tty0 crashkernel=256M crash_kexec_post_notifiers=1 console=ttyS0,115200";

        var applied = await FixAsync("--ssh", "u@nas:/d", "--serial-console", "ttyS0,115200", "--apply");
        Commands(applied).ShouldBe([$"grubby --update-kernel=ALL '--args={added}'"]);
        var kdump = KdumpConfReader.Parse(image.Read(KdumpConfReader.FilePath));
        kdump.Problems.ShouldBeEmpty();
        kdump.Collector.ShouldBe("makedumpfile -l -d 31 -F");

        var entry = image.Read(Entry);
        image.Write(Entry, $"options ro {added}");
        var again = await FixAsync("--ssh", "u@nas:/d", "--serial-console", "ttyS0,115200");
        ($"{again["diff"]}", Commands(again).Length).ShouldBe(("", 0));
        Commands(await FixAsync("--undo", "--apply"))
            .ShouldBe([
                "grubby --update-kernel=ALL --remove-args=crash_kexec_post_notifiers '--args=console=tty0 console=ttyS0,9600 crashkernel=1G-:192M'",
            ]);
        image.Write(Entry, entry);
        image.Snapshot().ShouldBe(before);
    }

    [Fact]
    public async Task WhatItCannotOrMayNotChange_Stays_AndIsNamed()
    {
        const string conf = "core_collector makedumpfile -d 1\n";
        image.Write(KdumpConfReader.FilePath, conf);
        image.Write(SysctlProfile.InstalledPath, "kernel.panic = 30\n");
        image.Write(NodeFile, """{"version": 1, "data": "/d", "dump_dirs": ["/own"], "doctor_skip": ["KD20"]}""");
        var before = image.Snapshot();

        var applied = await FixAsync("--apply");
        var notes = $"{applied["notes"]}";

        image.Snapshot().ShouldBe(before);
        notes.ShouldContain("yourself: crashkernel=256M crash_kexec_post_notifiers=1");
        applied["manual_parameters"]!
            .ToJsonString()
            .ShouldBe("""["crashkernel=256M","crash_kexec_post_notifiers=1"]""");
        notes.ShouldContain("has local changes");
        notes.ShouldContain("does not name /var/crash");
        notes.ShouldContain("no network for the notifier, so it is left out");
    }

    [Theory]
    [InlineData("--apply", "", "", "--apply needs --fix")]
    [InlineData("--fix --apply --node n1", "", "", "cannot be combined with --node")]
    [InlineData("--fix --apply --undo --watchdog", "", "", "takes no settings")]
    [InlineData("--fix --apply --serial-console ttyS0,9600\";x", "", "", "expected the BMC's port")]
    [InlineData("--fix --apply --crashkernel 512", "", "", "such as 512M")]
    [InlineData("--fix --apply --dump-dir /a\"", "", "", "expected /DIR")]
    [InlineData("--fix --apply", "/proc/meminfo", "MemTotal: 400000 kB", "more than half")]
    [InlineData("--fix --apply", NodeFile, "{\"version\": 1, \"data\": \"/d\", \"x\": 1}", "rasd.json:1")]
    [InlineData("--fix --apply --watchdog", $"{Watchdog}/max_timeout", "30", "allows 30 s")]
    [InlineData("--fix --apply --watchdog", $"{Watchdog}/identity", "Software Watchdog", "not a hardware")]
    [InlineData("--fix --apply --watchdog", "/etc/watchdog.conf", "watchdog-device = /dev/watchdog", "already feeds")]
    [InlineData("--fix --apply", "/etc/sysctl.d", "not a directory", "the previous files are restored")]
    public async Task Refusal_ChangesNothing(string arguments, string path, string text, string message)
    {
        Debian("");
        image.Write(path == "" ? "/unused" : path, text);
        var before = image.Snapshot();

        var run = await Run.OfAsync(["doctor", "--root", image.Root, .. arguments.Split(' ')]);

        run.Error.ShouldContain(message);
        run.ExitCode.ShouldBe(2);
        image.Snapshot().ShouldBe(before);
    }

    [Fact]
    public void FailedStep_RestoresTheFiles_ThenTakesBackTheStepsThatStarted()
    {
        image.Write("/file", "old");
        string[] Log(string word) =>
            ["sh", "-c", $"cd '{image.Root}'; echo {word} $(cat file) >>log; test {word} != b"];
        List<SetupStep> steps = [new(Log("a"), Log("A")), new(Log("b"), Log("B")), new(Log("c"), Log("C"))];

        Should
            .Throw<IOException>(() => SetupPlan.Apply([FileChange.Of($"{image.Root}/file", "new")], steps, null))
            .Message.ShouldContain("restored");

        image.Read("/log").ShouldBe("a new\nb new\nA old\nB old\n");
    }

    [Theory]
    [InlineData("crashkernel=1G crashkernel=128M@16M", 128)]
    [InlineData("crashkernel=1G-4G:192M,4G-64G:256M,64G-:512M", 256)]
    [InlineData("crashkernel=16G-:1G", 0)]
    [InlineData("crashkernel=1G,high crashkernel=72M,low", 1024)]
    [InlineData("crashkernel=auto xcrashkernel=1G # crashkernel=2G", 0)]
    public void Reservation_IsWhatTheKernelTakesWith8GiB(string line, long mib) =>
        new KernelCommandLine(line).ReservationMiB(8192).ShouldBe(mib);

    [Fact]
    public async Task Report_FoldsFindingsWithOneCause_AndNamesBothBootParameters()
    {
        Debian("");

        var report = (await Run.OfAsync("doctor", "--root", image.Root)).Out;

        report.ShouldMatch(
            @"KD01 .*\n +also causes: .*KD02 .*KD05 .*\n +fix: .*crashkernel=256M crash_kexec_post_notifiers=1"
        );
        report.ShouldNotMatch("fail +KD0[25]");
        report.ShouldContain("rasctl doctor --fix");
        (await Run.OfAsync("doctor", "--root", image.Root, "--all")).Out.ShouldMatch("fail +KD05");
    }

    public void Dispose() => image.Dispose();

    private static string[] Commands(JsonNode result) => [.. result["commands"]!.AsArray().Select(one => $"{one}")];

    private void Debian(string reservation)
    {
        image.Write(KdumpToolsReader.FilePath, "USE_KDUMP=0\nMAKEDUMP_ARGS=\"-c -d 17\"\n");
        image.Write("/usr/sbin/update-grub", "");
        image.Write("/etc/default/grub", "NAME=`false || echo Debian`\nGRUB_CMDLINE_LINUX_DEFAULT=crashkernel=1G\n");
        image.Write("/etc/default/grub.d/50-cloud.cfg", "GRUB_CMDLINE_LINUX_DEFAULT=quiet\n");
        image.Write(
            "/etc/default/grub.d/kdump-tools.cfg",
            $"GRUB_CMDLINE_LINUX_DEFAULT=\"$GRUB_CMDLINE_LINUX_DEFAULT {reservation}\"\n"
        );
    }

    /// <summary>The files as grub-mkconfig reads them.</summary>
    private string GrubLine() =>
        SystemTool.Run([
            "sh",
            "-c",
            "for file in \"$0\" \"$0\".d/*.cfg; do . \"$file\"; done; printf %s \"$GRUB_CMDLINE_LINUX_DEFAULT\"",
            $"{image.Root}/etc/default/grub",
        ]);

    private async Task<JsonNode> FixAsync(params string[] arguments)
    {
        var run = await Run.OfAsync(["doctor", "--fix", "--json", "--root", image.Root, .. arguments]);
        run.ExitCode.ShouldBe(0, run.Error);
        return JsonNode.Parse(run.Out)!;
    }
}
