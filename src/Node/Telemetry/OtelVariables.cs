using System.Collections;
using System.Globalization;

namespace ClusterRas.Node.Telemetry;

/// <summary>The OTEL_* variables that are set and not empty.</summary>
internal static class OtelVariables
{
    public static IEnumerable<(string Name, string Value)> All =>
        from variable in Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
        let name = (string)variable.Key
        let value = $"{variable.Value}".Trim()
        where name.StartsWith("OTEL_", StringComparison.Ordinal) && value.Length > 0
        select (name, value);

    /// <summary>Logs a variable that the SDK would ignore silently. Its value may be a secret and is not logged.</summary>
    public static bool Check(string name, string value, ILogger log)
    {
        var number = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var read) ? read : -1;
        var expected = (name.Split('_')[^1], value.ToUpperInvariant()) switch
        {
            ("TIMEOUT" or "DELAY" or "INTERVAL" or "SIZE", _) when number < 1 => "a whole number from 1",
            ("LIMIT", _) when number < 0 => "a whole number from 0",
            ("PROTOCOL", not ("GRPC" or "HTTP/PROTOBUF")) => "grpc or http/protobuf",
            ("COMPRESSION", not ("GZIP" or "NONE")) => "gzip or none",
            ("DISABLED" or "INSECURE", not ("TRUE" or "FALSE")) => "true or false",
            ("EXPORTER", not ("NONE" or "PROMETHEUS") and var list)
                when !list.Contains("OTLP", StringComparison.Ordinal) => "otlp or none",
            _ => null,
        };
        if (expected is not null)
        {
            log.OtlpIgnored(name, expected);
        }

        return expected is null;
    }
}
