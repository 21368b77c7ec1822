using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

/// <summary>Replaces node ids with names in log messages, for components that do not know the topology.</summary>
public sealed partial class LogNodeNames
{
    public Func<NodeId, string> Resolve { get; set; } = static node => node.ToString();

    /// <summary>Changes only ids that are arguments of the message, so an operator's "ticket #3" stays as typed.</summary>
    public string Apply<TState>(string message, TState state)
    {
        if (
            !message.Contains('#', StringComparison.Ordinal)
            || state is not IEnumerable<KeyValuePair<string, object?>> arguments
        )
        {
            return message;
        }

        var ids = arguments
            .Where(argument => argument.Value is NodeId or LinkId or ReportId)
            .Select(argument => argument.Value!.ToString()!)
            .OrderByDescending(id => id.Length);
        return ids.Aggregate(message, (text, id) => text.Replace(id, InText(id, Resolve), StringComparison.Ordinal));
    }

    /// <summary>Replaces every id in a text that rasd itself wrote.</summary>
    public static string InText(string text, Func<NodeId, string> resolve) =>
        IdPattern()
            .Replace(text, id => resolve(new NodeId(int.Parse(id.ValueSpan[1..], CultureInfo.InvariantCulture))));

    [GeneratedRegex(@"\B#[0-9]{1,9}\b")]
    private static partial Regex IdPattern();
}
