using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Reads the <c>condition</c> of a site rule.</summary>
internal static class ConditionRuleReader
{
    public static readonly JsonMemberForm Form = new(
        "condition",
        "an object with some of severity, clears and quiet_seconds",
        """{ "severity": "critical", "clears": "reboot" }""",
        Required: false
    );

    private static readonly ChoiceMember Severity = new("severity", [.. ConditionRule.Severities, ConditionRule.Off]);
    private static readonly ChoiceMember Clears = new("clears", ["reboot", "quiet", "operator"]);
    private static readonly NumberMember Quiet = new("quiet_seconds", 30 * 86_400, 3600);

    /// <param name="isOverride">The rule matches nothing itself, and changes the built-in rule of its name.</param>
    public static ConditionRule Read(JsonTree.Object tree, string? name, bool isOverride, ProblemList problems)
    {
        var builtIn = ConditionRule.BuiltIn.GetValueOrDefault(name ?? "");
        if (name is not null && isOverride && builtIn is null)
        {
            problems.Add(
                tree.Offset,
                Option,
                $"rule {name} has no pattern, and is not a built-in condition",
                $"one of {string.Join(", ", ConditionRule.BuiltIn.Keys)}",
                Spelling.Closest(name, ConditionRule.BuiltIn.Keys) is { } guess
                    ? $"did you mean \"{guess}\"?"
                    : "add a pattern"
            );
        }
        else if (!isOverride && (builtIn is not null || name is "check" or "quarantine"))
        {
            problems.Add(tree.Offset, Option, $"{name} is a built-in condition", "a new name", "rename the rule");
        }

        var members = new MemberReader(
            new JsonMembers(tree, Form.Name, [Severity.Form, Clears.Form, Quiet.Form], problems),
            problems
        );
        var (clears, quiet) = (members.Read(Clears), members.Read(Quiet));
        if (quiet is not null && clears is not (null or "quiet"))
        {
            problems.Add(
                tree.Offset,
                Option,
                $"condition has quiet_seconds, but clears is {clears}",
                "\"clears\": \"quiet\"",
                "remove one of the two"
            );
        }

        var defaults = builtIn ?? new("warning", "quiet");
        return defaults with
        {
            Severity = members.Read(Severity) ?? defaults.Severity,
            Clears = clears ?? (quiet is null ? defaults.Clears : "quiet"),
            QuietSeconds = quiet ?? defaults.QuietSeconds,
        };
    }
}
