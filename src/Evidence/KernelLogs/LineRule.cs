using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>A built-in rule.</summary>
/// <param name="keyword">Text that every matching message contains, so that most lines need no regular expression.</param>
/// <param name="pattern">Matched at the start of the message. Named groups become fields; those written <c>(?&lt;name&gt;\d+)</c> are numbers.</param>
/// <param name="defaults">Further fields. A group whose default is false sets it to true by matching.</param>
internal sealed class LineRule(
    string kind,
    string severity,
    string keyword,
    string pattern,
    params (string Name, object Value)[] defaults
)
{
    private readonly Lazy<(Regex Regex, (string Name, bool IsNumber)[] Groups)> compiled = new(() =>
    {
        var regex = new Regex($"^(?:{pattern.Replace(@"\d", "[0-9]", StringComparison.Ordinal)})");
        return (
            regex,
            [
                .. regex
                    .GetGroupNames()
                    .Skip(1)
                    .Select(name => (name, pattern.Contains($@"<{name}>\d+)", StringComparison.Ordinal))),
            ]
        );
    });

    public string Kind => kind;

    public string Severity => severity;

    public string Keyword { get; } = keyword;

    /// <returns>The fields; null: no match.</returns>
    public Dictionary<string, object>? Match(ReadOnlySpan<char> message)
    {
        var (regex, groups) = compiled.Value;
        if (regex.Match(message.ToString()) is not { Success: true } match)
        {
            return null;
        }

        var fields = new Dictionary<string, object>(groups.Length + defaults.Length);
        foreach (var (name, value) in defaults)
        {
            fields[name] = value;
        }

        for (var index = 0; index < groups.Length; index++)
        {
            var (name, isNumber) = groups[index];
            if (match.Groups[index + 1] is { Success: true } group)
            {
                fields[name] =
                    isNumber ? LinePrefix.Number(group.ValueSpan) ?? long.MaxValue
                    : fields.GetValueOrDefault(name) is false ? true
                    : group.Value;
            }
        }

        return fields;
    }
}
