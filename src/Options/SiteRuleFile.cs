using System.Collections.Immutable;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;
using static ClusterRas.Options.RuleMembers;

namespace ClusterRas.Options;

/// <summary>Reads a file of kernel log rules: JSON with comments and trailing commas, every problem at once.</summary>
public static class SiteRuleFile
{
    private const int MaxRules = 200;

    private static readonly JsonMember<ImmutableArray<Located<MemberValues>>> Rules = new(
        "rules",
        "the rules",
        JsonTypes
            .ListOf(
                Rule,
                $"a list of up to {MaxRules} objects with name, note, and pattern or signature",
                max: MaxRules
            )
            .Unique("rule", rule => rule.Value.Find(RuleMembers.Name)),
        fallback: [],
        isRequired: true
    );

    /// <summary>Whether it looks like such a file.</summary>
    public static bool IsRuleFile(ReadOnlySpan<byte> utf8) => JsonFile.NamesIn(utf8).Contains(Rules.Name);

    /// <summary>Reads the file at a path, and adds a line to <paramref name="errors"/> for each error.</summary>
    public static ImmutableArray<SiteRule> Load(string path, List<string> errors, Action<string> warn)
    {
        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            errors.Add(
                $"{Spelling.Plain(path, int.MaxValue)}: cannot be read: {refusal}; expected a file of kernel log rules"
            );
            return [];
        }

        var (rules, problems) = Read(bytes, path);
        foreach (var problem in problems)
        {
            var report = problem.Code == IneffectiveRule ? warn : errors.Add;
            report(problem.ToString());
        }

        return rules;
    }

    /// <summary>Reads a file's bytes. The rules are only usable if there is no error.</summary>
    public static (ImmutableArray<SiteRule> Rules, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path
    ) => Read(utf8, path, isBuiltIn: false);

    internal static (ImmutableArray<SiteRule> Rules, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path,
        bool isBuiltIn
    )
    {
        var file = new JsonFile("version and rules", Rules).Read(utf8, path);
        var conditions = new ConditionRuleReader(isBuiltIn ? null : ConditionRule.BuiltIn, file.Problems);
        var written = JsonTypes.ValuesOf(file.Get(Rules));
        var rules = written.Select(rule => conditions.Read(ReadRule(rule, isBuiltIn), rule)).ToImmutableArray();
        conditions.CheckReferences(rules);
        if (!isBuiltIn)
        {
            SiteRuleTraps.Check([.. written.Zip(rules)], file.Problems);
        }

        return (rules, file.Problems.InOrderOfText());
    }

    private static SiteRule ReadRule(MemberValues rule, bool isBuiltIn)
    {
        var regex = rule.Find(Pattern) is { } pattern ? Compile(pattern, isBuiltIn, rule.Problems) : null;
        foreach (var sample in rule.Get(Samples).Where(sample => !isBuiltIn && regex?.IsMatch(sample.Value) == false))
        {
            rule.Problems.Add(
                sample.At,
                Option,
                $"the pattern does not match the sample {Spelling.Shown(sample.Value)}",
                Samples.Form.Expected,
                "correct the pattern or the sample"
            );
        }

        return new(
            rule.Get(RuleMembers.Name),
            regex,
            rule.Find(Signature)?.Value,
            rule.Get(LineSeverity),
            rule.Get(Note)
        )
        {
            Source = rule.Get(Source),
            Samples = JsonTypes.ValuesOf(rule.Get(Samples)),
            IsBuiltIn = isBuiltIn,
            Kind = rule.Find(Kind)?.Value,
            MaxLevel = rule.Find(MaxLevel)?.Value,
            Recovers = JsonTypes.ValuesOf(rule.Get(Recovers)),
            IgnoreSeconds = rule.Get(Ignore),
            Follows = JsonTypes.ValuesOf(rule.Get(Follows)),
        };
    }

    private static Regex? Compile(Located<string> pattern, bool isBuiltIn, ProblemList problems)
    {
        // The built-in patterns are anchored and tested. Automata for all of them would cost every agent megabytes.
        if (isBuiltIn)
        {
            return new Regex(pattern.Value, RegexOptions.ExplicitCapture);
        }

        var fault = "it matches an empty line";
        try
        {
            // Linear time, whatever a console prints.
            var regex = new Regex(pattern.Value, RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture);
            if (!regex.IsMatch(""))
            {
                return regex;
            }
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            fault = Spelling.Plain(error.Message.TrimEnd('.'), 2 * MaxLength);
        }

        problems.Add(
            pattern.At,
            Option,
            $"pattern is not usable: {fault}",
            Pattern.Form.Expected,
            pattern.Value.Contains("(?P<", StringComparison.Ordinal)
                ? "drop the P: write (?<subject> for (?P<subject>"
                : @"write \\ before a literal ( [ + * or |"
        );
        return null;
    }
}
