using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Node.Conditions;
using ClusterRas.Options;

namespace ClusterRas.Node.Sources.Kmsg;

/// <summary>Decides which kernel messages are faults of the node. <see cref="ConditionRule.BuiltIn"/> says how severe each type is.</summary>
internal sealed partial class KernelFaultRules(ImmutableArray<SiteRule> siteRules)
{
    private const int ErrorLevel = 3;
    private const ulong UncorrectedBit = 1UL << 61;

    private readonly SiteRule[] patterns =
    [
        .. siteRules.Where(rule => rule is { Pattern: not null, Condition: not null }),
    ];

    /// <summary>Messages about a user's process, which quote names that the user chose.</summary>
    [GeneratedRegex(
        @"\[\d+\]: (?:segfault|unhandled|illegal instruction|bus error) | invoked oom-killer: "
            + @"|^(?:traps: .*\[\d+\] |audit: |Memory cgroup |oom-kill:|oom_reaper: |\[ *\d+\] )"
    )]
    private static partial Regex AboutProcess { get; }

    /// <summary>Removable media, and devices that are backed by a user's file or server.</summary>
    [GeneratedRegex(@"^(?:sr|fd|loop|nbd)\d")]
    private static partial Regex UserDevice { get; }

    /// <summary>A healthy disk that lacks an optional command, or is reserved by another host.</summary>
    [GeneratedRegex(@"critical nexus error|critical target error.*\((?:DISCARD|WRITE_ZEROES|WRITE_SAME)\)")]
    private static partial Regex RefusedCommand { get; }

    [GeneratedRegex(
        "Remounting filesystem read-only|forced readonly|Shutting down|has been shut down|uncorrectable I/O"
    )]
    private static partial Regex FileSystemDown { get; }

    /// <summary>Only build options follow the counter of a real oops.</summary>
    [GeneratedRegex(@"^[^\[]*\[#\d+\][A-Z0-9_ ]*$")]
    private static partial Regex DieLine { get; }

    /// <summary>Jobs, containers and sessions are in scopes, or further down.</summary>
    [GeneratedRegex(@"^/system\.slice/[^/]+\.service$")]
    private static partial Regex SystemService { get; }

    /// <summary>The fault that a record reports, or null. A site's pattern takes precedence over the built-in rules.</summary>
    public Fault? Find(KmsgRecord record, in ClassifiedLine line)
    {
        var fault =
            FindSiteFault(record.Text)
            ?? (Identify(record, line) is var (type, subject) ? new Fault(type, Subject(subject), record.Text) : null);
        return fault is null || AboutProcess.IsMatch(record.Text) ? null : fault;
    }

    private static (string Type, string Subject)? Identify(KmsgRecord record, in ClassifiedLine line) =>
        line.Kind switch
        {
            // These are short enough to be the name of a process, with which many warnings begin.
            "oops" when line["sub"] == "die" && !DieLine.IsMatch(record.Text) => null,
            "assertion" when record.Level > ErrorLevel => null,
            "fs-error" when record is { Level: > ErrorLevel, Text: ['X', 'F', 'S', ..] } => null,

            "oops" or "kernel-bug" or "assertion" => ("oops", ""),
            "hardlockup" => ("hard-lockup", ""),
            "softlockup" => ("soft-lockup", ""),
            "rcu-stall" or "hung-task" or "conntrack-full" or "files-full" => (line.Kind, ""),
            "pids-limit" when SystemService.IsMatch(line["cgroup"]) => ("pids-full", Path.GetFileName(line["cgroup"])),
            "fs-error" or "io-error" when line["dev"].Length == 0 || UserDevice.IsMatch(line["dev"]) => null,
            "fs-error" => (FileSystemDown.IsMatch(record.Text) ? "fs-failed" : "fs-error", line["dev"]),
            "io-error" or "nvme-down" when !RefusedCommand.IsMatch(record.Text) => ("disk-error", line["dev"]),
            "netdev-watchdog" or "nic-hang" => ("nic-timeout", line["dev"]),

            // The driver names a GPU with and without its PCI function.
            _ when GpuType(record, line) is { } type => (type, line["device"].Split('.')[0].ToLowerInvariant()),
            _ => IdentifyHardware(line),
        };

    private static (string Type, string Subject)? IdentifyHardware(in ClassifiedLine line) =>
        (line.Kind, line.Severity) switch
        {
            ("mce" or "serror" or "nmi-serr" or "edac-ue" or "ghes-severity", "critical" or "fatal") => (
                "machine-check",
                line["dimm"]
            ),
            ("ghes-severity", "error") => ("hardware-error", ""),
            ("mce", _) when IsUncorrected(line["status"]) => ("hardware-error", ""),
            ("mce" or "mce-logged" or "edac-ce", _) => ("corrected-error", line["dimm"]),
            ("ghes-severity", _) when line["level"] == "corrected" => ("corrected-error", ""),
            ("pcie-aer", "critical") => ("pcie-fatal", line["device"]),
            ("pcie-aer", "error") => ("pcie-error", line["device"]),
            ("pcie-aer", _) => ("corrected-error", line["device"]),
            _ => null,
        };

    private static string? GpuType(KmsgRecord record, in ClassifiedLine line) =>
        (line.Kind, line.Severity, line["code"]) switch
        {
            // The Xids that NVIDIA's device plugin attributes to applications.
            ("gpu-xid", "warning", _) or ("gpu-xid", _, "68" or "109") => null,
            ("gpu-xid" or "gpu-lost", "critical", _) => "gpu-failed",
            ("gpu-sxid", _, _) when record.Text.Contains(", Fatal,", StringComparison.Ordinal) => "gpu-failed",
            ("gpu-xid" or "gpu-sxid", _, _) => "gpu-error",
            ("gpu-hang", _, _) => "gpu-reset",
            _ => null,
        };

    private static bool IsUncorrected(string status) =>
        ulong.TryParse(status, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var bits)
        && (bits & UncorrectedBit) != 0;

    // The subject is a key, so it must come back from the log unchanged.
    private static string Subject(string text) =>
        string.Concat(text.Trim().Take(Protocol.Condition.MaxLabelBytes).Select(c => c is > ' ' and <= '~' ? c : '_'));

    private Fault? FindSiteFault(string message)
    {
        foreach (var rule in patterns)
        {
            if (rule.Pattern!.Match(message) is { Success: true } match)
            {
                return new(rule.Name, Subject(match.Groups["subject"].Value), $"{message} ({rule.Note})");
            }
        }

        return null;
    }
}
