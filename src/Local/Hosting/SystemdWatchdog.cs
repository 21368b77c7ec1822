using System.Globalization;
using System.Net.Sockets;
using Microsoft.Extensions.Hosting.Systemd;

namespace ClusterRas.Local;

/// <summary>Feeds systemd's watchdog for as long as a probe answers, so that a hung daemon is restarted.</summary>
public static class SystemdWatchdog
{
    private static readonly ServiceState Alive = new("WATCHDOG=1");

    /// <param name="probe">Completes if the process is healthy.</param>
    public static IServiceCollection AddSystemdWatchdog(
        this IServiceCollection services,
        Func<IServiceProvider, Task> probe
    ) =>
        Interval(
            Environment.GetEnvironmentVariable("WATCHDOG_USEC"),
            Environment.GetEnvironmentVariable("WATCHDOG_PID")
        )
            is { } interval
            ? services.AddEssentialWorker(
                (provider, stop) =>
                    FeedAsync(() => probe(provider), provider.GetRequiredService<ISystemdNotifier>(), interval, stop)
            )
            : services;

    /// <summary>A quarter of the timeout, or null if no watchdog is set for this process.</summary>
    internal static TimeSpan? Interval(string? microseconds, string? pid) =>
        long.TryParse(microseconds, CultureInfo.InvariantCulture, out var timeout)
        && timeout > 0
        && (pid is null || pid == Environment.ProcessId.ToString(CultureInfo.InvariantCulture))
            ? TimeSpan.FromMilliseconds(Math.Clamp(timeout / 4000, 1, 60_000))
            : null;

    internal static async Task FeedAsync(
        Func<Task> probeCore,
        ISystemdNotifier systemd,
        TimeSpan interval,
        CancellationToken stop
    )
    {
        using var timer = new PeriodicTimer(interval);
        do
        {
            await probeCore().WaitAsync(stop);
            try
            {
                systemd.Notify(Alive);
            }
            catch (SocketException)
            {
                // Out of descriptors or memory. If that lasts, systemd restarts the daemon.
            }
        } while (await timer.WaitForNextTickAsync(stop));
    }
}
