using System.Globalization;

namespace ClusterRas.Fabric;

/// <summary>A member that the format has.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Expected">What its value is, for problems.</param>
/// <param name="Example">A value, as it is written in the file.</param>
/// <param name="Required">False: it may be missing.</param>
public sealed record JsonMemberForm(string Name, string Expected, string Example, bool Required = true)
{
    /// <summary>Advice that does not use the written value. A literal is marked as an example; other text describes the value.</summary>
    public string ExampleAdvice =>
        Example is "true" or "false" or not [>= 'a' and <= 'z', ..]
            ? $"for example, write {Example}"
            : $"write {Example}";

    /// <summary>Advice for a value of the wrong type: that value in the example's form, where its meaning is plain.</summary>
    public string AdviceFor(JsonTree written)
    {
        var text = (written as JsonTree.Text)?.Value ?? "";
        var isOneWord = text != "" && text.All(one => char.IsAsciiLetterOrDigit(one) || "/._-:".Contains(one));
        return Example switch
        {
            "true" or "false" when bool.TryParse(text, out var flag) => flag ? "write true" : "write false",
            [>= '0' and <= '9', ..]
                when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) =>
                $"write {number}",
            ['[', '"', ..] when isOneWord => $"write [\"{text}\"]",
            _ => ExampleAdvice,
        };
    }
}

/// <summary>The members of one object, held against the format.</summary>
/// <remarks>Unknown, double and missing members become problems at once, wrong values when they are read.</remarks>
public sealed class JsonMembers
{
    private const string Schema = "$schema";
    private readonly Dictionary<string, JsonTree> values = new(StringComparer.Ordinal);
    private readonly ProblemList problems;

    public JsonMembers(JsonTree.Object tree, string owner, JsonMemberForm[] forms, ProblemList problems)
    {
        this.problems = problems;
        Owner = owner;
        var first = new Dictionary<string, int>(StringComparer.Ordinal);
        var misspelt = new HashSet<string>(StringComparer.Ordinal);
        foreach (var member in tree.Members.TakeWhile(_ => !problems.IsFull))
        {
            if (!first.TryAdd(member.Name, member.Offset))
            {
                var line = problems.LineOf(first[member.Name]);
                problems.Add(
                    member.Offset,
                    TopologyProblemCode.DuplicateMember,
                    $"{owner}: {Spelling.Shown(member.Name)} appears twice, first on {line}",
                    "each member once",
                    "remove one of the two"
                );
            }
            else if (forms.Any(f => f.Name == member.Name))
            {
                values.Add(member.Name, member.Value);
            }
            else
            {
                var guesses = Guesses(member.Name, [.. forms.Select(f => f.Name)]);
                misspelt.UnionWith(guesses);
                problems.Add(
                    member.Offset,
                    TopologyProblemCode.UnknownMember,
                    $"{owner}: unknown member {Spelling.Shown(member.Name)}",
                    $"only {string.Join(", ", forms.Select(f => f.Name))}",
                    guesses is [] ? "remove it" : $"did you mean {string.Join(" or ", guesses.Select(Spelling.Shown))}?"
                );
            }
        }

        foreach (var form in forms.Where(f => f.Required && !values.ContainsKey(f.Name) && !misspelt.Contains(f.Name)))
        {
            problems.Add(
                tree.Offset,
                TopologyProblemCode.MissingMember,
                $"{owner} has no \"{form.Name}\"",
                form.Expected,
                $"add \"{form.Name}\": {form.Example}"
            );
        }
    }

    /// <summary>A file without its <c>$schema</c>, which is for editors only.</summary>
    public static JsonTree.Object WithoutSchema(JsonTree.Object file, ProblemList problems)
    {
        foreach (var member in file.Members.Where(member => member is { Name: Schema, Value: not JsonTree.Text }))
        {
            problems.Add(
                member.Value.Offset,
                TopologyProblemCode.WrongType,
                $"file: {Schema} is {member.Value.Shown}",
                "the schema's path or URL as a string",
                "write it in quotes, or remove the member"
            );
        }

        return file with
        {
            Members = file.Members.FindAll(member => member.Name != Schema),
        };
    }

    /// <summary>How problems call the object: <c>node "n03"</c>.</summary>
    public string Owner { get; }

    /// <summary>The member's value; null where it is missing or of another type (a problem by then).</summary>
    public T? Get<T>(JsonMemberForm form)
        where T : JsonTree
    {
        if (!values.TryGetValue(form.Name, out var value))
        {
            return null;
        }

        var typed = As<T>(value, $"{Owner}: {form.Name}", form);
        if (typed is null)
        {
            // One mistake, one problem, however often the member is asked for.
            values.Remove(form.Name);
        }

        return typed;
    }

    /// <summary>The value as any whole number, with its place; null as for <see cref="Get"/>, or with a problem of its own.</summary>
    public Located<int>? GetLocated(JsonMemberForm form, TopologyProblemCode code)
    {
        if (Get<JsonTree.Number>(form) is not { } number)
        {
            return null;
        }

        if (number.TryGetInt(out var value))
        {
            return new Located<int>(value, problems.At(number.Offset));
        }

        var found = $"{Owner}: {form.Name} is {number.Shown}";
        problems.Add(number.Offset, code, found, form.Expected, form.ExampleAdvice);
        return null;
    }

    /// <summary>The value as a rack's or switch's name; null as for <see cref="Get"/>, or with a problem of its own.</summary>
    public Located<string>? GetSiteLabel(JsonMemberForm form)
    {
        if (Get<JsonTree.Text>(form) is not { } text)
        {
            return null;
        }

        if (SiteLabel.IsValid(text.Value))
        {
            return new Located<string>(text.Value, problems.At(text.Offset));
        }

        problems.Add(
            text.Offset,
            TopologyProblemCode.SiteName,
            $"{Owner}: {form.Name} {text.Shown} is not the name of a {form.Name}",
            form.Expected,
            $"write a name such as {form.Example}"
        );
        return null;
    }

    /// <summary>The value as a DNS label; null as for <see cref="Get"/>, or with a problem of its own.</summary>
    public string? GetLabel(JsonMemberForm form)
    {
        if (Get<JsonTree.Text>(form) is not { } text)
        {
            return null;
        }

        if (DnsLabel.IsValid(text.Value))
        {
            return text.Value;
        }

        var lower = text.Value.ToLowerInvariant().Replace('_', '-');
        problems.Add(
            text.Offset,
            TopologyProblemCode.Name,
            $"{Owner}: {form.Name} {text.Shown} is not a DNS label",
            form.Expected,
            DnsLabel.IsValid(lower) ? $"write \"{lower}\"" : $"write a name such as {form.Example}"
        );
        return null;
    }

    /// <summary>The value if it has the type; else null, with a problem.</summary>
    public T? As<T>(JsonTree value, string what, JsonMemberForm form)
        where T : JsonTree
    {
        if (value is T typed)
        {
            return typed;
        }

        problems.Add(
            value.Offset,
            TopologyProblemCode.WrongType,
            $"{what} is {value.Shown}",
            form.Expected,
            form.AdviceFor(value)
        );
        return null;
    }

    /// <summary>The name that is spelled like it; otherwise those with a suffix that it lacks, or with another unit of time.</summary>
    private static string[] Guesses(string name, string[] known)
    {
        var stem = name.Split('_') is [_, .., "ms" or "s" or "seconds"] ? name[..name.LastIndexOf('_')] : name;
        return Spelling.Closest(name, known) is { } closest
            ? [closest]
            : Array.FindAll(known, one => one.StartsWith($"{stem}_", StringComparison.Ordinal));
    }
}
