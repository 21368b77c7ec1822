using ClusterRas.Evidence.Kdump;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The network of kdump-tools' crash kernel, and the drop-ins that start it.</summary>
/// <remarks>
/// That kernel boots the real root file system, but starts only its dump unit, which wants network-online.target.
/// systemd-networkd and NetworkManager belong to multi-user.target, so only their wait-online units start them there.
/// </remarks>
internal sealed class DumpUnitNetwork
{
    private const string DumpUnit = "kdump-tools-dump.service";
    private const string Online = "network-online.target";
    private const string OpenVSwitch = "openvswitch-switch.service";

    // The notifier's drop-in is 50, so the report waits for one link and only the dump for all.
    private const string StartPath = $"/etc/systemd/system/{DumpUnit}.d/40-clusterras-network.conf";
    private const string WaitPath = $"/etc/systemd/system/{DumpUnit}.d/60-clusterras-network.conf";

    private static readonly Finding Unrecognized = Unknown(
        "found no systemd-networkd, NetworkManager or ifupdown in use, so the crash kernel may have no network",
        $"give the unit that brings the network up Before={Online}, and run: systemctl add-wants {DumpUnit} UNIT"
    );

    private static readonly Finding WithoutOpenVSwitch = Unknown(
        "nothing starts Open vSwitch in the crash kernel, so an address on its bridges is unreachable",
        $"systemctl add-wants {DumpUnit} {OpenVSwitch}"
    );

    private readonly KdumpConfig _config;
    private readonly UnitFiles _units;
    private readonly List<NetworkService> _services;

    public DumpUnitNetwork(HostFiles files, KdumpConfig config)
    {
        var inherited = config["KDUMP_CMDLINE"] is { Length: > 0 } own ? own : files.Text("/proc/cmdline");
        var masks = HostFiles
            .Words($"{inherited} {config["KDUMP_CMDLINE_APPEND"]}")
            .Where(word => word.StartsWith("systemd.mask=", StringComparison.Ordinal))
            .Select(word => word.Split('=')[1]);
        _config = config;
        _units = new(files, [.. masks]);
        _services = NetworkService.InUse(files, _units);
    }

    public static string[] DropInPaths => [StartPath, WaitPath];

    private bool IsRemote => _config.Target.Host is not null;

    /// <summary>Null if the crash kernel starts the dump unit, as it does by default.</summary>
    public static Finding? OtherBootUnit(KdumpConfig config) =>
        config["KDUMP_CMDLINE_APPEND"] is { } appended
        && !appended.Contains('$', StringComparison.Ordinal)
        && !$"{appended} {config["KDUMP_CMDLINE"]}".Contains(DumpUnit, StringComparison.Ordinal)
            ? Fail(
                $"KDUMP_CMDLINE_APPEND does not start {DumpUnit}",
                $"add systemd.unit={DumpUnit} to it in {config.FilePath}"
            )
            : null;

    /// <param name="setUp">The command that writes the drop-ins.</param>
    public Finding Check(string setUp)
    {
        var started = Started([]);
        var own = SiteUnits();
        var isAnyStarted = own.Count > 0 || _services.Exists(service => IsStarted(service, started));
        var findings = _services.Select(service =>
        {
            if (IsStarted(service, started))
            {
                return IsAwaited(service, started, [])
                    ? Ok($"the crash kernel starts {service.Name} and waits for it")
                    : Warn($"the crash kernel starts {service.Name}, but does not wait for its links", setUp);
            }

            var (_, seen, fix) = Masked(service) ?? Fail($"nothing starts {service.Name} in the crash kernel", setUp);
            return isAnyStarted
                ? Unknown($"{seen}, so its interfaces stay down", fix)
                : Fail($"{seen}, so there is no network", fix);
        });
        var stale = _units
            .Values(DumpUnit, "Wants")
            .Except(_units.Values(DumpUnit, "Wants", DropInPaths))
            .Where(unit => !_services.Exists(service => service.Unit == unit))
            .Select(unit => Warn($"{StartPath} starts {unit}, which this machine no longer uses", setUp));
        var declared = own.Select(unit => Ok($"the crash kernel starts {unit}"));
        var doubts = stale.ToList();
        if (_units.Runs(OpenVSwitch) && !started.Contains(OpenVSwitch))
        {
            doubts.Add(WithoutOpenVSwitch);
        }

        return Combine(findings.Concat(declared).DefaultIfEmpty(Unrecognized).Concat(doubts), Unrecognized);
    }

    /// <summary>What no drop-in can correct; null if there is nothing.</summary>
    public Finding? Obstacle() =>
        _services.Count == 0 && SiteUnits().Count == 0
            ? Unrecognized
            : _services.Select(Masked).FirstOrDefault(finding => finding is not null);

    /// <summary>Paths and contents; null where the file must not exist. A normal boot never reads them.</summary>
    /// <remarks>They run the wait programs, not the wait-online units, which may be masked and wait for minutes.</remarks>
    public (string Path, string? Text)[] DropIns()
    {
        var started = Started(DropInPaths);
        var lacking = _services.FindAll(service =>
            (service.Unit is null || _units.CanStart(service.Unit))
            && !(IsStarted(service, started) && IsAwaited(service, started, DropInPaths))
        );
        string Lines(string prefix, Func<NetworkService, string?> value) =>
            string.Concat(lacking.Select(value).OfType<string>().Distinct().Select(text => $"{prefix}{text}\n"));

        var start = $"""
            {CrashNotifierFiles.Header}
            # Starts the network in the crash kernel, and waits a limited time for one link.
            [Unit]
            {Lines("Wants=", service => service.Unit)}
            [Service]
            {Lines("ExecStartPre=-", service => service.WaitForAny)}
            """;
        var wait = $"""
            {CrashNotifierFiles.Header}
            # Any link may lead to the dump target. One that stays down only delays the dump.
            [Service]
            {Lines("ExecStartPre=-", service => service.WaitForAll)}
            """;
        return [(StartPath, lacking.Count > 0 ? start : null), (WaitPath, lacking.Count > 0 && IsRemote ? wait : null)];
    }

    private Finding? Masked(NetworkService service) =>
        service.Unit is { } unit && _units.IsMasked(unit)
            ? Fail(
                $"{unit} runs now but is masked in the crash kernel",
                "unmask it, and remove any systemd.mask= for it from the kernel's and kdump's command lines; or stop it if it is not needed"
            )
            : null;

    private HashSet<string> Started(string[] ignored)
    {
        var pulled = _units.PulledBy(DumpUnit, ignored);
        var isPackagedUnitAssumed = !_units.HasFile(DumpUnit) && !_units.IsMasked(Online);
        return _units.Closure(isPackagedUnitAssumed ? pulled.Append(Online) : pulled);
    }

    // Without the packaged file of a wait-online unit, its dependency on the manager is assumed.
    private bool IsStarted(NetworkService service, HashSet<string> started) =>
        service.Unit is null
        || started.Contains(service.Unit)
        || (
            service != NetworkService.Ifupdown
            && _units.CanStart(service.Unit)
            && started.Any(unit => service.IsWaitUnit(unit) && !_units.HasFile(unit))
        );

    private bool IsAwaited(NetworkService service, HashSet<string> started, string[] ignored)
    {
        var commands = _units.Commands(DumpUnit, "ExecStartPre", ignored);
        if (commands.Contains($"-{service.WaitForAny}") && (!IsRemote || commands.Contains($"-{service.WaitForAll}")))
        {
            return true;
        }

        // ifupdown orders its unit before the target; ifupdown2 does not.
        if (service == NetworkService.Ifupdown && (!_units.HasFile(service.Unit!) || DelaysOnline(service.Unit!)))
        {
            return true;
        }

        // ifupdown's wait-online ignores hotplug interfaces if there are auto ones.
        var isIgnored = service == NetworkService.Hotplug && _services.Contains(NetworkService.Ifupdown);
        return !isIgnored && started.Any(unit => service.IsWaitUnit(unit) && !IsNeutralized(unit));
    }

    // A common way to shorten the boot is to replace the command with /bin/true.
    private bool IsNeutralized(string waitUnit) =>
        _units.Commands(waitUnit, "ExecStart") is [_, ..] commands
        && !commands.Exists(command => command.Contains("online", StringComparison.Ordinal));

    private bool DelaysOnline(string unit) =>
        Listed(unit, "Before").Any(target => target is Online or "network.target");

    private IEnumerable<string> Listed(string unit, string key) => _units.Values(unit, key).SelectMany(HostFiles.Words);

    // Requisite= starts nothing: ConnMan's wait-online unit fails without its manager.
    private bool HasRequisites(string unit) => Listed(unit, "Requisite").All(other => Started([]).Contains(other));

    /// <summary>The units that the administrator has given the crash kernel for its network.</summary>
    private List<string> SiteUnits() =>
        [
            .. _units
                .PulledBy(DumpUnit)
                .Where(unit => !NetworkService.All.Any(known => known.Unit == unit || known.IsWaitUnit(unit)))
                .Where(unit => DelaysOnline(unit) && HasRequisites(unit))
                .Distinct(),
        ];
}
