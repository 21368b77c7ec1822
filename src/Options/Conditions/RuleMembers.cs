using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>The members of a kernel log rule, and of its condition.</summary>
internal static class RuleMembers
{
    public const int MaxLength = 500;

    private const int Day = 86_400;

    public static readonly JsonMember<string> Name = new(
        "name",
        "a unique name",
        Label("nic-firmware"),
        fallback: "",
        isRequired: true
    );

    public static readonly JsonMember<string> Pattern = new(
        "pattern",
        "the kernel messages to match",
        Text(
                $"a .NET regular expression of up to {MaxLength} characters, without lookarounds or backreferences",
                "firmware hang"
            )
            .Where(text => text.Length <= MaxLength)
    );

    public static readonly JsonMember<string> Signature = new(
        "signature",
        "the crashes to match",
        Text("the 16 hex digits of a crash signature", "0123456789abcdef")
            .Where(text => text.Length == 16 && text.All(char.IsAsciiHexDigit))
            .Select(text => text.ToLowerInvariant())
    );

    public static readonly JsonMember<string> LineSeverity = new(
        "severity",
        "the severity of a matching line that no built-in rule knows",
        Choice("fatal", "critical", "error", "warning", "notice", "info"),
        fallback: "warning"
    );

    public static readonly JsonMember<string> Note = Prose(
        "note",
        "what is shown with a match",
        "Fixed in firmware 2.4"
    );
    public static readonly JsonMember<string> Source = Prose(
        "source",
        "where the message is documented",
        "The vendor's manual"
    );

    public static readonly JsonMember<ImmutableArray<Located<string>>> Samples = new(
        "samples",
        "messages that the pattern must match",
        ListOf(
            Text("a message", ""),
            "a list of messages that the pattern matches, without timestamps",
            "[\"widget0: firmware hang\"]"
        ),
        fallback: []
    );

    public static readonly JsonMember<string> Kind = new(
        "kind",
        "the classifier's kind that the message must have",
        Choice("oops", "kernel-bug", "assertion", "hardlockup", "softlockup", "rcu-stall", "hung-task")
    );

    public static readonly JsonMember<int> MaxLevel = new(
        "max_level",
        "the least urgent syslog level to match",
        Number(0, 7, example: 3)
    );
    public static readonly JsonMember<ImmutableArray<Located<string>>> Recovers = Types(
        "recovers",
        "the conditions that a match ends"
    );
    public static readonly JsonMember<ImmutableArray<Located<string>>> Follows = Types(
        "follows",
        "the faults whose outcome a match reports"
    );
    public static readonly JsonMember<int> Ignore = new(
        "ignore_seconds",
        "how long a recovery holds off its types",
        Number(1, Day, example: 60)
    );

    public static readonly JsonMember<string> Severity = new(
        "severity",
        "the condition's severity",
        Choice([.. ConditionRule.Severities, ConditionRule.Off])
    );

    public static readonly JsonMember<string> Clears = new(
        "clears",
        "what ends the condition",
        Choice("reboot", "quiet", "operator")
    );
    public static readonly JsonMember<int> Quiet = new(
        "quiet_seconds",
        "the time without a match that ends it",
        Number(1, 30 * Day, example: 3600)
    );
    public static readonly JsonMember<bool> EndsWithBoot = new(
        "ends_with_boot",
        "a reboot also ends the quiet time",
        Flag
    );
    public static readonly JsonMember<int> Count = new(
        "count",
        "how many matches set it",
        Number(1, 1000, example: 10)
    );
    public static readonly JsonMember<int> Within = new(
        "within_seconds",
        "the period of the count",
        Number(1, 30 * Day, example: 3600)
    );
    public static readonly JsonMember<string> Type = new(
        "type",
        "another rule's type to set",
        Text("the type of a condition", "fs-failed")
    );
    public static readonly JsonMember<int> Rank = new(
        "rank",
        "a higher rank replaces an active condition's reason",
        Number(1, 9)
    );

    /// <summary>The members that define a type of condition.</summary>
    public static readonly JsonMember[] OfType = [Severity, Clears, Quiet, EndsWithBoot, Count, Within];

    public static readonly JsonMember<MemberValues> Condition = new(
        "condition",
        "the condition that a match sets",
        ObjectOf("condition", [.. OfType, Type, Rank]) with
        {
            Example = """{ "severity": "critical", "clears": "reboot" }""",
        }
    );

    public static JsonType<MemberValues> Rule { get; } =
        ObjectOf(
            "rule",
            [
                Name,
                Pattern,
                Signature,
                LineSeverity,
                Note,
                Source,
                Samples,
                Condition,
                Kind,
                MaxLevel,
                Recovers,
                Ignore,
                Follows,
            ],
            Check
        );

    /// <summary>The rule matches nothing itself, and changes the built-in type of its name.</summary>
    public static bool IsTypeOnly(MemberValues rule) =>
        rule.Has(Condition) && !new JsonMember[] { Pattern, Kind, Signature, Recovers }.Any(rule.Has);

    private static JsonMember<string> Prose(string name, string what, string example) =>
        new(
            name,
            what,
            Text($"a text of 1 to {MaxLength} characters", example)
                .Select(text => text.Trim())
                .Where(text => text.Length is > 0 and <= MaxLength),
            fallback: ""
        );

    private static JsonMember<ImmutableArray<Located<string>>> Types(string name, string what) =>
        new(name, what, NonEmptyList(Text("a type", ""), "a list of condition types", "[\"fs-failed\"]"), fallback: []);

    private static void Check(MemberValues rule)
    {
        var isTypeOnly = IsTypeOnly(rule);
        var hasCondition = rule.Has(Recovers) || rule.Has(Condition);
        if (isTypeOnly)
        {
            rule.Refuse(
                LineSeverity,
                "does not apply to the rule's condition",
                "severity inside condition",
                "move it there"
            );
            rule.Get(Condition)?.Refuse(Type, "applies only to a rule that matches", "a pattern", "remove it");
            rule.Get(Condition)?.Refuse(Rank, "applies only to a rule that matches", "a pattern", "remove it");
        }
        else if ((rule.Has(Pattern) || rule.Has(Kind)) == rule.Has(Signature))
        {
            rule.Refuse("has both or neither of pattern and signature", "exactly one", "write one rule for each");
        }

        if (!isTypeOnly && !rule.Has(Recovers) && !rule.Has(Source) && !rule.Has(Note))
        {
            rule.Refuse("has no \"note\"", Note.Form.Expected, $"add \"note\": {Note.Form.Example}");
        }

        if (hasCondition)
        {
            rule.Refuse(
                Signature,
                "does not apply to the rule's condition",
                "a pattern",
                "match the kernel message, or remove condition"
            );
        }

        if (!rule.Has(Recovers))
        {
            rule.Refuse(Ignore, "applies only to a recovery", "recovers", "remove it");
        }

        if (isTypeOnly || !hasCondition)
        {
            foreach (var filter in new JsonMember[] { Kind, MaxLevel, Follows })
            {
                rule.Refuse(
                    filter,
                    "applies only to a message that sets or ends a condition",
                    "a pattern, and condition or recovers",
                    "add what is missing"
                );
            }
        }
    }
}
