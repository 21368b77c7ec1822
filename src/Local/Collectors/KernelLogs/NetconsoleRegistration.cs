using ClusterRas.Evidence;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.Kmsg;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Local.Collectors.KernelLogs;

public static class NetconsoleRegistration
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(3);

    /// <summary>Sets up this kernel's netconsole and tests it, if enabled.</summary>
    /// <param name="targets">Asked every few seconds; null: not known yet, so the kernel keeps those that it has.</param>
    public static IServiceCollection AddNetconsoleSender(
        this IServiceCollection services,
        LocalOptions options,
        Func<IServiceProvider, IReadOnlyList<NetconsoleTarget>?> targets
    ) =>
        options.SendsNetconsole
            ? services.AddWorker("netconsole sender", (provider, stop) =>
                RunAsync(
                    options,
                    () => targets(provider),
                    provider.GetRequiredService<ILocalNode>().Capture,
                    provider.Logger("source"),
                    stop
                )
            )
            : services;

    private static async Task RunAsync(
        LocalOptions options,
        Func<IReadOnlyList<NetconsoleTarget>?> targets,
        CaptureState capture,
        ILogger log,
        CancellationToken stop
    )
    {
        var (sender, test, printer) = (new NetconsoleSender(log), new NetconsoleTest(), new MarkerPrinter(options));
        using var timer = new PeriodicTimer(CheckEvery);
        capture.Set(CapturePaths.NetconsoleSetUp, true);
        try
        {
            do
            {
                var isSending =
                    targets() is { } wanted
                    && await BlockingCall.StartAsync(() => sender.Apply(wanted)).WaitAsync(stop);
                var nowMs = MonotonicClock.Now.Nanoseconds / 1_000_000;
                var (isReady, prints) = test.Step(nowMs, isSending, capture.NetconsoleHeardAtMs);
                capture.Set(CapturePaths.NetconsoleReady, isReady);
                capture.NetconsoleProblem = isSending ? null : sender.LastFailure;
                if (prints && await printer.PrintAsync(stop) is { } failure)
                {
                    KernelLogEvents.SetupFailed(log, failure);
                }
            } while (await timer.WaitForNextTickAsync(stop));
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            capture.Set(CapturePaths.NetconsoleReady, false);
            throw;
        }
    }
}
