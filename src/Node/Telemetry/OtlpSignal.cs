using System.Globalization;
using ClusterRas.Master.Http;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Exporter;

namespace ClusterRas.Node.Telemetry;

/// <summary>The exporter settings of metrics or traces.</summary>
/// <remarks>The SDK's per-signal exporters ignore per-signal variables, split headers after decoding them, and throw on bad numbers.</remarks>
/// <param name="signal"><c>metrics</c> or <c>traces</c>.</param>
internal sealed class OtlpSignal(string signal, OtelVariables variables, ILogger log)
{
    private const string Prefix = "OTEL_EXPORTER_OTLP_";
    private const int QueueMax = 1 << 20;

    /// <summary>Short, because a master that is killed loses its unsent spans, including root spans.</summary>
    private const int SpanDelayMs = 500;

    private readonly string ownPrefix = $"{Prefix}{signal.ToUpperInvariant()}_";

    /// <summary>Export is opt-in: it needs an endpoint, or an exporter list that names otlp.</summary>
    public bool IsEnabled()
    {
        var name = $"OTEL_{signal.ToUpperInvariant()}_EXPORTER";
        var exporters = variables[name]?.ToUpperInvariant().Split(',', StringSplitOptions.TrimEntries) ?? [];
        if (exporters.Any(one => one is not ("OTLP" or "NONE" or "PROMETHEUS")))
        {
            variables.Ignore(name, "otlp or none");
        }

        var isOff = exporters.Any(one => one is "NONE" or "PROMETHEUS");
        return !variables.IsTrue("OTEL_SDK_DISABLED")
            && (exporters.Contains("OTLP") || (!isOff && variables[NameOf("ENDPOINT")] is not null));
    }

    /// <summary>The variables that are left to the SDK, without the values that it would throw on.</summary>
    public IConfiguration SdkConfiguration()
    {
        var sdk = new ConfigurationBuilder().AddInMemoryCollection().Build();
        sdk["OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY"] = "in_memory";
        foreach (
            var name in variables.Names.Where(name =>
                !name.StartsWith(Prefix, StringComparison.Ordinal)
                || name.StartsWith(ownPrefix, StringComparison.Ordinal)
            )
        )
        {
            sdk[name] = variables[name];
            if (name.EndsWith("_TIMEOUT", StringComparison.Ordinal))
            {
                Set(name, variables.Timeout);
            }
            else if (name.EndsWith("_LIMIT", StringComparison.Ordinal))
            {
                Set(name, limit => variables.Number(limit, 0));
            }
        }

        var queue = variables.Number("OTEL_BSP_MAX_QUEUE_SIZE", 1, QueueMax) ?? 2048;
        Set("OTEL_BSP_MAX_QUEUE_SIZE", _ => queue);
        Set("OTEL_BSP_MAX_EXPORT_BATCH_SIZE", name => variables.Number(name, 1, queue) ?? Math.Min(512, queue));
        Set("OTEL_BSP_SCHEDULE_DELAY", name => variables.Number(name, 1) ?? SpanDelayMs);
        Set("OTEL_METRIC_EXPORT_INTERVAL", name => variables.Number(name, 1));
        sdk[Prefix + "COMPRESSION"] = Choice("COMPRESSION", "gzip", "none");
        return sdk;

        void Set(string name, Func<string, int?> read) =>
            sdk[name] = read(name)?.ToString(CultureInfo.InvariantCulture);
    }

    /// <exception cref="FormatException">The endpoint is invalid. Falling back would send the data somewhere else.</exception>
    public void Configure(OtlpExporterOptions exporter)
    {
        var isGrpc = Choice("PROTOCOL", "grpc", "http/protobuf") != "http/protobuf";
        var timeout = variables.Timeout(ownPrefix + "TIMEOUT") ?? variables.Timeout(Prefix + "TIMEOUT") ?? 10_000;
        var http = new HttpClientSettings
        {
            Headers = Headers(),
            Ca = FileOf("CERTIFICATE"),
            Certificate = FileOf("CLIENT_CERTIFICATE"),
            Key = FileOf("CLIENT_KEY"),
        };
        exporter.Protocol = isGrpc ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf;
        exporter.Endpoint = Endpoint(isGrpc);
        exporter.TimeoutMilliseconds = timeout;
        exporter.HttpClientFactory = () =>
            new HttpClient(new OtlpFailureLogger(signal, log) { InnerHandler = new ConfiguredHttpHandler(http) })
            {
                Timeout = TimeSpan.FromMilliseconds(timeout),
                MaxResponseContentBufferSize = exporter.MaxResponseSizeBytes,
            };
    }

    private string NameOf(string option) => (variables[ownPrefix + option] is null ? Prefix : ownPrefix) + option;

    private string? Choice(string option, params string[] choices) =>
        variables.Choice(ownPrefix + option, choices) ?? variables.Choice(Prefix + option, choices);

    private Secret? FileOf(string option) => variables[NameOf(option)] is { } path ? Secret.InFile(path) : null;

    private Uri Endpoint(bool isGrpc)
    {
        var name = NameOf("ENDPOINT");
        var text = variables[name] ?? (isGrpc ? "http://localhost:4317" : "http://localhost:4318");
        if (isGrpc && !text.Contains("://", StringComparison.Ordinal))
        {
            text = (variables.IsTrue(NameOf("INSECURE")) ? "http://" : "https://") + text;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            throw new FormatException($"{name} is not an http or https URL");
        }

        // Release 0.1.0 accepted a base URL that already ends with the signal's path.
        var path = url.AbsolutePath.TrimEnd('/');
        return isGrpc || name != Prefix + "ENDPOINT" || path.EndsWith($"/v1/{signal}", StringComparison.Ordinal)
            ? url
            : new UriBuilder(url) { Path = $"{path}/v1/{signal}" }.Uri;
    }

    private List<(string Name, Secret Value)> Headers()
    {
        var name = NameOf("HEADERS");
        var headers = new List<(string, Secret)>();
        using var validator = new HttpRequestMessage();
        foreach (
            var pair in variables[name]
                ?.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) ?? []
        )
        {
            if (
                pair.Split('=', 2, StringSplitOptions.TrimEntries) is [var key, var encoded]
                && Uri.UnescapeDataString(encoded) is var value
                && !value.Any(char.IsControl)
                && validator.Headers.TryAddWithoutValidation(key, value)
            )
            {
                headers.Add((key, Secret.Inline(value, name)));
            }
            else
            {
                variables.Ignore(name, "comma-separated name=value pairs with percent-encoded values");
            }
        }

        return headers;
    }
}
