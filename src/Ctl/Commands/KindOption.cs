using System.CommandLine;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>--kind</c>, which takes a kind as tables print it or as JSON does.</summary>
internal static class KindOption
{
    private static readonly EventKind[] All = [.. Enum.GetValues<EventKind>().Skip(1)];

    /// <param name="only">How its description starts.</param>
    public static Option<string[]> Create(string only = "Only this kind")
    {
        var option = new Option<string[]>("--kind")
        {
            Description = $"{only}: {string.Join(", ", All.Select(EnumNames.Keyword))}; repeatable",
            HelpName = "KIND",
        };
        option.AcceptOnlyFromAmong([.. All.Select(EnumNames.Word).Union(All.Select(EnumNames.Keyword))]);
        return option;
    }

    /// <summary>In the order in which they were given; empty: any kind.</summary>
    public static IEnumerable<EventKind> Read(ParseResult parsed, Option<string[]> option) =>
        (parsed.GetValue(option) ?? [])
            .Select(static word => All.First(kind => word == EnumNames.Word(kind) || word == EnumNames.Keyword(kind)))
            .Distinct();
}
