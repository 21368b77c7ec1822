using System.Collections.Immutable;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Reads a file of kernel log rules: JSON with comments and trailing commas, every problem at once.</summary>
public static class SiteRuleFile
{
    private const int MaxRules = 200;
    private const int MaxLength = 500;

    private static readonly string[] Severities = ["fatal", "critical", "error", "warning", "notice", "info"];
    private static readonly JsonMemberForm Version = new("version", "the number 1", "1");
    private static readonly JsonMemberForm Rules = new(
        "rules",
        $"a list of up to {MaxRules} objects with name, note, and pattern or signature",
        "[]"
    );
    private static readonly JsonMemberForm Name = new("name", DnsLabel.Form, "\"nic-firmware\"");
    private static readonly JsonMemberForm Note = new(
        "note",
        $"a text of 1 to {MaxLength} characters",
        "\"Fixed in firmware 2.4\""
    );
    private static readonly JsonMemberForm Pattern = new(
        "pattern",
        $"a .NET regular expression of up to {MaxLength} characters, without lookarounds or backreferences",
        "\"firmware hang\"",
        Required: false
    );
    private static readonly JsonMemberForm Signature = new(
        "signature",
        "the 16 hex digits of a crash signature",
        "\"0123456789abcdef\"",
        Required: false
    );
    private static readonly JsonMemberForm Severity = new(
        "severity",
        $"one of {string.Join(", ", Severities)}",
        "\"warning\"",
        Required: false
    );

    private static readonly JsonMemberForm Source = new(
        "source",
        $"a text of 1 to {MaxLength} characters",
        "\"The vendor's manual\"",
        Required: false
    );
    private static readonly JsonMemberForm Samples = new(
        "samples",
        "a list of messages that the pattern matches, without timestamps",
        "[\"widget0: firmware hang\"]",
        Required: false
    );

    /// <summary>Whether it looks like such a file.</summary>
    public static bool IsRuleFile(ReadOnlySpan<byte> utf8) =>
        JsonTree.TryParse(new SourceText("", utf8), out var root, out _)
        && root is JsonTree.Object file
        && file.Members.Exists(member => member.Name == Rules.Name);

    /// <summary>Reads the file at a path, and adds a line to <paramref name="errors"/> for each error.</summary>
    public static ImmutableArray<SiteRule> Load(string path, List<string> errors) =>
        Load(path, errors, static _ => { });

    internal static ImmutableArray<SiteRule> Load(string path, List<string> errors, Action<string> warn)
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
        var text = new SourceText(path, utf8);
        var problems = new ProblemList(text);
        if (!JsonTree.TryParse(text, out var root, out var broken))
        {
            return ([], [broken]);
        }

        if (root is not JsonTree.Object tree)
        {
            problems.Add(
                root.Offset,
                WrongType,
                $"the file is {root.Shown}",
                "an object with version and rules",
                "put braces around the members"
            );
            return ([], problems.InOrderOfText());
        }

        var file = new JsonMembers(JsonMembers.WithoutSchema(tree, problems), "file", [Version, Rules], problems);
        if (file.Get<JsonTree.Number>(Version) is { Raw: not "1" } version)
        {
            problems.Add(
                version.Offset,
                TopologyProblemCode.Version,
                $"version {version.Shown} of the format is unknown",
                Version.Expected,
                "write 1"
            );
        }

        var items = file.Get<JsonTree.Array>(Rules)?.Items ?? [];
        if (items.Count > MaxRules)
        {
            problems.Add(
                items[MaxRules].Offset,
                Option,
                $"there are {items.Count} rules",
                Rules.Expected,
                "remove or merge some"
            );
        }

        var names = new HashSet<string>();
        var conditions = new ConditionRuleReader(isBuiltIn ? null : ConditionRule.BuiltIn, problems);
        var trees = items
            .Take(MaxRules)
            .Select(item => file.As<JsonTree.Object>(item, "a member of rules", Rules))
            .OfType<JsonTree.Object>()
            .ToList();
        var rules = trees.Select(rule => ReadRule(rule, names, conditions, isBuiltIn, problems)).ToImmutableArray();
        conditions.CheckReferences(rules);
        if (!isBuiltIn)
        {
            SiteRuleTraps.Check([.. trees.Zip(rules)], problems);
        }

        return (rules, problems.InOrderOfText());
    }

    private static SiteRule ReadRule(
        JsonTree.Object tree,
        HashSet<string> names,
        ConditionRuleReader conditions,
        bool isBuiltIn,
        ProblemList problems
    )
    {
        var matchesMessages = Has(Pattern) || Has(ConditionRuleReader.Kind.Form);
        var isRecovery = Has(ConditionRuleReader.Recovers);
        var isOverride = !matchesMessages && !Has(Signature) && !isRecovery && Has(ConditionRuleReader.Form);
        var needsNote = !isOverride && !isRecovery && !Has(Source);
        var rule = new JsonMembers(
            tree,
            "a rule",
            [
                Name,
                Pattern,
                Signature,
                Severity,
                Note with
                {
                    Required = needsNote,
                },
                Source,
                Samples,
                .. ConditionRuleReader.Forms,
            ],
            problems
        );
        var name = rule.GetLabel(Name);
        if (name is not null && !names.Add(name))
        {
            problems.Add(tree.Offset, Option, $"two rules are named {name}", "distinct names", "rename one");
        }

        if (matchesMessages == Has(Signature) && !isOverride)
        {
            problems.Add(
                tree.Offset,
                Option,
                "a rule has both or neither of pattern and signature",
                "exactly one",
                "write one rule for each"
            );
        }

        var hasCondition = isRecovery || Has(ConditionRuleReader.Form);
        if (hasCondition && rule.Get<JsonTree.Text>(isOverride ? Severity : Signature) is { } stray)
        {
            problems.Add(
                stray.Offset,
                Option,
                $"{(isOverride ? Severity : Signature).Name} does not apply to the rule's condition",
                isOverride ? "severity inside condition" : "a pattern",
                isOverride ? "move it there" : "match the kernel message, or remove condition"
            );
        }

        var regex = Text(Pattern, value => value.Length <= MaxLength) is { } pattern
            ? Compile(pattern, isBuiltIn, problems)
            : null;
        var read = new SiteRule(
            name ?? "",
            regex,
            Text(Signature, value => value.Length == 16 && value.All(char.IsAsciiHexDigit))?.Value.ToLowerInvariant(),
            Text(Severity, value => Severities.Contains(value))?.Value ?? "warning",
            Text(Note, value => value.Trim().Length is > 0 and <= MaxLength)?.Value.Trim() ?? ""
        )
        {
            Source = Text(Source, value => value.Trim().Length is > 0 and <= MaxLength)?.Value.Trim() ?? "",
            Samples = ReadSamples(rule, isBuiltIn ? null : regex, problems),
            IsBuiltIn = isBuiltIn,
        };
        return conditions.Read(read, rule, tree.Offset, isOverride);

        bool Has(JsonMemberForm form) => tree.Members.Exists(member => member.Name == form.Name);

        JsonTree.Text? Text(JsonMemberForm form, Func<string, bool> isValid)
        {
            var text = rule.Get<JsonTree.Text>(form);
            if (text is null || isValid(text.Value))
            {
                return text;
            }

            problems.Add(
                text.Offset,
                Option,
                $"{form.Name} is {text.Shown}",
                form.Expected,
                $"for example: {form.Example}"
            );
            return null;
        }
    }

    private static ImmutableArray<string> ReadSamples(JsonMembers rule, Regex? pattern, ProblemList problems)
    {
        var samples = (rule.Get<JsonTree.Array>(Samples)?.Items ?? [])
            .Select(item => rule.As<JsonTree.Text>(item, "a member of samples", Samples))
            .OfType<JsonTree.Text>()
            .ToList();
        foreach (var sample in samples.Where(sample => pattern?.IsMatch(sample.Value) == false))
        {
            problems.Add(
                sample.Offset,
                Option,
                $"the pattern does not match the sample {sample.Shown}",
                Samples.Expected,
                "correct the pattern or the sample"
            );
        }

        return [.. samples.Select(sample => sample.Value)];
    }

    private static Regex? Compile(JsonTree.Text pattern, bool isBuiltIn, ProblemList problems)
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
            pattern.Offset,
            Option,
            $"pattern is not usable: {fault}",
            Pattern.Expected,
            pattern.Value.Contains("(?P<", StringComparison.Ordinal)
                ? "drop the P: write (?<subject> for (?P<subject>"
                : @"write \\ before a literal ( [ + * or |"
        );
        return null;
    }
}
