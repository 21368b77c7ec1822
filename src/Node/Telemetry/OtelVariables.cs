using System.Collections;
using System.Globalization;

namespace ClusterRas.Node.Telemetry;

/// <summary>The OTEL_* variables. As their specification requires, empty means unset, and an invalid value is logged and ignored.</summary>
internal sealed class OtelVariables(IDictionary environment, ILogger log)
{
    private readonly HashSet<string> reported = [];

    public IEnumerable<string> Names =>
        environment
            .Keys.Cast<string>()
            .Where(name => name.StartsWith("OTEL_", StringComparison.Ordinal) && this[name] is not null);

    public string? this[string name] => (environment[name] as string)?.Trim() is { Length: > 0 } value ? value : null;

    public bool IsTrue(string name) => Choice(name, "true", "false") == "true";

    public string? Choice(string name, params string[] choices)
    {
        var choice = Array.Find(choices, one => one.Equals(this[name], StringComparison.OrdinalIgnoreCase));
        if (choice is null)
        {
            Ignore(name, string.Join(" or ", choices));
        }

        return choice;
    }

    public int? Number(string name, int min, int max = int.MaxValue)
    {
        if (int.TryParse(this[name], CultureInfo.InvariantCulture, out var number) && number >= min && number <= max)
        {
            return number;
        }

        Ignore(name, FormattableString.Invariant($"a whole number from {min} to {max}"));
        return null;
    }

    /// <summary>In milliseconds; zero means no limit.</summary>
    public int? Timeout(string name) => Number(name, 0) is var ms && ms == 0 ? int.MaxValue : ms;

    /// <summary>Warns once if the variable is set. Its value may be a secret and is not logged.</summary>
    public void Ignore(string name, string expected)
    {
        if (this[name] is not null && reported.Add(name))
        {
            log.OtlpIgnored(name, expected);
        }
    }
}
