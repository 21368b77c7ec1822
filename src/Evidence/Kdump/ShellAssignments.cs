using System.Text;
using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.Kdump;

/// <summary>The subset of sh that /etc/default files use: assignments, quotes, comments and earlier variables.</summary>
internal sealed partial class ShellAssignments(string text)
{
    private const int ExpansionCharsMax = 4096;

    private readonly List<KdumpSetting> _settings = [];
    private readonly Dictionary<string, KdumpSetting> _variables = [];
    private readonly List<KdumpProblem> _problems = [];
    private int _at;
    private int _line = 1;

    public static (List<KdumpSetting> Settings, List<KdumpProblem> Problems) Parse(string text)
    {
        var parser = new ShellAssignments(text.Replace("\r\n", "\n", StringComparison.Ordinal));
        parser.ReadAll();
        return (parser._settings, parser._problems);
    }

    private void ReadAll()
    {
        KdumpSetting? previous = null;
        while (_at < text.Length)
        {
            if (text[_at] is ' ' or '\t' or '\n' or ';')
            {
                previous = Next() is '\n' or ';' ? null : previous;
                continue;
            }

            if (Assignment().Match(text, _at) is { Success: true } match)
            {
                _at += match.Length;
                previous = ReadValue(match.Groups[1].Value);
                _settings.Add(previous);
                _variables[previous.Name] = previous;
                continue;
            }

            if (text[_at] != '#' && previous is not { IsLiteral: false })
            {
                _problems.Add(
                    previous is not null ? new(_line, $"the value of {previous.Name} has a space and needs quotes")
                    : SpacedAssignment().IsMatch(text, _at) ? new(_line, "remove the spaces around =")
                    : new(_line, "a shell command, which is not evaluated", IsError: false)
                );
            }

            _at = text.IndexOf('\n', _at) is >= 0 and var end ? end : text.Length;
        }
    }

    private KdumpSetting ReadValue(string name)
    {
        var first = _line;
        var value = new StringBuilder();
        var isLiteral = true;
        char? quote = null;
        while (_at < text.Length && (quote is not null || text[_at] is not (' ' or '\t' or '\n' or ';')))
        {
            var next = Next();
            if (next == quote || (quote is null && next is '"' or '\''))
            {
                quote = quote is null ? next : null;
            }
            else if (quote == '\'')
            {
                value.Append(next);
            }
            else if (
                next == '\\'
                && _at < text.Length
                && (quote is null || text[_at] is '$' or '`' or '"' or '\\' or '\n')
            )
            {
                if (Next() is not '\n' and var escaped)
                {
                    value.Append(escaped);
                }
            }
            else if (
                next == '$'
                && value.Length < ExpansionCharsMax
                && Variable().Match(text, _at) is { Success: true } match
                && _variables.TryGetValue(match.Groups["name"].Value, out var known)
                && known.Value.Length < ExpansionCharsMax
            )
            {
                _at += match.Length;
                value.Append(known.Value);
                isLiteral &= known.IsLiteral;
            }
            else
            {
                isLiteral &=
                    next is not ('$' or '`') && (quote is not null || next is not ('(' or '|' or '&' or '<' or '>'));
                value.Append(next);
            }
        }

        if (quote is not null)
        {
            _problems.Add(new(first, $"the quote in the value of {name} is not closed"));
            // The rest of the file, which may hold a password, is not this setting's value.
            return new(name, "", first, first, IsLiteral: false);
        }

        if (!isLiteral)
        {
            _problems.Add(new(first, $"the value of {name} is computed by the shell", IsError: false));
        }

        return new(name, value.ToString(), first, _line, isLiteral);
    }

    private char Next()
    {
        _line += text[_at] == '\n' ? 1 : 0;
        return text[_at++];
    }

    [GeneratedRegex(@"\G(?:export[ \t]+)?([A-Za-z_][A-Za-z0-9_]*)=")]
    private static partial Regex Assignment();

    [GeneratedRegex(@"\G\w+[ \t]+=")]
    private static partial Regex SpacedAssignment();

    [GeneratedRegex(@"\G(?:\{(?<name>[A-Za-z0-9_]+)\}|(?<name>[A-Za-z0-9_]+))")]
    private static partial Regex Variable();
}
