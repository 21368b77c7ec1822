using ClusterRas.Master.Http;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Exporter;

namespace ClusterRas.Node.Telemetry;

/// <summary>The exporter settings of metrics or traces.</summary>
/// <remarks>The SDK's per-signal exporters ignore per-signal variables, and fail silently on a bad endpoint or header.</remarks>
/// <param name="signal"><c>metrics</c> or <c>traces</c>.</param>
internal sealed class OtlpSignal(string signal, IConfiguration variables, ILogger log)
{
    private const string Prefix = "OTEL_EXPORTER_OTLP_";

    private readonly string ownPrefix = $"{Prefix}{signal.ToUpperInvariant()}_";

    /// <summary>Export is opt-in: it needs an endpoint, or an exporter list that names otlp.</summary>
    public bool IsEnabled() =>
        !IsTrue("OTEL_SDK_DISABLED")
        && (
            variables[$"OTEL_{signal}_EXPORTER"]?.Contains("otlp", StringComparison.OrdinalIgnoreCase)
            ?? variables[NameOf("ENDPOINT")] is not null
        );

    /// <summary>What the SDK reads: the variables, with this signal's in place of the general ones.</summary>
    public IConfiguration SdkConfiguration()
    {
        var sdk = new ConfigurationBuilder().AddInMemoryCollection(variables.AsEnumerable()).Build();
        sdk["OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY"] ??= "in_memory";
        // Short, because a master that is killed loses its unsent spans, including root spans.
        sdk["OTEL_BSP_SCHEDULE_DELAY"] ??= "500";
        foreach (var option in new[] { "PROTOCOL", "TIMEOUT", "COMPRESSION" })
        {
            sdk[Prefix + option] = variables[NameOf(option)]?.ToLowerInvariant();
        }

        return sdk;
    }

    /// <exception cref="FormatException">The endpoint is invalid. Falling back would send the data somewhere else.</exception>
    public void Configure(OtlpExporterOptions exporter)
    {
        var http = new HttpClientSettings
        {
            Headers = Headers(),
            Ca = FileOf("CERTIFICATE"),
            Certificate = FileOf("CLIENT_CERTIFICATE"),
            Key = FileOf("CLIENT_KEY"),
        };
        SetEndpoint(exporter);
        exporter.Headers = null;
        exporter.HttpClientFactory = () =>
            new HttpClient(new OtlpFailureLogger(signal, log) { InnerHandler = new ConfiguredHttpHandler(http) })
            {
                Timeout = TimeSpan.FromMilliseconds(exporter.TimeoutMilliseconds),
                MaxResponseContentBufferSize = exporter.MaxResponseSizeBytes,
            };
    }

    private string NameOf(string option) => (variables[ownPrefix + option] is null ? Prefix : ownPrefix) + option;

    private bool IsTrue(string name) => bool.Parse(variables[name] ?? "false");

    private Secret? FileOf(string option) => variables[NameOf(option)] is { } path ? Secret.InFile(path) : null;

    private void SetEndpoint(OtlpExporterOptions exporter)
    {
        var (name, isGrpc) = (NameOf("ENDPOINT"), exporter.Protocol == OtlpExportProtocol.Grpc);
        var text = variables[name] ?? exporter.Endpoint.AbsoluteUri;
        if (isGrpc && !text.Contains("://", StringComparison.Ordinal))
        {
            text = (IsTrue(NameOf("INSECURE")) ? "http://" : "https://") + text;
        }

        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            throw new FormatException($"{name} is not an http or https URL");
        }

        // The SDK appends the signal's path only to an endpoint that it has read itself.
        if (isGrpc || name != Prefix + "ENDPOINT")
        {
            exporter.Endpoint = url;
        }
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
                log.OtlpIgnored(name, "comma-separated name=value pairs with percent-encoded values");
            }
        }

        return headers;
    }
}
