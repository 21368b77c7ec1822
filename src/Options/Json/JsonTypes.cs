using System.Collections.Immutable;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>The types that members are declared with.</summary>
internal static class JsonTypes
{
    public static JsonType<bool> Flag { get; } =
        Of<JsonTree.Literal>("true or false", "false", () => new() { ["type"] = "boolean" })
            .Select(literal =>
                literal.Raw == "null" ? throw new BadValueException { Code = WrongType } : literal.Raw == "true"
            );

    /// <summary>Any value of one JSON kind.</summary>
    public static JsonType<T> Of<T>(string expected, string example, Func<JsonObject> schema)
        where T : JsonTree =>
        new(expected, example, schema, input =>
            input.Parse(() => input.Tree as T ?? throw new BadValueException { Code = WrongType })
        );

    public static JsonType<int> Number(int min, int max, int? example = null, string unit = "") =>
        Of<JsonTree.Number>($"a whole number, {min} to {max} {unit}".TrimEnd(), $"{example ?? min}", () =>
                SchemaParts.Number("", min, max)
            )
            .Select(number => number.TryGetInt(out var value) ? value : throw new BadValueException())
            .Where(value => value >= min && value <= max);

    /// <param name="pattern">Only for the schema; the reader accepts any string.</param>
    public static JsonType<string> Text(string expected, string example, string pattern = "") =>
        Of<JsonTree.Text>(expected, $"\"{example}\"", () => SchemaParts.TextOf("", pattern)).Select(text => text.Value);

    /// <summary>A string that can be a path or an argument: not empty, and without NUL.</summary>
    public static JsonType<string> NonEmptyText { get; } =
        Text("a non-empty string", "...", ".")
            .Select(text =>
                text.Length > 0 ? WithoutNul(text) : throw new BadValueException("is empty", "a non-empty string")
            );

    public static JsonType<string> Label(string example) =>
        Text(DnsLabel.Form, example, SchemaParts.Label).Select(ParseLabel);

    public static JsonType<string> Choice(params ImmutableArray<string> choices) =>
        Of<JsonTree.Text>($"one of {string.Join(", ", choices)}", $"\"{choices[0]}\"", () =>
                SchemaParts.WordOf([.. choices])
            )
            .Select(text =>
                choices.Contains(text.Value)
                    ? text.Value
                    : throw new BadValueException { Advice = DidYouMean(text.Value, choices) ?? "write one of these" }
            );

    /// <summary>A program and its arguments.</summary>
    public static JsonType<ImmutableArray<Located<string>>> Command(JsonType<string> word, string example) =>
        NonEmptyList(word, "a list of strings: the program's path and its arguments", example);

    /// <summary>Some kinds of incidents.</summary>
    public static JsonType<ImmutableArray<string>> EventKinds(params ImmutableArray<string> more) =>
        NonEmptyList(
                Choice(NotificationFile.EventWords.AddRange(more)),
                $"a list of some of {string.Join(", ", NotificationFile.EventWords.AddRange(more))}",
                "[\"panic\", \"silent\"]"
            )
            .Select(ValuesOf);

    /// <summary>Invalid items are reported and left out.</summary>
    public static JsonType<ImmutableArray<Located<T>>> ListOf<T>(
        JsonType<T> item,
        string expected = "a list",
        string example = "[]",
        int? max = null
    )
    {
        var array = Of<JsonTree.Array>(expected, example, () => SchemaParts.ListOf("", item.Schema(), 0, max));
        return new(expected, example, array.Schema, input => array.Read(input) is { } list ? Items(input, list) : null);

        Located<ImmutableArray<Located<T>>> Items(JsonInput input, Located<JsonTree.Array> list)
        {
            if (list.Value.Items.Count > max)
            {
                input.Refuse(new($"has more than {max} items") { Advice = "remove or merge some" });
            }

            var items = list
                .Value.Items.Take(max ?? int.MaxValue)
                .TakeWhile(_ => !input.Problems.IsFull)
                .Select(tree => item.Read(input with { Tree = tree, IsItem = true }));
            return new([.. items.OfType<Located<T>>()], list.At);
        }
    }

    /// <summary>One invalid item makes the whole list invalid.</summary>
    public static JsonType<ImmutableArray<Located<T>>> NonEmptyList<T>(
        JsonType<T> item,
        string expected = "a list",
        string example = "[]",
        int? max = null
    )
    {
        var list = ListOf(item, expected, example, max);
        var whole = list with
        {
            Schema = () => SchemaParts.ListOf("", item.Schema(), 1, max),
            Read = input =>
                list.Read(input) is { } read && read.Value.Length == ((JsonTree.Array)input.Tree).Items.Count
                    ? read
                    : null,
        };
        return whole.Select(items => items.IsEmpty ? throw new BadValueException("is empty") : items);
    }

    /// <summary>Reports and leaves out an item whose key repeats an earlier one's.</summary>
    /// <param name="noun">What errors call the key.</param>
    public static JsonType<ImmutableArray<Located<T>>> Unique<T, TKey>(
        this JsonType<ImmutableArray<Located<T>>> list,
        string noun,
        Func<Located<T>, Located<TKey>?> keyOf
    )
        where TKey : notnull
    {
        return list with
        {
            Read = input => list.Read(input) is { } read ? new([.. Firsts(read.Value, input)], read.At) : null,
        };

        IEnumerable<Located<T>> Firsts(ImmutableArray<Located<T>> items, JsonInput input)
        {
            Dictionary<TKey, Place> seen = [];
            foreach (var item in items.TakeWhile(_ => !input.Problems.IsFull))
            {
                if (keyOf(item) is not { } key || seen.TryAdd(key.Value, key.At))
                {
                    yield return item;
                    continue;
                }

                var first = seen[key.Value].SeenFrom(key.At);
                var found = $"{noun} {Spelling.Shown($"{key.Value}")} appears twice, first on {first}";
                input.Problems.Add(key.At, Option, found, "each once", "remove one of the two");
            }
        }
    }

    /// <param name="noun">What errors call the object if it is an item of a list.</param>
    /// <param name="check">Applies the rules between members.</param>
    public static JsonType<MemberValues> ObjectOf(string noun, JsonMember[] members, Action<MemberValues>? check = null)
    {
        var expected = $"an object with some of {string.Join(", ", members.Select(member => member.Name))}";
        var type = Of<JsonTree.Object>(expected, "{ }", () => SchemaParts.ObjectOf(members));
        return new(expected, type.Example, type.Schema, input =>
            type.Read(input) is { } tree ? Read(input, tree) : null
        );

        Located<MemberValues> Read(JsonInput input, Located<JsonTree.Object> tree)
        {
            var owner = tree.Value.Members.Find(member => member.Name == "name")?.Value switch
            {
                _ when !input.IsItem => $"{input.Owner}: {input.Form.Name}",
                JsonTree.Text name => $"{noun} {name.Shown}",
                _ => $"a {noun}",
            };
            var values = new MemberValues(tree.Value, owner, members, input.Problems, input.IsSecret);
            check?.Invoke(values);
            return new(values, tree.At);
        }
    }

    /// <summary>Converts each object that has valid values for its required members.</summary>
    public static JsonType<ImmutableArray<Located<object>>> Build(
        this JsonType<ImmutableArray<Located<MemberValues>>> list,
        Func<MemberValues, object> build
    ) =>
        list.Select<ImmutableArray<Located<object>>>(items =>
            [
                .. items
                    .Where(item => item.Value.IsComplete)
                    .Select(item => new Located<object>(build(item.Value), item.At)),
            ]
        );

    public static ImmutableArray<T> ValuesOf<T>(ImmutableArray<Located<T>> items) =>
        [.. items.Select(item => item.Value)];

    public static string? DidYouMean(string word, IEnumerable<string> known) =>
        Spelling.Closest(word, known) is { } guess ? $"did you mean \"{guess}\"?" : null;

    public static string WithoutNul(string text) =>
        text.Contains('\0', StringComparison.Ordinal)
            ? throw new BadValueException($"{Spelling.Shown(text)} has a NUL in it", "a string without NUL characters")
            : text;

    public static string ParseLabel(string text)
    {
        var lower = text.ToLowerInvariant().Replace('_', '-');
        return DnsLabel.IsValid(text)
            ? text
            : throw new BadValueException($"{Spelling.Shown(text)} is not a DNS label")
            {
                Code = Name,
                Advice = DnsLabel.IsValid(lower) ? $"write \"{lower}\"" : null,
            };
    }
}
