using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Finds site rules that are well formed, but cannot do what their author meant.</summary>
internal static partial class SiteRuleTraps
{
    private const string Subject = "subject";

    private static readonly string[] Groups = [Subject, "part"];

    /// <summary>The members that release 0.3.0 read. A rule that has no other must still load.</summary>
    private static readonly string[] FormerMembers =
        "name pattern signature severity note condition clears quiet_seconds".Split(' ');

    [GeneratedRegex(@"\[:(?:alnum|alpha|blank|cntrl|digit|graph|lower|print|punct|space|upper|word|xdigit):\]")]
    private static partial Regex PosixClass { get; }

    // The kernel itself prints "Booting kernel: ".
    [GeneratedRegex(@"(?<![a-z] ?)kernel:(?: |\\s|\.\*)")]
    private static partial Regex SyslogTag { get; }

    public static void Check(IReadOnlyList<(MemberValues Written, SiteRule Rule)> rules, ProblemList problems)
    {
        foreach (var (written, rule) in rules)
        {
            var condition = written.Get(RuleMembers.Condition);
            var patternOffset = (written.ValueOf(RuleMembers.Pattern) ?? written.Tree).Offset;
            var isNew = written
                .Tree.Members.Concat(condition?.Tree.Members ?? [])
                .Any(member => !FormerMembers.Contains(member.Name));
            foreach (var (found, expected, advice) in OfPattern(rule))
            {
                var code = isNew ? TopologyProblemCode.Option : TopologyProblemCode.IneffectiveRule;
                problems.Add(patternOffset, code, found, expected, advice);
            }

            // Alone, it also has a proper use: the severity of a known issue's line.
            var isSeverityUnused = condition is null
                ? ConditionRule.Severities.Contains(rule.Severity)
                : rule.Condition?.Severity != rule.Severity && !condition.Has(RuleMembers.Severity);
            if (
                rule.Pattern is not null
                && isSeverityUnused
                && written.ValueOf(RuleMembers.LineSeverity) is { } severity
            )
            {
                problems.Add(
                    severity.Offset,
                    TopologyProblemCode.IneffectiveRule,
                    "severity outside condition only labels the line in a log, and has no effect on conditions",
                    "severity inside condition",
                    "to set a condition, move it into \"condition\": { }"
                );
            }

            foreach (var type in rule.Recovers.Where(type => CannotEnd(rule, type, rules.Select(one => one.Rule))))
            {
                problems.Add(
                    patternOffset,
                    TopologyProblemCode.Option,
                    $"the recovery can never end {type}, because only {(HasSubject(rule) ? "the recovery" : "the fault")} has a subject",
                    "the group subject in both patterns, or in neither",
                    "put (?<subject>...) around the device's name in both"
                );
            }
        }
    }

    private static IEnumerable<(string Found, string Expected, string Advice)> OfPattern(SiteRule rule)
    {
        if (rule.Pattern is not { } regex)
        {
            yield break;
        }

        var pattern = regex.ToString();
        if (pattern.Contains('\b'))
        {
            yield return (@"pattern has a backspace, which is what \b means in JSON", "a word boundary", @"write \\b");
        }

        if (PosixClass.Match(pattern) is { Success: true } posix)
        {
            yield return (
                $"pattern has the POSIX class {posix.Value}, which .NET does not know",
                "a .NET character class",
                @"write \\d, \\s, \\w or a range such as [0-9a-f]"
            );
        }

        if (SyslogTag.IsMatch(pattern) && rule.Samples.IsEmpty)
        {
            yield return (
                "pattern has syslog's tag \"kernel: \", which is not part of the message",
                "only the message",
                "remove the tag and what precedes it"
            );
        }

        foreach (var name in regex.GetGroupNames().Except(Groups))
        {
            if (
                name.Length > 3
                && Spelling.Closest(name.ToLowerInvariant(), Groups.Except(regex.GetGroupNames())) is { } meant
                && (meant == Subject || name.Equals(meant, StringComparison.OrdinalIgnoreCase))
            )
            {
                yield return (
                    $"pattern has the group {name}, which is not used",
                    "subject or part",
                    $"write (?<{meant}>"
                );
            }
        }
    }

    private static bool CannotEnd(SiteRule recovery, string type, IEnumerable<SiteRule> rules)
    {
        var setters = rules.Where(rule => rule.Sets == type).ToList();
        if (!setters.Exists(rule => rule.Name == type))
        {
            setters.AddRange(BuiltInConditions.Rules.Where(rule => rule.Sets == type));
        }

        return recovery is { Pattern: not null, Follows.IsEmpty: true }
            && setters.Count > 0
            && setters.TrueForAll(rule =>
                rule is { Pattern: not null, Follows.IsEmpty: true } && HasSubject(rule) != HasSubject(recovery)
            );
    }

    private static bool HasSubject(SiteRule rule) => rule.Pattern?.GroupNumberFromName(Subject) >= 0;
}
