using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The crash kernel and its initramfs.</summary>
internal sealed class CrashImage(Machine machine)
{
    private readonly Lazy<ProgramOutput> _listing = new(() =>
        machine.Programs.Run("lsinitrd", machine.Files.Resolve(machine.Image.Initramfs))
    );

    public string Kernel => machine.Kdump["KDUMP_KERNEL"] ?? $"{BootDirectory}/vmlinuz-{Release}";

    public string Initramfs
    {
        get
        {
            if (machine.IsDebian)
            {
                return machine.Kdump["KDUMP_INITRD"] ?? $"/boot/initrd.img-{Release}";
            }

            // kdumpctl uses the second place when /boot is read-only.
            string[] places =
            [
                $"{BootDirectory}/initramfs-{Release}kdump.img",
                $"/var/lib/kdump/initramfs-{Release}kdump.img",
            ];
            return places.FirstOrDefault(machine.Files.Exists, places[0]);
        }
    }

    public string Rebuild => machine.IsDebian ? "kdump-config reload" : "kdumpctl rebuild && kdumpctl reload";

    /// <summary>The hooks that kdump.conf's flavor copies into the initramfs.</summary>
    public IEnumerable<string> Hooks =>
        machine
            .Kdump.Settings.Where(setting => setting.Name is "kdump_pre" or "kdump_post" or "kdump_emergency")
            .SelectMany(setting => HostFiles.Words(setting.Value).Take(1))
            .Concat(
                machine.KdumpScripts.RunsHookDirectories
                    ? HookDirectories.SelectMany(name => machine.Files.List($"/etc/kdump/{name}.d"))
                    : []
            );

    private static string[] HookDirectories => ["pre", "post", "emergency"];
    private string Release => Sysconfig("KDUMP_KERNELVER") ?? machine.Release;
    private string BootDirectory => Sysconfig("KDUMP_BOOTDIR") ?? "/boot";

    public string? Sysconfig(string name) =>
        Kdump.KdumpConfig.ValueOf(
            Kdump.ShellAssignments.Parse(machine.Files.Text("/etc/sysconfig/kdump") ?? "").Settings,
            name
        );

    public Finding CheckFile(string path) => Check(path, path.TrimStart('/'), Rebuild);

    public Finding CheckNetwork() =>
        Check(
            "dracut's network module",
            "lib/net-lib.sh",
            $"install dracut-network and remove it from omit_dracutmodules, then: {Rebuild}"
        );

    /// <summary>Checks the driver of a sysfs class device, such as /sys/class/net/eth0.</summary>
    public Finding CheckDriver(string device) =>
        Path.GetFileName(machine.Files.Link($"{device}/device/driver/module")) is { } module ? CheckModule(module)
        : machine.IsLive && machine.Files.Exists($"{device}/device/driver")
            ? Ok($"the driver of {Path.GetFileName(device)} is built in")
        : Unknown($"{device} names no driver", $"look for its driver in: lsinitrd {Initramfs}");

    public Finding CheckModule(string module) =>
        machine.IsLive
        && machine.Files.Exists($"/sys/module/{module}")
        && !machine.Files.Exists($"/sys/module/{module}/initstate")
            ? Ok($"{module} is built in")
            : Check(
                $"driver {module}",
                $"/{module}.ko",
                $"add {module} to extra_modules in /etc/kdump.conf, then: {Rebuild}"
            );

    private Finding Check(string what, string pathPart, string fix)
    {
        if (!machine.IsLive)
        {
            return Machine.NeedsLive($"finding {what} in the initramfs");
        }

        var listing = _listing.Value;
        // Module names have "_" where their files may have "-".
        var text = listing.Out.Replace('-', '_');
        bool Has(string part) => text.Contains(part.Replace('-', '_'), StringComparison.Ordinal);
        return Has(pathPart) ? Ok($"{what} is in the initramfs")
            : listing.ExitCode != 0 ? Unknown($"lsinitrd {Initramfs}: {listing.Reason}", "run as root; see KD07")
            : Has("root.img") && !Has("Squashed content")
                ? Unknown("lsinitrd does not list the nested root image", $"unpack {Initramfs} and look for {what}")
            : Fail($"{what} is not in {Initramfs}", fix);
    }
}
