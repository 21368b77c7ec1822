using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace ClusterRas.Options;

/// <summary>A known issue, recognized by a kernel message or by a crash signature.</summary>
/// <param name="Severity">Of a matching line that no built-in rule knows.</param>
public sealed record SiteRule(string Name, Regex? Pattern, string? Signature, string Severity, string Note)
{
    /// <summary>The condition that a matching message sets. Without a pattern, it replaces the built-in rule of this name.</summary>
    public ConditionRule? Condition { get; init; }

    /// <summary>The type of the condition that a matching message sets: the rule's own, or another that it names.</summary>
    public string? Sets { get; init; }

    /// <summary>A message of a higher rank replaces the reason of an active condition.</summary>
    public int Rank { get; init; }

    /// <summary>The classifier's kind that the message must have; null: any.</summary>
    public string? Kind { get; init; }

    /// <summary>The least urgent syslog level that the message may have; null: any.</summary>
    public int? MaxLevel { get; init; }

    /// <summary>The types whose condition a matching message ends.</summary>
    public ImmutableArray<string> Recovers { get; init; } = [];

    /// <summary>How long after a recovery its types are not set again for that subject.</summary>
    public int IgnoreSeconds { get; init; }

    /// <summary>The message reports the outcome of the last fault of these types, and has that fault's subject.</summary>
    public ImmutableArray<string> Follows { get; init; } = [];

    public string Source { get; init; } = "";

    public ImmutableArray<string> Samples { get; init; } = [];

    public bool IsBuiltIn { get; init; }

    /// <summary>It matches no message, and only says how a type behaves.</summary>
    public bool IsTypeOnly => Condition is not null && Pattern is null && Kind is null;

    /// <summary>A line that matches is a known issue, which a recovery is not.</summary>
    public bool MarksKnownIssue => Note.Length > 0 && Kind is null && (Sets is not null || Recovers.IsEmpty);
}
