using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterRas.Schedulers;

/// <summary>A record of <c>scontrol show node</c>.</summary>
/// <remarks>The flags and reasons are those of Slurm 22.05 and 26.05: slurm_protocol_defs.c, node_mgr.c and proc_req.c.</remarks>
internal sealed partial record SlurmNode(string Name, string Reason, bool IsDown) : SchedulerNode(Name)
{
    private const string NameKey = "NodeName=";
    private const string Indent = "   ";
    private const string ReasonIndent = "          ";

    /// <summary>Slurm wrote the reason because the reboot order had none.</summary>
    public bool HasDefaultReason => Reason is "" or "reboot requested" or "Reboot ASAP";

    public bool IsCloud { get; private init; }

    /// <exception cref="SchedulerException">A record has no state.</exception>
    public static IReadOnlyList<SlurmNode> Parse(string output) =>
        [.. $"\n{output}".Split($"\n{NameKey}").Skip(1).Select(static record => ParseRecord(record.Split('\n')))];

    private static SlurmNode ParseRecord(string[] lines)
    {
        var name = lines[0].Split(' ')[0];
        var state = Value("State")?.Split(' ')[0]
            ?? throw new SchedulerException($"scontrol shows no state for {name}");
        var reason = Signature().Replace(Value("Reason") ?? "", "");
        var moreLines = lines
            .SkipWhile(static line => !line.StartsWith($"{Indent}Reason=", StringComparison.Ordinal))
            .Skip(1)
            .TakeWhile(static line => line.StartsWith(ReasonIndent, StringComparison.Ordinal))
            .Select(static line => line[ReasonIndent.Length..]);
        var hasBooted = long.TryParse(Value("BootTime")?.Split(' ')[0], CultureInfo.InvariantCulture, out var booted);
        var node = Of(name, state, string.Join('\n', [reason, .. moreLines]));

        // scontrol shows it only while a reboot is pending. Any next state removes a drain, even a later one.
        var resumes = Value("NextState")?.StartsWith("DOWN", StringComparison.Ordinal) is { } staysDown
            ? !staysDown
            : (bool?)null;
        var flags = state.Split('+');
        return node with
        {
            ReturnsFromReboot =
                state.Contains("REBOOT_ISSUED", StringComparison.Ordinal) && (resumes ?? !flags.Contains("DRAIN")),
            UpSinceUnixMs = hasBooted ? booted * 1000 : null,

            ResumesAfterReboot = resumes == true,
        };

        string? Value(string key)
        {
            var start = $"{Indent}{key}=";
            return Array.Find(lines, line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..];
        }
    }

    private static SlurmNode Of(string name, string state, string reason)
    {
        var flags = state.Split('+').Select(static flag => flag.TrimEnd('*')).ToHashSet();
        var hasJobs = flags.Overlaps(["ALLOCATED", "MIXED"]);
        var node = new SlurmNode(name, reason, flags.Contains("DOWN"))
        {
            Mark = SlurmReason.Read(reason),
            Order = OrderOf(flags),
            IsOutOfService = flags.Overlaps(["DOWN", "DRAIN", "FAIL", "FUTURE"]),
            IsCloud = flags.Contains("CLOUD"),
            HasJobs = hasJobs,
            Status =
                flags.Contains("DOWN") ? "down"
                : flags.Contains("FUTURE") ? "future"
                : hasJobs ? "draining"
                : "drained",
            ReleaseCommand = $"scontrol update NodeName={name} State=RESUME",
            IsRebootPending = flags.Overlaps(["REBOOT_REQUESTED", "REBOOT_ISSUED"]),
            DrainEndsJobs = hasJobs && flags.Overlaps(["POWERING_UP", "POWERED_DOWN"]),
            IsPoweredDown = flags.Overlaps(["POWERING_DOWN", "POWERED_DOWN"]),
            IsBooting = flags.Overlaps(["POWERING_UP", "REBOOT_ISSUED"]),
            CanReboot =
                flags.Contains("IDLE")
                && flags.IsSubsetOf(["IDLE", "DRAIN", "CLOUD", "DYNAMIC_NORM", "DYNAMIC_FUTURE", "PLANNED"]),
        };

        // Without slurmdbd, Slurm 23.11 to 25.11 keeps the reason of a node that has returned to service.
        if (node is { Mark: not null, IsOutOfService: false, Order: null })
        {
            return node with { Mark = null, Reason = "" };
        }

        if (node is { IsOutOfService: true, Mark: null })
        {
            node = node with { Foreign = ForeignOf(node) };
        }

        // A plain reboot order has a reason too, but the node takes jobs until it happens to be idle.
        var isOrderOnly = flags.Contains("REBOOT_REQUESTED") && node.HasDefaultReason;
        return node is { IsOutOfService: true, Mark: null } && !isOrderOnly
            ? node with
            {
                HeldFor = reason.Length > 0 ? reason : state,
                WasMarked = reason.Contains("ClusterRas ", StringComparison.Ordinal),
            }
            : node;
    }

    private static ForeignHold ForeignOf(SlurmNode node)
    {
        const string Rebooted = " : reboot complete";
        var isLeftDown = node.Reason.EndsWith(Rebooted, StringComparison.Ordinal);
        var isSilent = node.Reason == "Not responding";
        var reason = PlainText.Of(
            isLeftDown ? $"left down after its reboot, for {node.Reason[..^Rebooted.Length]}" : node.Reason
        );
        return new(reason, node.IsRebootPending ? "" : node.ReleaseCommand)
        {
            MayEndByItself = isSilent || node.IsRebootPending,
            FollowsDowntime = isSilent || isLeftDown || node.Reason == "Node unexpectedly rebooted",
        };
    }

    private static string? OrderOf(HashSet<string> flags)
    {
        if (flags.Overlaps(["REBOOT_REQUESTED", "REBOOT_ISSUED"]))
        {
            return "a reboot is pending";
        }

        if (flags.Contains("POWER_DOWN"))
        {
            return "a power-down is pending";
        }

        return flags.Contains("INVALID_REG") ? "Slurm has rejected its registration" : null;
    }

    [GeneratedRegex(@" \[[^\[\]]*@[^\[\]]*\]\s*\z")]
    private static partial Regex Signature();
}
