using System.Globalization;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>Kernel settings that decide when it panics and what evidence it leaves.</summary>
internal static class KernelChecks
{
    private const int SysrqDumps = 8;

    public static Finding Reboot(Machine machine) =>
        machine.Sysctl("kernel.panic") is not 0 and var seconds ? Ok($"kernel.panic = {seconds}")
        : machine.Watchdogs.Exists(device => device is { IsActive: true, IsSoftware: false })
        && machine.IsCrashKernelLoaded
            ? Ok("kernel.panic = 0, but a crash kernel is loaded and a watchdog is armed")
        : Fail("kernel.panic = 0: the kernel does not reboot after a panic without kdump", InstallProfile(machine));

    public static Finding Oops(Machine machine) =>
        machine.Sysctl("kernel.panic_on_oops") is not 0 and var value
            ? Ok($"kernel.panic_on_oops = {value}")
            : Warn("kernel.panic_on_oops = 0: an oops leaves a damaged kernel running", InstallProfile(machine));

    public static Finding Triggers(Machine machine)
    {
        var profile = SysctlProfile.Of(machine);
        var settings = SysctlProfile
            .Settings(profile)
            .Where(setting =>
                setting.Key
                    is not ("kernel.panic" or "kernel.panic_on_oops" or "kernel.panic_on_warn" or "kernel.sysrq")
            )
            .Select(setting => (setting.Key, Wanted: setting.Value, Actual: machine.OptionalSysctl(setting.Key)))
            .ToList();
        var absent = settings.Where(setting => setting.Actual is null).Select(setting => setting.Key).ToList();
        return absent.Count == settings.Count
            ? HostFiles.Missing("/proc/sys/vm/panic_on_oom").Finding
            : Combine(
                settings
                    .Where(setting => setting.Actual is { } actual && actual != setting.Wanted)
                    .Select(setting =>
                        Warn($"{setting.Key} = {setting.Actual} ({profile}: {setting.Wanted})", InstallProfile(machine))
                    ),
                Ok($"as in the {profile} profile{(absent.Count > 0 ? $"; absent: {string.Join(", ", absent)}" : "")}")
            );
    }

    public static Finding Warnings(Machine machine) =>
        machine.Sysctl("kernel.panic_on_warn") is not 0 and var value
            ? new(
                SysctlProfile.Of(machine) == "debug" ? CheckStatus.Warn : CheckStatus.Fail,
                $"kernel.panic_on_warn = {value}: any kernel warning crashes the node",
                InstallProfile(machine)
            )
            : Ok("kernel.panic_on_warn = 0");

    public static Finding LockupDetectors(Machine machine)
    {
        if (machine.KernelNumber("/proc/sys/kernel/watchdog") is not { } enabled)
        {
            return Info("this kernel has no lockup detector");
        }

        var (nmi, threshold) = (machine.Sysctl("kernel.nmi_watchdog"), machine.Sysctl("kernel.watchdog_thresh"));
        var seen = $"kernel.watchdog = {enabled}, nmi_watchdog = {nmi}, watchdog_thresh = {threshold}";
        return (enabled, nmi, threshold) == (1, 1, 10)
            ? Ok(seen)
            : Info(seen, "the usual values are 1, 1 and 10; a VM without a PMU has no NMI watchdog");
    }

    public static Finding Sysrq(Machine machine) =>
        machine.KernelNumber("/proc/sys/kernel/sysrq") is not { } mask
            ? Warn("this kernel has no SysRq", "boot a kernel built with CONFIG_MAGIC_SYSRQ")
        : mask == 1 || (mask & SysrqDumps) != 0 ? Ok($"kernel.sysrq = {mask}")
        : machine.Parameters("sysrq_always_enabled").Length > 0 ? Ok("sysrq_always_enabled is set")
        : Warn(
            $"kernel.sysrq = {mask}: the console refuses c, t and m",
            $"set kernel.sysrq = {mask | SysrqDumps} in /etc/sysctl.d; anyone on the console can then crash the node"
        );

    public static Finding SerialConsole(Machine machine)
    {
        static bool IsSerial(string name) => name is ['t', 't', 'y', >= 'A', ..] or ['h', 'v', 'c', ..];
        var requested = machine.Parameters("console");
        var active = machine.Files.Text("/proc/consoles")?.Split('\n').Select(line => line.Split(' ')[0]) ?? requested;
        if (active.FirstOrDefault(IsSerial) is not { } port)
        {
            return Warn(
                "no serial console",
                CrashKernelChecks.SetParameter(machine, $"console={(machine.IsArm64 ? "ttyAMA0" : "ttyS0")},115200")
                    + "; use the BMC's port and speed"
            );
        }

        var level = machine.Sysctl("kernel.printk");
        return WarnIf(
            level < 4,
            $"{requested.LastOrDefault(value => value.Split(',')[0] == port, port)}, console log level {level}",
            "set kernel.printk = 4 or more in /etc/sysctl.d, so that errors reach the console"
        );
    }

    public static Finding NumaRemote(Machine machine) =>
        machine.Parameters("numa_remote") is [.., var value] ? Info($"numa_remote={value} (a vendor parameter)")
        : machine.Files.Exists("/proc/sentry_reporter")
            ? Info("numa_remote is not set", "set it if you use openEuler's OOM reporter")
        : Skip("a vendor parameter that only openEuler's OOM reporter needs");

    public static Finding CoreDumps(Machine machine)
    {
        var pattern = machine.Files.Require("/proc/sys/kernel/core_pattern");
        var seen = $"kernel.core_pattern = {pattern}";
        const string fix =
            "install systemd-coredump, or set kernel.core_pattern to an absolute path on a large file system";
        if (pattern.StartsWith('|'))
        {
            var program = HostFiles.Words(pattern[1..]).FirstOrDefault("false");
            var limit = machine.Sysctl("kernel.core_pipe_limit");
            return Path.GetFileName(program) is "false" or "true" ? Warn($"{seen}: cores are discarded", fix)
                : machine.IsLive && !machine.Files.IsExecutable(program) ? Warn($"{seen}: the program is missing", fix)
                : WarnIf(
                    limit == 0,
                    $"{seen}, core_pipe_limit = {limit}",
                    "set kernel.core_pipe_limit = 16 in /etc/sysctl.d to limit concurrent handlers"
                );
        }

        return pattern is "" or "/dev/null" ? Warn($"{seen}: cores are discarded", fix)
            : pattern[0] is not ('/' or '@') ? Warn($"{seen}: cores land in each process's working directory", fix)
            : machine.IsLive
            && Path.GetDirectoryName(pattern.TrimStart('@').Split('%')[0]) is { } directory
            && machine.Programs.Run("test", "-d", machine.Files.Resolve(directory)).ExitCode != 0
                ? Warn($"{seen}: the directory is missing", $"mkdir -p {directory}")
            : Ok(seen);
    }

    public static Finding Pstore(Machine machine)
    {
        const string path = "/sys/module/pstore/parameters/backend";
        var backend = machine.IsLive ? machine.Files.Text(path) : machine.Files.Require(path);
        if (backend is null or "" or "(null)")
        {
            return Warn("no pstore back end", "enable efi_pstore or ERST, or configure ramoops");
        }

        if (!machine.Files.Require("/proc/mounts").Contains(" /sys/fs/pstore ", StringComparison.Ordinal))
        {
            return Warn($"back end {backend}, not mounted", "mount -t pstore pstore /sys/fs/pstore");
        }

        // ramoops overwrites its oldest record; firmware stores fill up.
        var records = machine.Files.List("/sys/fs/pstore").Length;
        return WarnIf(
            records > 0 && backend != "ramoops",
            $"back end {backend}, {records} old records",
            "systemctl enable --now systemd-pstore, which archives them and frees the store"
        );
    }

    public static Finding Pids(Machine machine)
    {
        var tasks = HostFiles.Words(machine.Files.Require("/proc/loadavg")).ElementAtOrDefault(3)?.Split('/')
            is [_, var total]
            ? long.Parse(total, CultureInfo.InvariantCulture)
            : throw new FormatException("/proc/loadavg has no task count");
        var (pids, threads) = (machine.Sysctl("kernel.pid_max"), machine.Sysctl("kernel.threads-max"));
        return WarnIf(
            tasks > 0.8 * Math.Min(pids, threads),
            $"{tasks} tasks; pid_max = {pids}, threads-max = {threads}",
            $"look for a leak with ps -eo nlwp,pid,comm --sort=-nlwp, or raise kernel.{(pids <= threads ? "pid_max" : "threads-max")}"
        );
    }

    private static string InstallProfile(Machine machine) =>
        machine.Files.Text(SysctlProfile.InstalledPath) == SysctlProfile.Text(SysctlProfile.Of(machine)).TrimEnd()
            ? "the profile is installed but not in effect: run sysctl --system and look for a later file that overrides it"
            : $"rasctl doctor profile {SysctlProfile.Of(machine)} --install && sysctl --system";
}
