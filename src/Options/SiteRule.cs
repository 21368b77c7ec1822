using System.Text.RegularExpressions;

namespace ClusterRas.Options;

/// <summary>A known issue, recognized by a kernel message or by a crash signature.</summary>
/// <param name="Severity">Of a matching line that no built-in rule knows.</param>
public sealed record SiteRule(string Name, Regex? Pattern, string? Signature, string Severity, string Note)
{
    /// <summary>The condition that a matching message sets. Without a pattern, it replaces the built-in rule of this name.</summary>
    public ConditionRule? Condition { get; init; }
}
