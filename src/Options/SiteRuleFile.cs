using System.Collections.Immutable;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Reads a file of kernel log rules: JSON with comments and trailing commas, every problem at once.</summary>
public static class SiteRuleFile
{
    private const int MaxRules = 100;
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

    /// <summary>Whether it looks like such a file.</summary>
    public static bool IsRuleFile(ReadOnlySpan<byte> utf8) =>
        JsonTree.TryParse(new SourceText("", utf8), out var root, out _)
        && root is JsonTree.Object file
        && file.Members.Exists(member => member.Name == Rules.Name);

    /// <summary>Reads the file at a path, and adds a line to <paramref name="errors"/> for each problem.</summary>
    public static ImmutableArray<SiteRule> Load(string path, List<string> errors)
    {
        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            errors.Add(
                $"{Spelling.Plain(path, int.MaxValue)}: cannot be read: {refusal}; expected a file of kernel log rules"
            );
            return [];
        }

        var (rules, problems) = Read(bytes, path);
        errors.AddRange(problems.Select(problem => problem.ToString()));
        return rules;
    }

    /// <summary>Reads a file's bytes. The rules are only usable if there is no problem.</summary>
    public static (ImmutableArray<SiteRule> Rules, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path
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
        var rules = items
            .Take(MaxRules)
            .Select(item => file.As<JsonTree.Object>(item, "a member of rules", Rules))
            .OfType<JsonTree.Object>()
            .Select(rule => ReadRule(rule, names, problems))
            .ToImmutableArray();
        return (rules, problems.InOrderOfText());
    }

    private static SiteRule ReadRule(JsonTree.Object tree, HashSet<string> names, ProblemList problems)
    {
        var matchers = tree.Members.Count(member => member.Name is "pattern" or "signature");
        var isOverride = matchers == 0 && tree.Members.Exists(member => member.Name == ConditionRuleReader.Form.Name);
        var rule = new JsonMembers(
            tree,
            "a rule",
            [Name, Pattern, Signature, Severity, Note with { Required = !isOverride }, ConditionRuleReader.Form],
            problems
        );
        var name = rule.GetLabel(Name);
        if (name is not null && !names.Add(name))
        {
            problems.Add(tree.Offset, Option, $"two rules are named {name}", "distinct names", "rename one");
        }

        if (matchers != 1 && !isOverride)
        {
            problems.Add(
                tree.Offset,
                Option,
                "a rule has both or neither of pattern and signature",
                "exactly one",
                "write one rule for each"
            );
        }

        var condition = rule.Get<JsonTree.Object>(ConditionRuleReader.Form);
        if (condition is not null && rule.Get<JsonTree.Text>(isOverride ? Severity : Signature) is { } stray)
        {
            problems.Add(
                stray.Offset,
                Option,
                $"{(isOverride ? Severity : Signature).Name} does not apply to the rule's condition",
                isOverride ? "severity inside condition" : "a pattern",
                isOverride ? "move it there" : "match the kernel message, or remove condition"
            );
        }

        return new(
            name ?? "",
            Text(Pattern, value => value.Length <= MaxLength) is { } pattern ? Compile(pattern, problems) : null,
            Text(Signature, value => value.Length == 16 && value.All(char.IsAsciiHexDigit))?.Value.ToLowerInvariant(),
            Text(Severity, value => Severities.Contains(value))?.Value ?? "warning",
            Text(Note, value => value.Trim().Length is > 0 and <= MaxLength)?.Value.Trim() ?? ""
        )
        {
            Condition = condition is null ? null : ConditionRuleReader.Read(condition, name, isOverride, problems),
        };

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

    private static Regex? Compile(JsonTree.Text pattern, ProblemList problems)
    {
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
            @"write \\ before a literal ( [ + * or |"
        );
        return null;
    }
}
