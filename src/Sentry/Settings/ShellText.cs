using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>Splits shell text into words and operators, and attaches here-documents. Nothing is expanded.</summary>
internal sealed partial class ShellText(ShellWord input, ShellBudget budget, ProblemList problems)
{
    private readonly string text = input.Text;
    private int at;

    /// <summary>A file's characters with their byte offsets; CRLF and CR become LF.</summary>
    public static ShellWord Decode(SourceText source)
    {
        if (Ascii.IsValid(source.Bytes) && !source.Bytes.Contains((byte)'\r'))
        {
            return new ShellWord(
                source,
                Encoding.ASCII.GetString(source.Bytes),
                [.. Enumerable.Range(0, source.Bytes.Length)]
            );
        }

        var letters = new StringBuilder();
        var offsets = new List<int>();
        Span<char> pair = stackalloc char[2];
        for (var offset = 0; offset < source.Bytes.Length; )
        {
            offset += source.Bytes[offset..].StartsWith("\r\n"u8) ? 1 : 0;
            Rune.DecodeFromUtf8(source.Bytes[offset..], out var rune, out var taken);
            foreach (var letter in pair[..rune.EncodeToUtf16(pair)])
            {
                letters.Append(
                    letter switch
                    {
                        '\r' => '\n',
                        ShellScope.Unknown or ShellScope.ThisHost => '\uFFFD',
                        _ => letter,
                    }
                );
                offsets.Add(offset);
            }

            offset += taken;
        }

        return new ShellWord(source, letters.ToString(), [.. offsets]);
    }

    /// <param name="toParenthesis">Stop after the first unmatched closing parenthesis.</param>
    public List<ShellToken> Tokens(bool toParenthesis = false)
    {
        var tokens = new List<ShellToken>();
        var documents = new List<ShellToken>();
        var (open, isSet) = (0, false);
        while (at < text.Length)
        {
            var start = at;
            if (Skip(Blanks()))
            {
                continue;
            }

            var token = Skip(Operator()) ? new ShellToken(input.Part(start..at), null) : ReadWord(isSet);
            isSet = token.Text == "set" || (isSet && token.Parts is not null);
            open += token.Text switch
            {
                "(" => 1,
                ")" => -1,
                _ => 0,
            };
            if (toParenthesis && open < 0)
            {
                break;
            }

            if (token.Parts is not null && tokens is [.., { Text: "<<" or "<<-" }])
            {
                documents.Add(token);
            }
            else if (token.Text == "\n")
            {
                documents.ForEach(ReadDocument);
                documents.Clear();
            }

            tokens.Add(token);
        }

        return tokens;
    }

    private bool Skip(Regex pattern)
    {
        foreach (var match in pattern.EnumerateMatches(text.AsSpan(at)))
        {
            at += match.Length;
            return true;
        }

        return false;
    }

    private ShellToken ReadWord(bool isSetArgument)
    {
        var start = at;
        var parts = new List<ShellPart>();
        while (at < text.Length)
        {
            var from = at;
            if (text[at] is '\'' or '"' || text.AsSpan(at).StartsWith("$'"))
            {
                ReadQuoted(parts);
            }
            else if (isSetArgument && ListContinues().IsMatch(text.AsSpan(at)))
            {
                // The commonest mistake in lists. Reading on avoids follow-on errors.
                problems.Add(
                    input.AtOf(at),
                    TopologyProblemCode.Command,
                    "the shell ends the command at this semicolon",
                    "a value with semicolons in quotes",
                    $"write '{Spelling.Plain(text[start..Math.Min(at, start + 64)], 32)}...'"
                );
                parts.Add(new(input.Part(from..++at), false, false));
            }
            else if (text[at] == '(' && (at == start || text[at - 1] == '='))
            {
                SkipParentheses();
                parts.Add(new(input.Part(from..at), true, false));
            }
            else if (text[at] is ' ' or '\t' or '\n' or ';' or '&' or '|' or '<' or '>' or '(' or ')')
            {
                break;
            }
            else
            {
                ReadPart(parts, escapable: null);
            }
        }

        return new ShellToken(input.Part(start..at), parts);
    }

    private void ReadQuoted(List<ShellPart> parts)
    {
        var hasEscapes = text[at] == '$';
        var opened = hasEscapes ? ++at : at;
        var quote = text[at++];
        var count = parts.Count;
        while (at < text.Length && text[at] != quote)
        {
            if (quote == '"')
            {
                ReadPart(parts, "$`\\\"");
            }
            else
            {
                at += hasEscapes && text[at] == '\\' && at + 1 < text.Length ? 2 : 1;
            }
        }

        if (parts.Count == count)
        {
            parts.Add(new(input.Part((quote == '"' ? at : opened + 1)..at), false, true));
        }

        if (at < text.Length)
        {
            at++;
            return;
        }

        problems.Add(
            input.AtOf(opened),
            TopologyProblemCode.Command,
            "this quote is never closed",
            $"a second {quote}",
            "close it at the end of the value"
        );
    }

    /// <param name="escapable">What a backslash escapes inside quotes; null outside them.</param>
    private void ReadPart(List<ShellPart> parts, string? escapable)
    {
        var start = at;
        if (Skip(Continuation()))
        {
            return;
        }

        if (
            text[at] == '\\'
            && at + 1 < text.Length
            && escapable?.Contains(text[at + 1], StringComparison.Ordinal) != false
        )
        {
            at += 2;
            parts.Add(new(input.Part((start + 1)..at), false, true));
            return;
        }

        var isExpansion = true;
        if (text.AsSpan(at).StartsWith("$("))
        {
            at++;
            SkipParentheses();
        }
        else if (!Skip(Expansion()))
        {
            isExpansion = false;
            Skip(Literal());
        }

        parts.Add(new(input.Part(start..at), isExpansion, escapable is not null));
    }

    private void SkipParentheses()
    {
        at++;
        budget.Nested(() => Tokens(toParenthesis: true));
    }

    private void ReadDocument(ShellToken delimiter)
    {
        var name = string.Concat(delimiter.Parts!.Select(part => part.Word.Text));
        var (start, end) = (at, at);
        while (at < text.Length)
        {
            at = text.IndexOf('\n', at) is >= 0 and var lineEnd ? lineEnd + 1 : text.Length;
            if (text.AsSpan(end..at).Trim().SequenceEqual(name))
            {
                break;
            }

            end = at;
        }

        var body = input.Part(start..end);
        delimiter.Document = delimiter.Parts!.Exists(part => part.IsQuoted)
            ? [new(body, false, true)]
            : new ShellText(body, budget, problems).DocumentParts();
    }

    private List<ShellPart> DocumentParts()
    {
        var parts = new List<ShellPart>();
        while (at < text.Length)
        {
            ReadPart(parts, "$`\\");
        }

        return parts;
    }

    [GeneratedRegex(@"^(?:[ \t]+|\\[ \t]*\n)")]
    private static partial Regex Blanks();

    [GeneratedRegex(@"^\\[ \t]*\n")]
    private static partial Regex Continuation();

    [GeneratedRegex(@"^(?:#.*|&&|\|[|&]?|;;&?|;&|&>>?|[0-9]{0,3}(?:<<[<-]?|<[&>]?|>[>&|]?)|\((?!\()|[;&)\n])")]
    private static partial Regex Operator();

    [GeneratedRegex(@"^(?:\$(?:[A-Za-z_][A-Za-z0-9_]*|[0-9@*#?$!]|\{(?>[^{}]+|\{[^{}]*\})*\})|`[^`]*`)")]
    private static partial Regex Expansion();

    [GeneratedRegex(@"(?s)^.[\w:,./=+-]*")]
    private static partial Regex Literal();

    [GeneratedRegex("^;(?:[0-9]|[0-9a-fA-F]{1,4}:)")]
    private static partial Regex ListContinues();
}
