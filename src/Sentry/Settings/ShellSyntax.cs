namespace ClusterRas.Sentry.Settings;

/// <summary>Literal text, or an expansion as written: <c>$x</c>, <c>${x}</c>, <c>$(...)</c>.</summary>
internal sealed record ShellPart(ShellWord Word, bool IsExpansion, bool IsQuoted);

/// <summary>A word, or without parts an operator or comment.</summary>
internal sealed class ShellToken(ShellWord raw, List<ShellPart>? parts)
{
    public ShellWord Raw { get; } = raw;

    public string Text => Raw.Text;

    public List<ShellPart>? Parts { get; } = parts;

    public bool IsComment => Parts is null && Text[0] == '#';

    public bool IsRedirection => Parts is null && !IsComment && Text.AsSpan().ContainsAny('<', '>');

    /// <summary>The here-document that this word delimits.</summary>
    public List<ShellPart>? Document { get; set; }
}

/// <summary>A parsed shell construct.</summary>
internal abstract record ShellNode
{
    /// <summary>Its bytes in the source, both ends included.</summary>
    public (int First, int Last) Span { get; init; }

    /// <summary>The <c>&amp;&amp;</c>, <c>||</c> or <c>|</c> before it.</summary>
    public string? Operator { get; init; }

    public sealed record Comment(ShellWord Text) : ShellNode;

    /// <summary><c>NAME)</c> in a fragment pasted without its case statement.</summary>
    public sealed record Label(ShellWord Name) : ShellNode;

    /// <param name="IsCaptured">Whether its output goes to a pipe or a file.</param>
    public sealed record Command(List<ShellToken> Words, List<ShellPart>? Input, bool IsCaptured) : ShellNode;

    public sealed record Group(List<ShellNode> Body, bool IsSubshell) : ShellNode;

    public sealed record Not(ShellNode Body) : ShellNode;

    public sealed record Function(string Name, ShellNode Body) : ShellNode;

    public sealed record If(List<ShellNode> Condition, List<ShellNode> Then, List<ShellNode> Else) : ShellNode;

    public sealed record For(ShellToken Variable, List<ShellToken>? Items, List<ShellNode> Body) : ShellNode;

    public sealed record While(List<ShellNode> Condition, List<ShellNode> Body) : ShellNode;

    public sealed record Case(ShellToken Subject, List<(List<ShellToken> Patterns, List<ShellNode> Body)> Branches)
        : ShellNode;
}

/// <summary>Bounds the nesting and work of reading one script.</summary>
internal sealed class ShellBudget
{
    public const string Limits = "at most 64 levels of nesting and 16 million characters after expansion";

    private int depth;
    private long work;

    /// <exception cref="InvalidDataException">The script exceeds the limits.</exception>
    public void Spend(int characters)
    {
        work += characters + 16;
        if (work > 16_000_000 || depth > 64)
        {
            throw new InvalidDataException(Limits);
        }
    }

    public T Nested<T>(Func<T> read)
    {
        depth++;
        Spend(0);
        var result = read();
        depth--;
        return result;
    }
}
