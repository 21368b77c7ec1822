using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Asking;

/// <summary>Durations, which every option spells alike: <c>500ms</c>, <c>90s</c>, <c>1h30m</c>, <c>7d</c>, <c>2w</c>.</summary>
internal static class SpanArgument
{
    /// <summary>An option of one second or more; zero where it is not given.</summary>
    public static Option<TimeSpan> Option(string name, TimeSpan max) => Option(name, TimeSpan.FromSeconds(1), max);

    /// <summary>Zero where it is not given.</summary>
    /// <param name="bare">The spelling of the option that also takes a number without a unit, and that unit.</param>
    public static Option<TimeSpan> Option(
        string name,
        TimeSpan min,
        TimeSpan max,
        (string Name, string Unit)? bare = null
    ) =>
        new(name, bare is { } other && other.Name != name ? [other.Name] : [])
        {
            HelpName = "SPAN",
            CustomParser = result =>
            {
                var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
                var typed = (result.Parent as OptionResult)?.IdentifierToken?.Value ?? name;
                var unit = bare?.Name == typed && text.All(char.IsAsciiDigit) ? bare.Value.Unit : "";
                if (SpanText.Parse(text + unit) is { } span && span >= min && span <= max)
                {
                    return span;
                }

                result.AddError(
                    $"{typed} takes a duration with a unit (ms, s, m, h, d or w), from {SpanText.Shown(min)} to {SpanText.Shown(max)}, not {Spelling.Shown(text)}."
                );
                return TimeSpan.Zero;
            },
        };
}
