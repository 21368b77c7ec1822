using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;
using static ClusterRas.Options.RuleMembers;

namespace ClusterRas.Options;

/// <summary>Reads what the rules of one file say about conditions.</summary>
/// <param name="builtIn">Null: this is the file that defines them.</param>
internal sealed class ConditionRuleReader(IReadOnlyDictionary<string, ConditionRule>? builtIn, ProblemList problems)
{
    /// <summary>The types of release 0.3.0. A site may have used any later type's name already, and its rule then replaces that type.</summary>
    private static readonly string[] Reserved = (
        "check quarantine oops hard-lockup soft-lockup rcu-stall hung-task fs-failed fs-error disk-error machine-check "
        + "hardware-error corrected-error pcie-fatal pcie-error gpu-failed gpu-error gpu-reset nic-timeout "
        + "conntrack-full files-full pids-full process-crash"
    ).Split(' ');

    private readonly List<Located<string>> references = [];

    public SiteRule Read(SiteRule rule, MemberValues written)
    {
        references.AddRange([.. written.Get(Recovers), .. written.Get(Follows)]);
        if (written.Get(Condition) is not { } condition)
        {
            return rule;
        }

        var isTypeOnly = IsTypeOnly(written);
        rule = rule with { Rank = condition.Get(Rank) };
        if (isTypeOnly || condition.Find(RuleMembers.Type) is not { } type)
        {
            var defaults = DefaultsOf(rule.Name, isTypeOnly, condition.Tree.Offset);
            return rule with { Sets = isTypeOnly ? null : rule.Name, Condition = ReadType(condition, defaults) };
        }

        references.Add(type);
        foreach (var member in OfType.Where(condition.Has))
        {
            condition.Refuse(
                $"has both type and {member.Name}",
                "only rank beside type",
                $"remove type, or set {member.Name} in a rule named {Spelling.Shown(type.Value)}"
            );
        }

        return rule with
        {
            Sets = type.Value,
        };
    }

    /// <summary>A rule may name a type that a later one defines.</summary>
    public void CheckReferences(IEnumerable<SiteRule> rules)
    {
        var own = rules.Where(rule => rule.Condition is not null).Select(rule => rule.Name);
        var types = own.Union(builtIn?.Keys ?? []).ToList();
        foreach (var reference in references.Where(reference => !types.Contains(reference.Value)))
        {
            problems.Add(
                reference.At,
                Option,
                $"{Spelling.Shown(reference.Value)} is not the type of a condition",
                "a built-in type, or the name of a rule in this file that has its own condition",
                JsonTypes.DidYouMean(reference.Value, types) ?? "rasctl classify --list-rules shows the built-in types"
            );
        }
    }

    private ConditionRule DefaultsOf(string name, bool isTypeOnly, int offset)
    {
        var plain = new ConditionRule("warning", "quiet");
        if (builtIn is null || name.Length == 0)
        {
            return plain;
        }

        if (isTypeOnly && !builtIn.ContainsKey(name))
        {
            problems.Add(
                offset,
                Option,
                $"rule {name} has no pattern, and is not a built-in condition",
                $"one of {string.Join(", ", builtIn.Keys)}",
                JsonTypes.DidYouMean(name, builtIn.Keys) ?? "add a pattern"
            );
        }
        else if (!isTypeOnly && Reserved.Contains(name))
        {
            problems.Add(offset, Option, $"{name} is a built-in condition", "a new name", "rename the rule");
        }

        return isTypeOnly ? builtIn.GetValueOrDefault(name, plain) : plain;
    }

    private static ConditionRule ReadType(MemberValues condition, ConditionRule defaults)
    {
        var type = defaults with
        {
            Severity = condition.Find(Severity)?.Value ?? defaults.Severity,
            Clears = condition.Find(Clears)?.Value ?? (condition.Has(Quiet) ? "quiet" : defaults.Clears),
            QuietSeconds = condition.Find(Quiet)?.Value ?? defaults.QuietSeconds,
            IsKernelState = condition.Find(EndsWithBoot)?.Value ?? defaults.IsKernelState,
            Count = condition.Find(Count)?.Value ?? defaults.Count,
            WithinSeconds = condition.Find(Within)?.Value ?? defaults.WithinSeconds,
        };
        if (type.Count == 1)
        {
            condition.Refuse(Within, "has no effect", "a count above 1", "add \"count\": 10");
        }

        if (type.Clears != "quiet")
        {
            condition.Refuse(
                Quiet,
                $"is set, but clears is {type.Clears}",
                "\"clears\": \"quiet\"",
                "remove one of the two"
            );
            condition.Refuse(EndsWithBoot, "has no effect", "\"clears\": \"quiet\"", "remove it");
        }

        return type;
    }
}
