using System.CommandLine;
using System.Globalization;

namespace ClusterRas.Ctl.Asking;

/// <summary>Options that take a span of time as people write it: <c>90s</c>, <c>30m</c>, <c>2h</c>, <c>1d</c>.</summary>
internal static class SpanArgument
{
    public static Option<TimeSpan> Option(string name, TimeSpan max) =>
        new(name)
        {
            HelpName = "SPAN",
            CustomParser = result =>
            {
                var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
                if (Views.SpanText.TryParse(text, out var span) && span > TimeSpan.Zero && span <= max)
                {
                    return span;
                }

                var limit = max.Days > 0 ? $"{max.Days}d" : $"{max.Hours}h";
                result.AddError(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{name} takes a whole number followed by s, m, h or d, at most {limit}, not \"{text}\"."
                    )
                );
                return TimeSpan.Zero;
            },
        };
}
