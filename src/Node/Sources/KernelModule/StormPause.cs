using System.Diagnostics;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Holds one background worker back while many kernels wait for their acks. Not thread-safe.</summary>
internal sealed class StormPause(Func<bool> isAckingStorm)
{
    private long? stormSince;

    public TimeSpan CheckEvery { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Longer than a kernel's window. A storm that never ends must not stop the worker for good.</summary>
    public TimeSpan Longest { get; init; } = TimeSpan.FromMinutes(1);

    public static StormPause Of(IServiceProvider provider) =>
        new(() => provider.GetRequiredService<KernelEvidence>().IsAckingStorm(MonotonicClock.Now));

    public async Task WaitAsync(CancellationToken stop)
    {
        while (isAckingStorm())
        {
            stormSince ??= Stopwatch.GetTimestamp();
            if (Stopwatch.GetElapsedTime(stormSince.Value) >= Longest)
            {
                return;
            }

            await Task.Delay(CheckEvery, stop);
        }

        stormSince = null;
    }
}
