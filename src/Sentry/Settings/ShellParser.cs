namespace ClusterRas.Sentry.Settings;

/// <summary>Builds a syntax tree from tokens. It accepts anything, because input may be a fragment or a pasted session.</summary>
internal sealed class ShellParser(List<ShellToken> tokens, ShellBudget budget)
{
    private int at;
    private int subshells;

    private ShellToken? Next => tokens.ElementAtOrDefault(at);

    /// <summary>Commands up to, but not including, one of the given keywords or operators.</summary>
    public List<ShellNode> ReadList(params string[] ends)
    {
        var nodes = new List<ShellNode>();
        string? joiner = null;
        while (Next is { } token && !ends.Contains(token.Text))
        {
            if (token.Parts is not null || token.IsRedirection || token.Text == "(")
            {
                nodes.Add(ReadNode() with { Operator = joiner });
                joiner = null;
                continue;
            }

            if (token.IsComment && joiner is null && (at == 0 || tokens[at - 1].Text == "\n"))
            {
                nodes.Add(new ShellNode.Comment(token.Raw));
            }

            joiner = token.Text is "&&" or "||" or "|" ? token.Text : joiner;
            at++;
        }

        return nodes;
    }

    private ShellNode ReadNode()
    {
        var first = Next?.Raw.At.Offset ?? 0;
        var node = budget.Nested(() => ReadCompound() ?? ReadCommand());
        return node with { Span = (first, tokens[at - 1].Raw.Offsets[^1]) };
    }

    private ShellNode? ReadCompound()
    {
        if (Accept("("))
        {
            subshells++;
            var body = ReadThrough(")");
            subshells--;
            return new ShellNode.Group(body, IsSubshell: true);
        }

        return Accept("{") ? new ShellNode.Group(ReadThrough("}"), IsSubshell: false)
            : Accept("!") ? new ShellNode.Not(ReadNode())
            : Accept("if") ? ReadIf()
            : Accept("while") || Accept("until") ? new ShellNode.While(ReadThrough("do"), ReadThrough("done"))
            : Accept("for") && Word() is { } variable ? ReadFor(variable)
            : Accept("case") && Word() is { } subject ? ReadCase(subject)
            : (Accept("function") || (Ahead(1) == "(" && Ahead(2) == ")")) && Word() is { } name ? ReadFunction(name)
            : subshells == 0 && Ahead(1) == ")" && Word() is { } label ? new ShellNode.Label(label.Raw)
            : null;
    }

    private ShellNode.If ReadIf()
    {
        var (condition, then) = (ReadThrough("then"), ReadList("elif", "else", "fi"));
        var first = Next?.Raw.At.Offset ?? 0;
        if (Accept("elif"))
        {
            return new(condition, then, [budget.Nested(ReadIf) with { Span = (first, tokens[at - 1].Raw.At.Offset) }]);
        }

        Accept("else");
        return new(condition, then, ReadThrough("fi"));
    }

    private ShellNode.For ReadFor(ShellToken variable)
    {
        List<ShellToken>? items = Accept("in") ? [] : null;
        while (items is not null && Word() is { } item)
        {
            items.Add(item);
        }

        ReadThrough("do");
        return new(variable, items, ReadThrough("done"));
    }

    private ShellNode.Case ReadCase(ShellToken subject)
    {
        var node = new ShellNode.Case(subject, []);
        SkipLineBreaks();
        Accept("in");
        List<ShellToken> patterns = [];
        while (Next is { } token && !Accept("esac"))
        {
            at++;
            if (token.Parts is not null)
            {
                patterns.Add(token);
            }
            else if (token.Text == ")")
            {
                node.Branches.Add((patterns, ReadList(";;", ";&", ";;&", "esac")));
                patterns = [];
            }
        }

        return node;
    }

    private ShellNode.Function ReadFunction(ShellToken name)
    {
        Accept("(");
        Accept(")");
        SkipLineBreaks();
        return new(name.Text, ReadNode());
    }

    private ShellNode.Command ReadCommand()
    {
        var words = new List<ShellToken>();
        List<ShellPart>? input = null;
        var isCaptured = false;
        while (Next is { } token && (token.Parts is not null || token.IsRedirection))
        {
            at++;
            if (token.Parts is not null)
            {
                words.Add(token);
            }
            else if (Word() is { } target)
            {
                input = token.Text == "<<<" ? target.Parts : target.Document ?? input;
                isCaptured |= token.Text.EndsWith('>');
            }
        }

        return new(words, input, isCaptured || Ahead(0) == "|");
    }

    private List<ShellNode> ReadThrough(string end)
    {
        var nodes = ReadList(end);
        Accept(end);
        return nodes;
    }

    private void SkipLineBreaks()
    {
        while (Next is { Text: "\n" } or { IsComment: true })
        {
            at++;
        }
    }

    private string? Ahead(int count) => tokens.ElementAtOrDefault(at + count)?.Text;

    private ShellToken? Word() => Next?.Parts is null ? null : tokens[at++];

    private bool Accept(string text)
    {
        var isNext = Next?.Text == text;
        at += isNext ? 1 : 0;
        return isNext;
    }
}
