using System.Text;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Classify;

/// <summary><c>rasctl classify --list-rules</c>.</summary>
internal static class RuleList
{
    public static void Write(TextWriter output, bool isJson)
    {
        if (isJson)
        {
            output.Write(Encoding.UTF8.GetString(BuiltInConditions.ReadFile()));
            return;
        }

        var rules = BuiltInConditions.Rules;
        foreach (var type in rules.Where(rule => rule.IsTypeOnly))
        {
            output.WriteLine($"{type.Name}: {Describe(type.Condition!)}");
            output.WriteLine($"  {type.Note}");
            WriteRules("set by", rules.Where(rule => rule.Sets == type.Name));
            WriteRules("ended by", rules.Where(rule => rule.Recovers.Contains(type.Name)));
            output.WriteLine();
        }

        output.WriteLine("No condition");
        WriteRules("ignored by", rules.Where(rule => rule.Condition?.Severity == ConditionRule.Off));

        void WriteRules(string effect, IEnumerable<SiteRule> selected)
        {
            foreach (var rule in selected)
            {
                output.WriteLine($"  {effect} {rule.Name} ({rule.Source})");
                output.WriteLine($"    {rule.Samples[0]}");
            }
        }
    }

    private static string Describe(ConditionRule type)
    {
        var threshold = type.Count > 1 ? $" after {type.Count} matches in {type.WithinSeconds} s" : "";
        var end = type switch
        {
            { Clears: "reboot" } => "a reboot",
            { Clears: "operator" } => "an operator clears it",
            { IsKernelState: true } => $"{type.QuietSeconds} s without a repeat, or a reboot",
            _ => $"{type.QuietSeconds} s without a repeat",
        };
        return $"{type.Severity}{threshold}, until {end}";
    }
}
