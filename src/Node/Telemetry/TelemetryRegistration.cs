using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Local;

namespace ClusterRas.Node.Telemetry;

internal static class TelemetryRegistration
{
    /// <summary>Metrics and traces over OTLP, if the environment enables them.</summary>
    public static IServiceCollection AddOtlpExport(this IServiceCollection services, NodeOptions options)
    {
        if (!OtelVariables.All.Any())
        {
            return services;
        }

        // Tracing is scoped: a new core sees old entries committed again, and must not emit their spans twice.
        var source = new ActivitySource(IncidentTracing.SourceName, RasdHost.Version);
        return services
            .AddSingleton<OtlpProviders>()
            .AddHostedService<TelemetryExport>()
            .AddScoped(provider => new CoreObserver(
                "tracing of incidents",
                new IncidentTracing(
                    options.Node.Id,
                    provider.GetRequiredService<CurrentTopology>(),
                    source,
                    ChosenSpanId.IsPossible,
                    ClusterTime.Clock
                ).Note
            ));
    }
}
