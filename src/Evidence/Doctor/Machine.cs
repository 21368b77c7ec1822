using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The facts that several checks share during one run. Costly ones are read once.</summary>
internal sealed partial class Machine
{
    private readonly Lazy<KdumpConfig?> _kdump;
    private readonly Lazy<KdumpScripts> _scripts;
    private readonly Lazy<AgentSettings?> _agent;
    private readonly Lazy<TargetState> _target;
    private readonly Lazy<List<WatchdogDevice>> _watchdogs;

    public Machine(DoctorOptions options, CancellationToken deadline)
    {
        Options = options;
        Deadline = deadline;
        Files = new(options.Root);
        // The deadline comes first; the timeout is for callers without one.
        Programs = new(Files, options.IsLive, options.Timeout + TimeSpan.FromSeconds(5), deadline);
        Systemd = new(this);
        Image = new(this);
        _scripts = new(() => KdumpScripts.Read(Files.Text));
        _kdump = new(() =>
            Files.Text(KdumpToolsReader.FilePath) is { } shell ? KdumpToolsReader.Parse(shell)
            : Files.Text(KdumpConfReader.FilePath) is { } conf ? KdumpConfReader.Parse(conf, KdumpScripts)
            : null
        );
        _agent = new(() => options.Agent ?? AgentSettings.Read(this));
        _target = new(() => new TargetInspector(this).Inspect());
        _watchdogs = new(() => WatchdogDevice.ReadAll(this));
    }

    public DoctorOptions Options { get; }
    public CancellationToken Deadline { get; }
    public HostFiles Files { get; }
    public HostPrograms Programs { get; }
    public SystemdState Systemd { get; }
    public CrashImage Image { get; }
    public bool IsLive => Options.IsLive;
    public AgentSettings? Agent => _agent.Value;
    public TargetState TargetState => _target.Value;
    public List<WatchdogDevice> Watchdogs => _watchdogs.Value;
    public KdumpScripts KdumpScripts => _scripts.Value;
    public bool HasKdump => _kdump.Value is not null;
    public KdumpConfig Kdump =>
        _kdump.Value ?? throw new FindingException(Finding.Skip("no kdump configuration (KD09)"));

    /// <summary>kdump-tools boots the real root file system, so its initramfs needs no network drivers or hooks.</summary>
    public bool IsDebian => Kdump.Flavor == KdumpFlavor.KdumpTools;

    public KdumpTarget Target =>
        Kdump.Settings.Any(setting => !setting.IsLiteral && setting.Name is "NFS" or "SSH" or "FTP" or "KDUMP_COREDIR")
        || Kdump.Target is { Kind: KdumpTargetKind.Nfs, Export: null }
            ? throw new FindingException(Finding.Unknown($"cannot tell the target from {Kdump.FilePath}", "see KD09"))
            : Kdump.Target;

    public string Release => Files.Require("/proc/sys/kernel/osrelease");
    public string HostName => Files.Text("/proc/sys/kernel/hostname") ?? Files.Text("/etc/hostname") ?? "";
    public long MemoryBytes => MemInfo("MemTotal") ?? throw new FormatException("/proc/meminfo has no MemTotal");
    public bool HasModule => Files.Exists("/sys/module/clusterras");
    public bool HasSentryDriver => Files.Exists("/proc/sentry_remote_reporter");
    public bool IsCrashKernelLoaded => KernelNumber("/sys/kernel/kexec_crash_loaded") == 1;

    public bool IsArm64 =>
        Files.Text("/proc/sys/kernel/arch") is { } arch ? arch == "aarch64"
        : IsLive ? RuntimeInformation.OSArchitecture == Architecture.Arm64
        : Arm64Release().IsMatch(Files.Text("/proc/sys/kernel/osrelease") ?? "");

    /// <summary>The hook that rasctl kdump setup installs; null if there is none. Only CR03 tells whether it would run.</summary>
    public string? NotifierHook =>
        !HasKdump ? null
        : IsDebian ? (Files.Exists(CrashNotifierFiles.ToolsHook) ? CrashNotifierFiles.ToolsHook : null)
        : Files.Exists(CrashNotifierFiles.ChainedHook) || Kdump["kdump_pre"] == CrashNotifierFiles.PreHook
            ? CrashNotifierFiles.ChainedHook
        : Files.Exists(CrashNotifierFiles.ConfHook)
        || Files.Exists($"/etc/systemd/system/{CrashNotifierFiles.RefreshUnit}.service")
            ? CrashNotifierFiles.ConfHook
        : null;

    public bool RunsNotifiersFirst =>
        (
            Files.Text("/sys/module/kernel/parameters/crash_kexec_post_notifiers")
            ?? Parameters("crash_kexec_post_notifiers").LastOrDefault()
        )
            is ""
                or "on"
                or ['1' or 'y' or 'Y', ..];

    /// <summary>The sources and mount points of mounted file systems.</summary>
    public IEnumerable<(string Source, string Point)> Mounts =>
        from line in (Files.Text("/proc/mounts") ?? "").Split('\n')
        let fields = HostFiles
            .Words(line)
            .Select(word => word.Replace(@"\040", " ", StringComparison.Ordinal))
            .ToArray()
        where fields.Length > 2
        select (fields[0], fields[1]);

    /// <summary>Every value of a kernel parameter. What follows "--" belongs to init.</summary>
    public string[] Parameters(string name) =>
        [
            .. Parameter()
                .Matches(Files.Require("/proc/cmdline"))
                .TakeWhile(match => match.Value != "--")
                .Select(match => match.Value.Replace("\"", "", StringComparison.Ordinal).Split('=', 2))
                .Where(pair => pair[0].Replace('-', '_') == name)
                .Select(pair => pair.ElementAtOrDefault(1) ?? ""),
        ];

    public long? MemInfo(string name) =>
        HostFiles.Words(Files.Require("/proc/meminfo")).SkipWhile(word => word != name + ":").ElementAtOrDefault(1)
            is { } kib
            ? long.Parse(kib, CultureInfo.InvariantCulture) * 1024
            : null;

    /// <summary>Null if the running kernel lacks the file. Its absence from a copied tree proves nothing.</summary>
    public long? KernelNumber(string path) =>
        Files.Number(path)
        ?? (IsLive && Files.Exists(Path.GetDirectoryName(path)!) ? null : throw HostFiles.Missing(path));

    public long? OptionalSysctl(string name) => Files.Number(SysctlPath(name));

    public long Sysctl(string name) => OptionalSysctl(name) ?? throw HostFiles.Missing(SysctlPath(name));

    public static Finding NeedsLive(string what) =>
        Finding.Unknown($"{what} needs the live system", "run rasctl doctor on the machine, without --root");

    public static string Size(long bytes) => bytes >= 10L << 30 ? $"{bytes >> 30} GiB" : $"{bytes >> 20} MiB";

    private static string SysctlPath(string name) => "/proc/sys/" + name.Replace('.', '/');

    [GeneratedRegex("aarch64|arm64")]
    private static partial Regex Arm64Release();

    [GeneratedRegex("""(?:[^\s"]|"[^"]*")+""")]
    private static partial Regex Parameter();
}
