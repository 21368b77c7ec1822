namespace ClusterRas.Evidence.ConmanFiles;

internal enum ConmanTokenKind
{
    Word,
    Number,
    Quoted,
    UnmatchedQuote,
    Symbol,
}

internal sealed record ConmanToken(ConmanTokenKind Kind, string Text, int Line, int Column);

/// <summary>Splits conman.conf into directives of tokens.</summary>
internal static class ConmanLexer
{
    public static IEnumerable<Queue<ConmanToken>> Directives(string text)
    {
        using var reader = new StringReader(text);
        var tokens = new Queue<ConmanToken>();
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            var continues = Scan(line, number, tokens);
            if (tokens.Count > 0 && (!continues || reader.Peek() < 0))
            {
                yield return tokens;
                tokens = new();
            }
        }
    }

    /// <returns>Whether the directive continues on the next line.</returns>
    private static bool Scan(string line, int number, Queue<ConmanToken> tokens)
    {
        for (var at = 0; at < line.Length && line[at] != '#'; )
        {
            var start = at;
            var first = line[at++];
            var kind = ConmanTokenKind.Symbol;
            if (first is ' ' or '\t' or '\v' or '\f')
            {
                continue;
            }

            if (first == '\\' && at == line.Length)
            {
                return true;
            }

            if (first is '"' or '\'')
            {
                var close = line.IndexOf(first, at);
                (kind, at) =
                    close < 0 ? (ConmanTokenKind.UnmatchedQuote, line.Length) : (ConmanTokenKind.Quoted, close + 1);
            }
            else if (char.IsAsciiLetter(first) || first == '_')
            {
                (kind, at) = (
                    ConmanTokenKind.Word,
                    Skip(line, at, static c => char.IsAsciiLetterOrDigit(c) || c == '_')
                );
            }
            else if (char.IsAsciiDigit(first) || (first is '+' or '-' && Skip(line, at, char.IsAsciiDigit) > at))
            {
                (kind, at) = (ConmanTokenKind.Number, Skip(line, at, char.IsAsciiDigit));
            }

            var value = kind == ConmanTokenKind.Quoted ? line[(start + 1)..(at - 1)] : line[start..at];
            tokens.Enqueue(new(kind, value, number, start + 1));
        }

        return false;
    }

    private static int Skip(string line, int at, Func<char, bool> matches)
    {
        while (at < line.Length && matches(line[at]))
        {
            at++;
        }

        return at;
    }
}
