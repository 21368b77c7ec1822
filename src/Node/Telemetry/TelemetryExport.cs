using System.Diagnostics.Metrics;
using ClusterRas.Console.View;
using ClusterRas.Local;
using ClusterRas.Protocol;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace ClusterRas.Node.Telemetry;

/// <summary>Publishes the node's metrics for OTLP, and flushes metrics and traces at a stop.</summary>
internal sealed class TelemetryExport(StatusFeed feed, OtlpProviders providers, TimeProvider clock, ILoggerFactory logs)
    : IHostedService,
        IDisposable
{
    public const string MeterName = "ClusterRas";

    private static readonly TimeSpan ReadWithin = TimeSpan.FromSeconds(1);

    /// <summary>The status is cached for this long, so that all metrics of one collection come from the same snapshot.</summary>
    private static readonly TimeSpan SameLook = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan EndsWithin = TimeSpan.FromMilliseconds(500);

    private readonly Meter meter = new(MeterName, RasdHost.Version);
    private readonly Lock gate = new();
    private NodeStatus? newest;
    private long readAt;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var measure in Measure.All.Where(static measure => !measure.HasShortLivedSeries))
        {
            measure.Publish(meter, measure.Name, measure.Unit.Length > 0 ? measure.Unit : null, Look, RasdHost.Version);
        }

        if (providers.Traces is not null && !ChosenSpanId.IsPossible)
        {
            logs.CreateLogger("rasd").TracesWithoutRoot(Environment.Version);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        // An unreachable collector must not delay the shutdown.
        var endsWithin = (int)EndsWithin.TotalMilliseconds;
        providers.Traces?.Shutdown(endsWithin);
        providers.Metrics?.Shutdown(endsWithin);
        return Task.CompletedTask;
    }

    public void Dispose() => meter.Dispose();

    /// <summary>Runs on the exporter's thread, so it may block.</summary>
    private NodeStatus? Look()
    {
        lock (gate)
        {
            if (readAt != 0 && clock.GetElapsedTime(readAt) < SameLook)
            {
                return newest;
            }

            // If the read times out, export nothing rather than stale values.
            var reading = feed.ReadAsync();
            newest = reading.Wait(ReadWithin) ? reading.Result : null;
            readAt = clock.GetTimestamp();
            return newest;
        }
    }
}
