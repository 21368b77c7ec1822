using System.Diagnostics;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace ClusterRas.Node.Telemetry;

internal static class TelemetryRegistration
{
    private const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private const string DelayVariable = "OTEL_BSP_SCHEDULE_DELAY";

    /// <summary>Spans are few, and a master that is killed takes along what it has not sent, roots among it.</summary>
    private static readonly TimeSpan SpanWaitsAtMost = TimeSpan.FromMilliseconds(500);

    /// <summary>Metrics and traces over OTLP, if the environment names an endpoint.</summary>
    public static IServiceCollection AddOtlpExport(this IServiceCollection services, NodeOptions options)
    {
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(EndpointVariable)))
        {
            return services;
        }

        // The SDK reads its variables from the host's configuration. No other variable may configure the host.
        var variables = new ConfigurationBuilder()
            .AddEnvironmentVariables()
            .Build()
            .AsEnumerable()
            .Where(variable => variable.Key.StartsWith("OTEL_", StringComparison.Ordinal));
        services.AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(variables).Build());
        services
            .AddOpenTelemetry()
            .ConfigureResource(resource =>
                resource
                    .Clear()
                    .AddTelemetrySdk()
                    .AddService(
                        "rasd",
                        serviceNamespace: options.Topology.Cluster,
                        serviceVersion: Daemon.Version,
                        autoGenerateServiceInstanceId: false,
                        serviceInstanceId: options.Node.Name
                    )
                    // Last, so that OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES win.
                    .AddEnvironmentVariableDetector()
            )
            .WithTracing(traces => traces.AddSource(IncidentTracing.SourceName).AddOtlpExporter(SendSoon))
            .WithMetrics(metrics => metrics.AddMeter(TelemetryExport.MeterName).AddOtlpExporter());

        // Tracing is scoped: a new core sees old entries committed again, and must not emit their spans twice.
        var source = new ActivitySource(IncidentTracing.SourceName, Daemon.Version);
        return services
            .AddHostedService<TelemetryExport>()
            .AddScoped(provider => new CoreObserver(
                new IncidentTracing(
                    options.Node.Id,
                    provider.GetRequiredService<CurrentMap>(),
                    source,
                    ChosenSpanId.IsPossible,
                    TimeProvider.System
                ).Note
            ));
    }

    private static void SendSoon(OtlpExporterOptions exporter)
    {
        if (Environment.GetEnvironmentVariable(DelayVariable) is not { Length: > 0 })
        {
            exporter.BatchExportProcessorOptions.ScheduledDelayMilliseconds = (int)SpanWaitsAtMost.TotalMilliseconds;
        }
    }
}
