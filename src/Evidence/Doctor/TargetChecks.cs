using System.Text.RegularExpressions;
using ClusterRas.Evidence.Kdump;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>Whether the dump target would take a dump, and how earlier dumps went.</summary>
internal static partial class TargetChecks
{
    private const int TestDaysMax = 90;

    private static readonly Finding NotSsh = Skip("the target is not SSH");

    public static Finding Reachable(Machine machine) =>
        machine.Target.Kind switch
        {
            KdumpTargetKind.Ssh => Skip("the target is SSH (KD14)"),
            KdumpTargetKind.Nfs when machine.IsLive && machine.Programs.Find("mount.nfs") is null => Combine(
                [Fail("mount.nfs is not installed", "install nfs-common or nfs-utils"), machine.TargetState.Access],
                NotSsh
            ),
            _ => machine.TargetState.Access,
        };

    public static Finding DirectoryExists(Machine machine)
    {
        var target = machine.Target;
        return machine.TargetState.Exists switch
        {
            null => Gap(machine),
            true => Ok($"{Place(machine)} exists"),
            false when target.Kind == KdumpTargetKind.Nfs => Fail(
                $"{Place(machine)} does not exist",
                $"on {target.Host}: mkdir -p {Path.Join(target.Export, target.Path).TrimEnd('/')}, and check that it is exported to this node"
            ),
            false when machine.IsDebian => Info($"{Place(machine)} does not exist; kdump-tools creates it"),
            false => Fail(
                $"{Place(machine)} does not exist",
                $"mkdir -p {target.Path}{(target.Location.Length > 0 ? $" on {target.Location}" : "")}"
            ),
        };
    }

    public static Finding Writable(Machine machine) =>
        machine.TargetState.IsWritable switch
        {
            null => Gap(machine),
            true => Ok(
                machine.Options.Probe
                    ? "created and removed a test file"
                    : $"permissions allow writing to {Place(machine)}"
            ),
            false => Fail(
                $"kdump cannot create files in {Place(machine)}",
                machine.Target.Kind == KdumpTargetKind.Nfs
                    ? "export it with rw,no_root_squash, or give the directory to the anonymous user"
                    : "check the directory's owner, and that it is mounted read-write"
            ),
        };

    public static Finding Space(Machine machine)
    {
        if (machine.TargetState.FreeBytes is not { } free)
        {
            return Gap(machine);
        }

        var needed = CollectorChecks.EstimateBytes(machine);
        return WarnIf(
            free < needed,
            $"{Machine.Size(free)} free; a dump now would be about {Machine.Size(needed)} before compression",
            $"remove old dumps from {Place(machine)}, or enlarge it"
        );
    }

    public static Finding SshLogin(Machine machine) =>
        machine.Target.Kind == KdumpTargetKind.Ssh ? machine.TargetState.Access : NotSsh;

    public static Finding SshKey(Machine machine)
    {
        if (machine.Target.Kind != KdumpTargetKind.Ssh)
        {
            return NotSsh;
        }

        var path = machine.Kdump.SshKey;
        if (machine.Files.Mode(path) is not { } mode)
        {
            return machine.IsLive ? Fail($"{path} is missing", Propagate(machine)) : HostFiles.Missing(path).Finding;
        }

        if (((int)mode & 0b000_111_111) != 0)
        {
            return Fail($"{path} has mode {Convert.ToString((int)mode, 8)}", $"chmod 600 {path}");
        }

        var result = machine.Programs.Run("ssh-keygen", "-y", "-P", "", "-f", machine.Files.Resolve(path));
        return result.ExitCode == 0
            ? Ok($"{path} is private and has no passphrase")
            : Fail(result.Reason, $"use a private key without a passphrase: ssh-keygen -p -N '' -f {path}");
    }

    public static Finding Incomplete(Machine machine)
    {
        if (machine.TargetState.Files is not { } files)
        {
            return Gap(machine);
        }

        // kdump-tools leaves dump-incomplete behind when its fallback to cp succeeds.
        var broken = files
            .Where(file => IncompleteDump().IsMatch(file.Path))
            .Select(file => Path.GetDirectoryName(file.Path))
            .Except(
                files.Where(file => CompleteDump().IsMatch(file.Path)).Select(file => Path.GetDirectoryName(file.Path))
            )
            .ToList();
        return broken.Count == 0
            ? Ok($"none in {Place(machine)}")
            : Warn(
                $"{broken.Count} in {Place(machine)}: {string.Join(", ", broken.TakeLast(5))}",
                "find out why they stopped (KD03, KD13, KD22), then remove them"
            );
    }

    public static Finding LastDump(Machine machine)
    {
        if (machine.TargetState.Files is not { } files)
        {
            return Gap(machine);
        }

        const string fix = "in a maintenance window, run rasctl kdump test NODE, which crashes the node";
        if (files.Where(file => CompleteDump().IsMatch(file.Path)).MaxBy(file => file.Modified) is not { } last)
        {
            return Warn($"no complete dump of this node in {Place(machine)}", fix);
        }

        var days = Math.Max(0, (DateTime.UtcNow - last.Modified).Days);
        string[] inputs = [machine.Kdump.FilePath, machine.Image.Kernel];
        var changed = inputs.FirstOrDefault(path => machine.Files.Modified(path) > last.Modified);
        return WarnIf(
            days > TestDaysMax || changed is not null,
            $"{last.Path}, {days} days old{(changed is null ? "" : $"; {changed} has changed since")}",
            fix
        );
    }

    public static string Propagate(Machine machine) =>
        machine.IsDebian ? "kdump-config propagate" : "kdumpctl propagate";

    private static string Place(Machine machine) => TargetInspector.Describe(machine.Target);

    private static Finding Gap(Machine machine) =>
        machine.TargetState switch
        {
            { Exists: false } => Skip("the directory does not exist (KD11)"),
            { Gap: { } gap } => gap,
            _ => Unknown(
                $"{Place(machine)} was not reached",
                machine.Target.Kind == KdumpTargetKind.Ssh ? "see KD14" : "see KD10"
            ),
        };

    [GeneratedRegex(@"/(vmcore|dump)-incomplete[^/]*$")]
    private static partial Regex IncompleteDump();

    [GeneratedRegex(@"/(vmcore(\.flat)?|(vmcore|dump)\.[0-9]{12}(\.\w+)?)$")]
    private static partial Regex CompleteDump();
}
