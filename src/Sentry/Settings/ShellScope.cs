using System.Collections.Immutable;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>A script's variables and their expansion.</summary>
/// <remarks>
/// A value known only at run time expands to a marker character. The marker keeps its source position through assignments
/// and nested shells, so a command that contains one can name the original cause.
/// </remarks>
/// <param name="substitute">Follows the commands inside a command substitution.</param>
internal sealed partial class ShellScope(SourceText source, ShellBudget budget, Action<ShellWord> substitute)
{
    public const char Unknown = '\uFFFF';
    public const char ThisHost = '\uFFFE';

    private readonly Dictionary<int, string> causes = [];

    public ImmutableDictionary<string, ShellWord> Variables { get; set; } =
        ImmutableDictionary<string, ShellWord>.Empty;

    /// <summary>The current function's arguments; null outside functions.</summary>
    public List<ShellWord>? Arguments { get; set; }

    /// <summary>What <c>hostname</c> prints; null if unknown.</summary>
    public ShellWord? Host { get; set; }

    /// <summary>Each <c>${NAME:-default}</c> for which the default was assumed.</summary>
    public List<ShellWord> Defaults { get; } = [];

    public static bool IsKnown(ShellWord word) => !word.Text.AsSpan().ContainsAny(Unknown, ThisHost);

    /// <summary>Why the word is known only at run time; null if it is known.</summary>
    public string? CauseOf(ShellWord word) =>
        word.Text.AsSpan().IndexOfAny(Unknown, ThisHost) is >= 0 and var index
            ? causes.GetValueOrDefault(word.Offsets[index], "the host name")
            : null;

    public void Forget(string name, ShellWord at, string how) =>
        Variables = Variables.SetItem(name, Mark(at, $"${Spelling.Plain(name, 64)}, which {how}"));

    /// <summary>Forgets the variables that a branch changed, since it may not have run.</summary>
    public void ForgetChanges(ImmutableDictionary<string, ShellWord> before)
    {
        budget.Spend(Variables.Count);
        foreach (
            var (name, value) in Variables.Where(one =>
                IsKnown(one.Value) && before.GetValueOrDefault(one.Key)?.Text != one.Value.Text
            )
        )
        {
            Forget(name, value, "is set under a condition");
        }
    }

    /// <summary>Applies <c>NAME=VALUE</c> or <c>NAME+=VALUE</c>.</summary>
    public void Assign(ShellToken token)
    {
        var word = Expand(token.Parts!);
        var equals = word.Text.IndexOf('=', StringComparison.Ordinal);
        var name = word.Text[..equals].TrimEnd('+');
        var value = word.Part((equals + 1)..);
        budget.Spend(Variables.GetValueOrDefault(name)?.Text.Length ?? 0);
        Variables = Variables.SetItem(
            name,
            name.Length < equals && Variables.TryGetValue(name, out var old)
                ? ShellWord.Concat(source, [old, value])
                : value
        );
    }

    /// <summary>Expands without splitting.</summary>
    public ShellWord Expand(List<ShellPart> parts) => ShellWord.Concat(source, parts.ConvertAll(ValueOf));

    /// <summary>Expands a word, splitting unquoted expansions at white space.</summary>
    public List<ShellWord> Fields(ShellToken token)
    {
        if (token.Text is "\"$@\"" or "\"${@}\"" && Arguments is { } all)
        {
            budget.Spend(all.Sum(word => word.Text.Length + 1));
            return all;
        }

        List<List<ShellWord>> fields =
        [
            [],
        ];
        foreach (var part in token.Parts!)
        {
            var value = ValueOf(part);
            if (!part.IsExpansion || part.IsQuoted)
            {
                fields[^1].Add(value);
                continue;
            }

            var pieces = (value with { Text = value.Text.Replace('\t', ' ').Replace('\n', ' ') })
                .Split(' ')
                .Select(piece => piece.Text.Length == 0 ? [] : new List<ShellWord> { piece })
                .ToList();
            fields[^1].AddRange(pieces[0]);
            fields.AddRange(pieces.Skip(1));
        }

        return [.. fields.Where(field => field.Count > 0).Select(field => ShellWord.Concat(source, field))];
    }

    private ShellWord ValueOf(ShellPart part)
    {
        var value = part.IsExpansion ? Evaluate(part.Word) : part.Word;
        budget.Spend(Math.Max(value.Text.Length, part.Word.Text.Length));
        return value;
    }

    private ShellWord Evaluate(ShellWord word)
    {
        var shown = Spelling.Plain(word.Text, 48);
        if (
            HostLookup().IsMatch(word.Text)
            && !(word.Text.Contains("HOSTNAME", StringComparison.Ordinal) && Variables.ContainsKey("HOSTNAME"))
        )
        {
            return Host ?? word.Replace($"{ThisHost}");
        }

        if (word.Text is ['`', ..] or ['$', '(', not '(', ..])
        {
            substitute(word.Part((word.Text[0] == '`' ? 1 : 2)..^1));
            return Mark(word, $"the output of {shown}");
        }

        if (Parameter().Match(word.Text) is not { Success: true } match)
        {
            return Mark(word, $"{shown} (arrays, arithmetic and string operations are not evaluated)");
        }

        var name = match.Groups["name"].Value;
        var isArgument = name is [(>= '1' and <= '9') or '@' or '*'];
        var value =
            !isArgument ? Variables.GetValueOrDefault(name)
            : Arguments is null ? null
            : name is "@" or "*" ? ShellWord.Join(source, Arguments)
            : Arguments.ElementAtOrDefault(name[0] - '1') ?? word.Replace("");
        if (match.Groups["default"] is { Success: true } fallback && value is null or { Text: "" })
        {
            Defaults.AddRange(value is null ? [word] : []);
            value = word.Part(fallback.Index..(fallback.Index + fallback.Length));
            Variables = match.Groups["assign"].Success ? Variables.SetItem(name, value) : Variables;
        }

        return value
            ?? Mark(
                word,
                isArgument ? $"{shown}, an argument of the script" : $"{shown}, which this script does not set"
            );
    }

    private ShellWord Mark(ShellWord at, string cause)
    {
        causes[at.At.Offset] = cause;
        return at.Replace($"{Unknown}");
    }

    [GeneratedRegex(
        @"^(?:\$HOSTNAME|\$\{HOSTNAME(?:%%\.\*)?\}|(?:\$\(|`) *(?:(?:/usr)?(?:/bin/)?hostname(?: -[sf]| --short| --fqdn)?|uname -n|cat /etc/hostname)(?: *\| *cut -d ?'?\.'? -f ?1)? *[)`])$"
    )]
    private static partial Regex HostLookup();

    [GeneratedRegex(
        """^\$(?:(?<name>\w+|[@*])|\{(?<name>\w+|[@*])(?::\?[^}]*|:(?:-|(?<assign>=))"?(?<default>[^$`"'\\]*)"?)?\})$"""
    )]
    private static partial Regex Parameter();
}
