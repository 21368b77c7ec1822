using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>The members of a collector.</summary>
internal static class CollectorMembers
{
    public static readonly JsonMember<int> Timeout = new(
        "timeout_seconds",
        "the time after which it is killed; what it has written by then is kept",
        Number(1, 3600),
        fallback: 300
    );

    private static readonly JsonMember<string> Condition = new(
        "condition",
        "the type of condition that starts it",
        Label("gpu-failed"),
        isRequired: true
    );

    private static readonly JsonMember<ImmutableArray<string>> Program = CheckMembers.ProgramLike(
        """["/usr/bin/nvidia-bug-report.sh"]"""
    );

    public static JsonType<ImmutableArray<Located<object>>> Collectors { get; } =
        ListOf(ObjectOf("collector", [Condition, Program, Timeout]), max: CollectorSetting.CountMax)
            .Unique("collector for", collector => collector.Value.Find(Condition))
            .Build(collector => new CollectorSetting(collector.Get(Condition), collector.Get(Program))
            {
                TimeoutSeconds = collector.Get(Timeout),
            });

    /// <summary>Refuses a collector that could never run, because no rule of the node sets its type.</summary>
    public static void CheckTypes(OptionValues values, IEnumerable<SiteRule> rules)
    {
        string[] known =
        [
            .. ConditionRule.BuiltIn.Keys,
            "check",
            "process-crash",
            .. rules.Select(rule => rule.Sets).OfType<string>(),
        ];
        foreach (var (collector, text) in values.Items(ConditionOptions.CollectorsOption))
        {
            if (!known.Contains(collector.Condition))
            {
                var guess = Spelling.Closest(collector.Condition, known) is { } close ? $", such as {close}" : "";
                values.Refuse(
                    ConditionOptions.CollectorsOption,
                    $"has the condition {Spelling.Shown(collector.Condition)}, which this node never sets",
                    $"a type from rasctl classify --list-rules or kernel_log_rules, check or process-crash{guess}",
                    text
                );
            }
        }
    }
}
