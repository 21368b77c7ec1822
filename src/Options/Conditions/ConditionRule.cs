using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>How severe the conditions of one type are, and what clears them.</summary>
/// <param name="Severity">One of <see cref="Severities"/>, or <see cref="Off"/>.</param>
/// <param name="Clears">reboot, quiet or operator.</param>
public sealed record ConditionRule(string Severity, string Clears, int QuietSeconds = 3600)
{
    /// <summary>The severity of a rule that sets no condition.</summary>
    public const string Off = "off";

    private const int Day = 86_400;

    /// <summary>The least severe first.</summary>
    public static ImmutableArray<string> Severities { get; } = ["info", "warning", "critical"];

    /// <summary>The built-in rules, by the type of their conditions.</summary>
    public static IReadOnlyDictionary<string, ConditionRule> BuiltIn { get; } =
        new Dictionary<string, ConditionRule>
        {
            ["oops"] = new("critical", "reboot"),
            ["hard-lockup"] = new("critical", "reboot"),
            ["soft-lockup"] = OfKernelState(1800),
            ["rcu-stall"] = OfKernelState(1800),
            ["hung-task"] = OfKernelState(1800),
            ["fs-failed"] = new("critical", "reboot"),
            ["fs-error"] = new("warning", "reboot"),
            ["disk-error"] = new("warning", "quiet", Day),
            ["machine-check"] = new("critical", "operator"),
            ["hardware-error"] = new("warning", "quiet", Day),
            ["corrected-error"] = new("info", "quiet", Day),
            ["pcie-fatal"] = new("critical", "reboot"),
            ["pcie-error"] = new("warning", "quiet"),
            ["gpu-failed"] = new("critical", "reboot"),
            ["gpu-error"] = new("warning", "quiet"),
            ["gpu-reset"] = new("info", "quiet"),
            ["nic-timeout"] = new("warning", "quiet"),
            ["conntrack-full"] = OfKernelState(600),
            ["files-full"] = OfKernelState(600),
            ["pids-full"] = OfKernelState(600),
            ["process-crash"] = new("warning", "quiet"),
        };

    /// <summary>The fault cannot outlast its kernel, so a reboot also ends the quiet time.</summary>
    public bool IsKernelState { get; init; }

    private static ConditionRule OfKernelState(int quietSeconds) =>
        new("warning", "quiet", quietSeconds) { IsKernelState = true };
}
