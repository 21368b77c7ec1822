using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.Kdump;

/// <summary>Reads /etc/kdump.conf (RHEL, Fedora, openEuler).</summary>
public static partial class KdumpConfReader
{
    /// <summary>Where kdump looks for it.</summary>
    public const string FilePath = "/etc/kdump.conf";

    /// <summary>True for a directive that names a dump target.</summary>
    public static bool IsTarget(string directive) =>
        directive is "raw" or "nfs" or "ssh" or "ext2" or "ext3" or "ext4" or "xfs" or "btrfs" or "minix" or "virtiofs";

    /// <summary>Parses the file's text. Never throws; see <see cref="KdumpConfig.Problems"/>.</summary>
    public static KdumpConfig Parse(string text) => Parse(text, KdumpScripts.Upstream);

    /// <summary>Parses the text, and reports the problems that these scripts have with it.</summary>
    public static KdumpConfig Parse(string text, KdumpScripts scripts)
    {
        List<KdumpSetting> settings = [];
        List<KdumpProblem> problems = [];
        Dictionary<string, int> firstLines = [];
        (KdumpTarget Value, int Line)? target = null;
        var number = 0;
        foreach (var line in text.Split('\n'))
        {
            number++;
            // kdump cuts at # even inside quotes.
            var parts = line.Split('#')[0].Trim().Split([' ', '\t'], 2, StringSplitOptions.TrimEntries);
            var name = parts[0];
            if (name.Length == 0)
            {
                continue;
            }

            var value = parts.ElementAtOrDefault(1) ?? "";
            value = value is ['"', .. var inner, '"'] ? inner : value;
            settings.Add(new(name, value, number, number));
            var problem =
                line[0] is ' ' or '\t' && scripts.RejectsIndentation
                    ? $"remove the blanks before {Cut(name)}"
                    : Validate(name, value);
            if (problem is null && Unknown(name, scripts) is { } unknown)
            {
                problems.Add(new(number, unknown, scripts.RejectsUnknown) { IsIgnored = !scripts.RejectsUnknown });
                continue;
            }

            var key = name == "default" ? "failure_action" : name;
            if (!firstLines.TryAdd(key, number) && (scripts.RejectsRepeats || key is "path" or "failure_action"))
            {
                problem ??= $"{key} is already set on line {firstLines[key]}";
            }

            if (TargetOf(name, value) is { } found)
            {
                problem ??= target is { } first ? $"a second dump target; the first is on line {first.Line}" : null;
                target ??= (found, number);
            }

            if (problem is not null)
            {
                problems.Add(new(number, problem));
            }
        }

        string? Get(string name) => KdumpConfig.ValueOf(settings, name);
        if (Get("force_rebuild") == "1" && Get("force_no_rebuild") == "1")
        {
            problems.Add(new(firstLines["force_no_rebuild"], "force_rebuild and force_no_rebuild are both 1"));
        }

        var result = (target?.Value ?? new(KdumpTargetKind.Local, "", "")) with
        {
            Path = Get("path") ?? KdumpConfig.DefaultDirectory,
        };
        var flatten = result.Kind is KdumpTargetKind.Ssh or KdumpTargetKind.Raw ? " -F" : "";
        var collector = Get("core_collector") ?? $"makedumpfile -l --message-level 7 -d 31{flatten}";
        return new(KdumpFlavor.KdumpConf, [.. settings], [.. problems], result, collector);
    }

    private static KdumpTarget? TargetOf(string name, string value) =>
        name switch
        {
            "raw" => new(KdumpTargetKind.Raw, value, ""),
            "nfs" => new(KdumpTargetKind.Nfs, value, ""),
            "ssh" => new(KdumpTargetKind.Ssh, value, ""),
            "dracut_args" when Mount().Match(value) is { Success: true } mount => new(
                mount.Groups[2].Value is "nfs" or "nfs4" ? KdumpTargetKind.Nfs : KdumpTargetKind.Device,
                mount.Groups[1].Value,
                ""
            ),
            _ => IsTarget(name) ? new(KdumpTargetKind.Device, value, "") : null,
        };

    private static string? Validate(string name, string value)
    {
        string? OneOf(params string[] allowed) =>
            allowed.Contains(value) ? null : $"{name} must be one of {string.Join(", ", allowed)}";
        var required = value.Length == 0 ? $"{name} needs a value" : null;
        return name switch
        {
            "nfs" => value.IndexOf(":/", StringComparison.Ordinal) > 0 ? null : "nfs must be HOST:/EXPORT",
            "ssh" => value.Split('@') is [{ Length: > 0 }, .., { Length: > 0 }] ? null : "ssh must be USER@HOST",
            "failure_action" or "default" => OneOf("reboot", "halt", "poweroff", "shell", "dump_to_rootfs"),
            "final_action" => OneOf("reboot", "halt", "poweroff"),
            "force_rebuild" or "force_no_rebuild" => OneOf("0", "1"),
            "auto_reset_crashkernel" => OneOf("yes", "no"),
            "dracut_args" => Mount().Count(value) > 1 ? "dracut_args has more than one --mount" : required,
            _ => IsCommon(name) ? required : null,
        };
    }

    private static bool IsCommon(string name) =>
        IsTarget(name)
        || name is "sshkey" or "path" or "core_collector" or "extra_bins" or "extra_modules" or "dracut_args"
        || name is "kdump_pre" or "kdump_post" or "kdump_emergency" or "fence_kdump_args" or "fence_kdump_nodes"
        || name is "failure_action" or "default" or "final_action" or "force_rebuild" or "force_no_rebuild"
        || name is "auto_reset_crashkernel";

    private static string? Unknown(string name, KdumpScripts scripts) =>
        IsCommon(name) || scripts.VendorDirectives.Contains(name) ? null
        : name is "net" or "options" or "link_delay" or "disk_timeout" or "debug_mem_level" or "blacklist"
            ? $"{name} is no longer supported"
        : $"unknown directive {Cut(name)}";

    private static string Cut(string name) => name[..Math.Min(name.Length, 40)];

    [GeneratedRegex("""--mount[\s=]+["']([^\s"']+)\s+[^\s"']+\s+([^\s"']+)""")]
    private static partial Regex Mount();
}
