using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Views;
using static ClusterRas.Node.HttpApi.ApiError;

namespace ClusterRas.Node.HttpApi;

/// <summary>Fills the properties of a route's parameter type. A wrong value throws an RpcException that names the parameter.</summary>
/// <remarks>
/// Each call also declares a parameter, named after the property in snake_case, so that its name, type, limits and description are written once.
/// A text that was not given is empty.
/// </remarks>
/// <param name="given">Null: only collect the declarations.</param>
internal sealed class ApiValues(Dictionary<string, string[]>? given)
{
    private readonly List<ApiParameter> declared = [];

    public static IReadOnlyList<ApiParameter> DeclaredBy(Func<ApiValues, object> bind)
    {
        var values = new ApiValues(null);
        bind(values);
        return values.declared;
    }

    public static ulong ParseNumber(string name, string text, ulong max = long.MaxValue) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number > 0
        && number <= max
            ? number
            : throw Invalid(
                $"{name} takes a whole number from 1{(max < long.MaxValue ? $" to {max}" : "")}, not {Spelling.Shown(text)}"
            );

    public string Text(string description, [CallerMemberName] string member = "") =>
        One(new(NameOf(member), description));

    public string Required(string description, [CallerMemberName] string member = "") =>
        One(new(NameOf(member), description) { IsRequired = true });

    public string[] Texts(string description, [CallerMemberName] string member = "") =>
        Read(new(NameOf(member), description) { IsList = true });

    public string OneOf(
        IReadOnlyCollection<string> choices,
        string description,
        [CallerMemberName] string member = ""
    ) => Checked(new(NameOf(member), description) { Choices = choices }).FirstOrDefault("");

    /// <summary>Null: not given.</summary>
    public bool? Either(string description, [CallerMemberName] string member = "") =>
        Checked(new(NameOf(member), description, "boolean") { Choices = ["true", "false"] }) is [var word]
            ? word == "true"
            : null;

    public bool Flag(string description, [CallerMemberName] string member = "") => Either(description, member) == true;

    public T? Choice<T>(string description, [CallerMemberName] string member = "")
        where T : struct, Enum => Enumerated<T>(new(NameOf(member), description)) is [var only] ? only : null;

    public List<T> Choices<T>(string description, [CallerMemberName] string member = "")
        where T : struct, Enum => Enumerated<T>(new(NameOf(member), description) { IsList = true });

    /// <summary>The RPC checks these words.</summary>
    public string[] Facts(string description, [CallerMemberName] string member = "") =>
        Read(
            new(NameOf(member), description)
            {
                IsList = true,
                Choices = NodeFacts.Words,
                Enumeration = typeof(NodeFact),
            }
        );

    /// <summary>0: not given. A given 0 is refused, so that a script's unset variable does not stand for "any".</summary>
    public ulong Number(string description, [CallerMemberName] string member = "") =>
        Parsed(new(NameOf(member), description, "integer")).FirstOrDefault();

    public uint Count(uint fallback, uint max, string description, [CallerMemberName] string member = "") =>
        (uint)
            Parsed(new(NameOf(member), description, "integer") { Max = max, Default = fallback })
                .FirstOrDefault(fallback);

    public List<ulong> Numbers(string description, [CallerMemberName] string member = "") =>
        Parsed(new(NameOf(member), description, "integer") { IsList = true });

    /// <summary>In Unix milliseconds, and not before 1970; null: not given.</summary>
    public long? Time(string description, [CallerMemberName] string member = "")
    {
        if (
            Text($"{description} An age such as 2h or 7d, or a time such as 2026-11-20T12:00:00Z.", member)
            is not { Length: > 0 } text
        )
        {
            return null;
        }

        return TimeText.Parse(text.Trim(), ClusterTime.Now) is { } time
            ? Math.Max(0, time.ToUnixTimeMilliseconds())
            : throw Invalid(
                $"{NameOf(member)} takes an age such as 2h, or a time such as 2026-11-20T12:00:00Z, not {Spelling.Shown(text)}"
            );
    }

    /// <summary>It is required.</summary>
    public TimeSpan Duration(string description, [CallerMemberName] string member = "") =>
        Required(description, member) switch
        {
            "" => default,
            var text when SpanText.Parse(text) is { TotalSeconds: >= 1 } span => span,
            var text => throw Invalid(
                $"{NameOf(member)} takes a duration such as 90s, 30m, 2h or 1d, not {Spelling.Shown(text)}"
            ),
        };

    private static string NameOf(string member) => JsonNamingPolicy.SnakeCaseLower.ConvertName(member);

    private string[] Read(ApiParameter parameter)
    {
        declared.Add(parameter);
        return (given?.GetValueOrDefault(parameter.Name) ?? []) switch
        {
            [] when parameter.IsRequired && given is not null => throw Invalid($"{parameter.Name} is required"),
            [_, _, ..] when !parameter.IsList => throw Invalid($"{parameter.Name} takes one value"),
            var texts => texts,
        };
    }

    private string One(ApiParameter parameter) => Read(parameter).FirstOrDefault("");

    private List<ulong> Parsed(ApiParameter parameter) =>
        [.. Read(parameter).Select(text => ParseNumber(parameter.Name, text, parameter.Max))];

    private string[] Checked(ApiParameter parameter)
    {
        var (words, choices) = (Read(parameter), parameter.Choices!);
        return words.Except(choices).FirstOrDefault() is { } word
            ? throw Invalid($"{parameter.Name} cannot be {Spelling.Shown(word)}; {ApiParameters.Advice(word, choices)}")
            : words;
    }

    /// <summary>A script can write a value's word, or what rasctl shows if that differs.</summary>
    private List<T> Enumerated<T>(ApiParameter parameter)
        where T : struct, Enum
    {
        var values = (
            from value in Enum.GetValues<T>()
            where EnumNames.Word(value).Length > 0
            from word in new[] { EnumNames.Word(value), EnumNames.Keyword(value) }.Distinct()
            select KeyValuePair.Create(word, value)
        ).ToDictionary();
        return
        [
            .. Checked(parameter with { Choices = values.Keys, Enumeration = typeof(T) }).Select(word => values[word]),
        ];
    }
}
