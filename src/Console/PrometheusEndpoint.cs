using System.Diagnostics.Metrics;
using ClusterRas.Console.View;
using ClusterRas.Protocol;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;

namespace ClusterRas.Console;

/// <summary>Serves <c>/metrics</c> with OpenTelemetry's Prometheus exporter.</summary>
/// <remarks>It has its own meter provider, so that the OTEL_* variables, which configure OTLP, cannot change or disable it.</remarks>
internal sealed class PrometheusEndpoint : IDisposable
{
    // Providers select meters by name, across the whole process.
    private readonly Meter meter = new($"ClusterRas.Prometheus.{Guid.NewGuid():N}");
    private readonly SemaphoreSlim turn = new(1);
    private ServiceProvider provider;
    private RequestDelegate scrape;
    private volatile NodeStatus? latest;

    public PrometheusEndpoint(string version)
    {
        foreach (var measure in Measure.All)
        {
            measure.Publish(meter, measure.PrometheusName, unit: null, () => latest, version);
        }

        (provider, scrape) = CreateExporter();
    }

    /// <summary>One scrape, in the classic text format.</summary>
    public async Task<string> TextAsync(NodeStatus status)
    {
        await turn.WaitAsync();
        try
        {
            latest = status;
            var text = await ScrapeAsync();
            if (!text.Contains("otel_metric_overflow", StringComparison.Ordinal))
            {
                return text;
            }

            // A provider takes 2,000 series of a metric, and never forgets those that have ended.
            await provider.DisposeAsync();
            (provider, scrape) = CreateExporter();
            return await ScrapeAsync();
        }
        finally
        {
            turn.Release();
        }
    }

    public void Dispose()
    {
        provider.Dispose();
        meter.Dispose();
        turn.Dispose();
    }

    private (ServiceProvider Provider, RequestDelegate Scrape) CreateExporter()
    {
        var services = new ServiceCollection();
        services.AddSingleton<IConfiguration>(new ConfigurationBuilder().Build());
        services
            .AddOpenTelemetry()
            .WithMetrics(metrics =>
                metrics
                    .AddMeter(meter.Name)
                    .AddPrometheusExporter(exporter =>
                    {
                        exporter.ScopeInfoEnabled = false;
                        exporter.TargetInfoEnabled = false;
                        exporter.ScrapeResponseCacheDurationMilliseconds = 0;
                    })
            );
        var built = services.BuildServiceProvider();
        return (built, new ApplicationBuilder(built).UseOpenTelemetryPrometheusScrapingEndpoint(_ => true).Build());
    }

    private async Task<string> ScrapeAsync()
    {
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { Response = { Body = body } };
        await scrape(context);
        if (context.Response.StatusCode != StatusCodes.Status200OK)
        {
            throw new InvalidOperationException($"The Prometheus exporter answered {context.Response.StatusCode}.");
        }

        return System.Text.Encoding.UTF8.GetString(body.ToArray());
    }
}
