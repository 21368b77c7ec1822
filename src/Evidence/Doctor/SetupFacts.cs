using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The values that the checks ask for, for a command that sets them. Changes nothing.</summary>
/// <param name="root">The machine's root directory.</param>
/// <param name="profile">The sysctl profile; null: the installed one, or production.</param>
public sealed class SetupFacts(string root, string? profile)
{
    private readonly Machine _machine = new(
        new()
        {
            Root = root,
            IsLive = root == "/",
            Profile = profile,
        },
        CancellationToken.None
    );

    /// <summary>The running kernel's command line; empty in a system image.</summary>
    public string CommandLine => _machine.Files.Text("/proc/cmdline") ?? "";

    /// <summary>The memory reserved for a crash kernel now.</summary>
    public long ReservedMiB => (_machine.Files.Number("/sys/kernel/kexec_crash_size") ?? 0) >> 20;

    /// <summary>All memory; null in a system image.</summary>
    public long? MemoryMiB =>
        _machine.Files.Exists("/proc/meminfo") ? (_machine.MemoryBytes >> 20) + ReservedMiB : null;

    /// <summary>The reservation that KD03 expects; in a system image, the one for a large machine.</summary>
    public int RecommendedMiB =>
        CrashKernelChecks.RecommendedMiB(_machine, MemoryMiB is null ? long.MaxValue : _machine.MemoryBytes);

    /// <summary>A module that must run before the crash kernel is loaded or installed.</summary>
    public bool HasReportingModule =>
        _machine.HasModule || _machine.HasSentryDriver || _machine.Files.List("/usr/src", "clusterras-*").Length > 0;

    /// <summary>The sysctl profile that the checks expect.</summary>
    public string Profile => SysctlProfile.Of(_machine);

    /// <summary>The names of the profile's settings.</summary>
    public IEnumerable<string> ProfileKeys => SysctlProfile.Settings(Profile).Select(setting => setting.Key);

    /// <summary>Where an NFS export is mounted now; null if it is not.</summary>
    public string? MountPointOf(string source) =>
        _machine.Mounts.FirstOrDefault(mount => mount.Source.TrimEnd('/') == source.TrimEnd('/')).Point;

    /// <summary>The files that give kdump-tools' crash kernel a network; the text is null for those to remove.</summary>
    /// <param name="config">The planned configuration; null if its crash kernel needs no network.</param>
    public (string Path, string? Text)[] CrashNetworkFiles(KdumpConfig? config) =>
        config is null
            ? [.. DumpUnitNetwork.DropInPaths.Select(path => (path, (string?)null))]
            : new DumpUnitNetwork(_machine.Files, config).DropIns();

    /// <summary>Why those files cannot give it a network; null if they can.</summary>
    public Finding? CrashNetworkObstacle(KdumpConfig config) => new DumpUnitNetwork(_machine.Files, config).Obstacle();

    /// <summary>The RuntimeWatchdogSec that outlasts the ack and the crash kernel's start; null if the setting already does.</summary>
    /// <exception cref="IOException">systemd cannot feed the watchdog safely.</exception>
    /// <exception cref="InvalidDataException">rasd's configuration, which has the window, is invalid.</exception>
    public int? WatchdogSeconds()
    {
        var seconds = WatchdogChecks.SystemdTimeout(_machine);
        var device = _machine.Watchdogs.Find(one => one.Name is "watchdog0" or "watchdog");
        var feeders = WatchdogFeeder.Configured(_machine).Append(device?.Feeder).OfType<WatchdogFeeder>().ToList();
        var problem =
            feeders.Find(feeder => !feeder.IsSystemd) is { } other ? $"{other.Name} already feeds {other.Device}"
            : !_machine.Files.Exists("/sys/class") ? null
            : device is null or { IsSoftware: true } ? "/dev/watchdog is not a hardware watchdog; load its driver"
            : device.TimeoutMax < seconds
                ? $"{device.Title} allows {device.TimeoutMax} s, but the ack and the crash kernel need {seconds} s; lower timeouts.panic_ms"
            : null;
        return problem is not null ? throw new IOException($"--watchdog: {problem}")
            : feeders.Exists(feeder => feeder.Timeout >= seconds) ? null
            : seconds;
    }
}
