using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Reads what the rules of one file say about conditions.</summary>
/// <param name="builtIn">Null: this is the file that defines them.</param>
internal sealed class ConditionRuleReader(IReadOnlyDictionary<string, ConditionRule>? builtIn, ProblemList problems)
{
    private const int Day = 86_400;

    public static readonly JsonMemberForm Form = new(
        "condition",
        "an object with some of severity, clears, quiet_seconds, ends_with_boot, count, within_seconds, type and rank",
        """{ "severity": "critical", "clears": "reboot" }""",
        Required: false
    );

    public static readonly ChoiceMember Kind = new(
        "kind",
        ["oops", "kernel-bug", "assertion", "hardlockup", "softlockup", "rcu-stall", "hung-task"]
    );

    public static readonly JsonMemberForm Recovers = TypeList("recovers");

    private static readonly JsonMemberForm Follows = TypeList("follows");
    private static readonly JsonMemberForm MaxLevel = new("max_level", "a syslog level, 0 to 7", "3", Required: false);
    private static readonly NumberMember Ignore = new("ignore_seconds", Day, 60);

    private static readonly ChoiceMember Severity = new("severity", [.. ConditionRule.Severities, ConditionRule.Off]);
    private static readonly ChoiceMember Clears = new("clears", ["reboot", "quiet", "operator"]);
    private static readonly NumberMember Quiet = new("quiet_seconds", 30 * Day, 3600);
    private static readonly JsonMemberForm EndsWithBoot = new("ends_with_boot", "true or false", "true", false);
    private static readonly NumberMember Count = new("count", 1000, 10);
    private static readonly NumberMember Within = new("within_seconds", 30 * Day, 3600);
    private static readonly JsonMemberForm Type = new("type", "the type of a condition", "\"fs-failed\"", false);
    private static readonly NumberMember Rank = new("rank", 9, 1);

    /// <summary>The types of release 0.3.0. A site may have used any later type's name already, and its rule then replaces that type.</summary>
    private static readonly string[] Reserved = (
        "check quarantine oops hard-lockup soft-lockup rcu-stall hung-task fs-failed fs-error disk-error machine-check "
        + "hardware-error corrected-error pcie-fatal pcie-error gpu-failed gpu-error gpu-reset nic-timeout "
        + "conntrack-full files-full pids-full process-crash"
    ).Split(' ');

    private readonly List<JsonTree.Text> references = [];

    /// <summary>The members that a rule can have for conditions.</summary>
    public static JsonMemberForm[] Forms => [Form, Kind.Form, MaxLevel, Recovers, Ignore.Form, Follows];

    /// <param name="isTypeOnly">The rule matches nothing itself, and changes the built-in type of its name.</param>
    public SiteRule Read(SiteRule rule, JsonMembers members, int offset, bool isTypeOnly)
    {
        var reader = new MemberReader(members, problems);
        rule = rule with
        {
            Kind = reader.Read(Kind),
            MaxLevel = members.GetNumber(MaxLevel, 7, Option),
            Recovers = ReadTypes(members, Recovers),
            IgnoreSeconds = reader.Read(Ignore) ?? 0,
            Follows = ReadTypes(members, Follows),
        };
        var condition = members.Get<JsonTree.Object>(Form);
        if (rule is { IgnoreSeconds: > 0, Recovers.IsEmpty: true })
        {
            problems.Add(offset, Option, "ignore_seconds applies only to a recovery", "recovers", "remove it");
        }

        var hasFilter = rule.Kind is not null || rule.MaxLevel is not null || !rule.Follows.IsEmpty;
        if (hasFilter && (isTypeOnly || (condition is null && rule.Recovers.IsEmpty)))
        {
            problems.Add(
                offset,
                Option,
                "kind, max_level and follows apply only to a message that sets or ends a condition",
                "a pattern, and condition or recovers",
                "add what is missing"
            );
        }

        return condition is null ? rule : ReadCondition(rule, condition, isTypeOnly);
    }

    /// <summary>A rule may name a type that a later one defines.</summary>
    public void CheckReferences(IEnumerable<SiteRule> rules)
    {
        var own = rules.Where(rule => rule.Condition is not null).Select(rule => rule.Name);
        var types = own.Union(builtIn?.Keys ?? []).ToList();
        foreach (var reference in references.Where(reference => !types.Contains(reference.Value)))
        {
            problems.Add(
                reference.Offset,
                Option,
                $"{reference.Shown} is not the type of a condition",
                "a built-in type, or the name of a rule in this file that has its own condition",
                Guess(reference.Value, types) ?? "rasctl classify --list-rules shows the built-in types"
            );
        }
    }

    private static JsonMemberForm TypeList(string name) =>
        new(name, "a list of condition types", "[\"fs-failed\"]", Required: false);

    private static string? Guess(string name, IEnumerable<string> types) =>
        Spelling.Closest(name, types) is { } guess ? $"did you mean \"{guess}\"?" : null;

    private ImmutableArray<string> ReadTypes(JsonMembers members, JsonMemberForm form)
    {
        var list = members.Get<JsonTree.Array>(form);
        if (list is { Items: [] })
        {
            problems.Add(list.Offset, Option, $"{form.Name} is empty", form.Expected, $"write {form.Example}");
        }

        var types = (list?.Items ?? [])
            .Select(item => members.As<JsonTree.Text>(item, $"a member of {form.Name}", form))
            .OfType<JsonTree.Text>()
            .ToList();
        references.AddRange(types);
        return [.. types.Select(type => type.Value)];
    }

    private SiteRule ReadCondition(SiteRule rule, JsonTree.Object tree, bool isTypeOnly)
    {
        JsonMemberForm[] ofType = [Severity.Form, Clears.Form, Quiet.Form, EndsWithBoot, Count.Form, Within.Form];
        var members = new JsonMembers(tree, Form.Name, isTypeOnly ? ofType : [.. ofType, Type, Rank.Form], problems);
        rule = rule with { Rank = new MemberReader(members, problems).Read(Rank) ?? 0 };
        if (members.Get<JsonTree.Text>(Type) is not { } type)
        {
            var defaults = DefaultsOf(rule.Name, isTypeOnly, tree.Offset);
            return rule with
            {
                Sets = isTypeOnly ? null : rule.Name,
                Condition = ReadType(members, defaults, tree.Offset),
            };
        }

        references.Add(type);
        foreach (var member in tree.Members.Where(member => ofType.Any(form => form.Name == member.Name)))
        {
            problems.Add(
                member.Offset,
                Option,
                $"condition has both type and {member.Name}",
                "only rank beside type",
                $"remove type, or set {member.Name} in a rule named {type.Shown}"
            );
        }

        return rule with
        {
            Sets = type.Value,
        };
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
                Guess(name, builtIn.Keys) ?? "add a pattern"
            );
        }
        else if (!isTypeOnly && Reserved.Contains(name))
        {
            problems.Add(offset, Option, $"{name} is a built-in condition", "a new name", "rename the rule");
        }

        return isTypeOnly ? builtIn.GetValueOrDefault(name, plain) : plain;
    }

    private ConditionRule ReadType(JsonMembers members, ConditionRule defaults, int offset)
    {
        var reader = new MemberReader(members, problems);
        var (clears, quiet) = (reader.Read(Clears), reader.Read(Quiet));
        if (quiet is not null && clears is not (null or "quiet"))
        {
            problems.Add(
                offset,
                Option,
                $"condition has quiet_seconds, but clears is {clears}",
                "\"clears\": \"quiet\"",
                "remove one of the two"
            );
        }

        var endsWithBoot = reader.ReadFlag(EndsWithBoot);
        var within = reader.Read(Within);
        var type = defaults with
        {
            Severity = reader.Read(Severity) ?? defaults.Severity,
            Clears = clears ?? (quiet is null ? defaults.Clears : "quiet"),
            QuietSeconds = quiet ?? defaults.QuietSeconds,
            IsKernelState = endsWithBoot ?? defaults.IsKernelState,
            Count = reader.Read(Count) ?? defaults.Count,
            WithinSeconds = within ?? defaults.WithinSeconds,
        };
        if (within is not null && type.Count == 1)
        {
            problems.Add(offset, Option, "within_seconds has no effect", "a count above 1", "add \"count\": 10");
        }

        if (endsWithBoot is not null && type.Clears != "quiet")
        {
            problems.Add(offset, Option, "ends_with_boot has no effect", "\"clears\": \"quiet\"", "remove it");
        }

        return type;
    }
}
