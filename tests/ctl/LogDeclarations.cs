using System.Text.RegularExpressions;
using System.Xml.Linq;
using ClusterRas.Ctl.Logs;

namespace ClusterRas.Ctl.Tests;

/// <summary>Reads log events from C# source: [LoggerMessage] methods, and constants whose names end in EventName.</summary>
internal static partial class LogDeclarations
{
    /// <exception cref="FormatException">An event lacks its name, group or summary.</exception>
    public static IEnumerable<LogEvent> Parse(string source) => Declaration().Matches(source).Select(Parse);

    private static LogEvent Parse(Match declaration)
    {
        var code = declaration.Groups["code"].Value;
        var name = Name().Match(code) is { Success: true } match
            ? match.Groups[1].Value
            : throw new FormatException($"needs an EventName: {code}");
        var comment = XElement.Parse($"<doc>{string.Join(' ', declaration.Groups["comment"].Captures)}</doc>");
        var summary = comment.Element("summary");
        return summary is { Value.Length: > 0 } && summary.Attribute("group") is { Value: { Length: > 0 } group }
            ? new LogEvent(name, group, OneLine(summary), OneLine(comment.Element("remarks")))
            : throw new FormatException($"{name} needs /// <summary group=\"GROUP\">MEANING</summary>");
    }

    private static string OneLine(XElement? element) =>
        string.Join(' ', (element?.Value ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(
        @"^(?: *///(?<comment>.*)\n)* *(?<code>\[LoggerMessage\b[\s\S]*?\)\]$|\w+ const string \w*EventName =[^;]*)",
        RegexOptions.Multiline
    )]
    private static partial Regex Declaration();

    [GeneratedRegex(@"EventName =\s*""([a-z0-9_.-]+)""")]
    private static partial Regex Name();
}
