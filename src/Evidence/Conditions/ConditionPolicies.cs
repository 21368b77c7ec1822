using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Conditions;

/// <param name="Severity">For a check: that of a run without a result.</param>
/// <param name="PeriodMs">The quiet time, or the interval of a check.</param>
public sealed record ConditionPolicy(
    ConditionSeverity Severity,
    ConditionClearing Clearing,
    long PeriodMs,
    bool EndsWithBoot
)
{
    /// <summary>The occurrences within <see cref="WithinMs"/> that set the condition.</summary>
    public int Count { get; init; } = 1;

    public long WithinMs { get; init; }
}

/// <summary>The rules in force on this node: the built-in ones as the site has changed them, the site's own, and its checks.</summary>
public sealed class ConditionPolicies
{
    private readonly Dictionary<string, ConditionPolicy?> byType;
    private readonly Dictionary<string, ConditionPolicy> byCheck;

    public ConditionPolicies(IEnumerable<SiteRule> rules, IEnumerable<CheckSetting> checks)
    {
        byType = ConditionRule.BuiltIn.ToDictionary(rule => rule.Key, rule => Of(rule.Value));
        foreach (var rule in rules.Where(rule => rule.Condition is not null))
        {
            byType[rule.Name] = Of(rule.Condition!);
        }

        byCheck = checks.ToDictionary(
            check => check.Name,
            check => new ConditionPolicy(
                Capped(SeverityOf(check.UnknownSeverity), check),
                ConditionClearing.Check,
                check.IntervalSeconds * 1000L,
                EndsWithBoot: false
            )
        );
    }

    public static ConditionSeverity Capped(ConditionSeverity severity, CheckSetting check) =>
        SeverityOf(check.MaxSeverity) is var max && max < severity ? max : severity;

    /// <summary>Null: the rule or check is off, or does not exist.</summary>
    public ConditionPolicy? Find(string type, string subject) =>
        type == Fault.Check ? byCheck.GetValueOrDefault(subject) : byType.GetValueOrDefault(type);

    private static ConditionSeverity SeverityOf(string name) => Enum.Parse<ConditionSeverity>(name, ignoreCase: true);

    private static ConditionPolicy? Of(ConditionRule rule) =>
        rule.Severity == ConditionRule.Off
            ? null
            : new(
                SeverityOf(rule.Severity),
                rule.Clears switch
                {
                    "reboot" => ConditionClearing.Reboot,
                    "quiet" => ConditionClearing.QuietTime,
                    _ => ConditionClearing.Operator,
                },
                rule.QuietSeconds * 1000L,
                rule is { Clears: "reboot" } or { Clears: "quiet", IsKernelState: true }
            )
            {
                Count = rule.Count,
                WithinMs = rule.WithinSeconds * 1000L,
            };
}
