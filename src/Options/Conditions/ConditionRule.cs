using System.Collections.Immutable;

namespace ClusterRas.Options;

/// <summary>How severe the conditions of one type are, and what clears them.</summary>
/// <param name="Severity">One of <see cref="Severities"/>, or <see cref="Off"/>.</param>
/// <param name="Clears">reboot, quiet or operator.</param>
public sealed record ConditionRule(string Severity, string Clears, int QuietSeconds = 3600)
{
    /// <summary>The severity of a rule that sets no condition.</summary>
    public const string Off = "off";

    /// <summary>The least severe first.</summary>
    public static ImmutableArray<string> Severities { get; } = ["info", "warning", "critical"];

    /// <summary>The built-in rules, by the type of their conditions.</summary>
    public static IReadOnlyDictionary<string, ConditionRule> BuiltIn => BuiltInConditions.Types;

    /// <summary>The fault cannot outlast its kernel, so a reboot also ends the quiet time.</summary>
    public bool IsKernelState { get; init; }

    /// <summary>The occurrences within <see cref="WithinSeconds"/> that set the condition.</summary>
    public int Count { get; init; } = 1;

    public int WithinSeconds { get; init; } = 3600;
}
