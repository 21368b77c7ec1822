using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using Microsoft.Win32.SafeHandles;
using Tmds.DBus.Protocol;

namespace ClusterRas.Local.Sources.Logind;

/// <summary>Reports the shutdowns that logind announces, and delays each until its ack or the end of its window.</summary>
internal sealed class LogindSource(
    string busAddress,
    ILocalNode node,
    IHostReporter reporter,
    ShutdownWait shutdown,
    FeatureSupervisor supervisor,
    ILogger log
)
{
    public const string Feature = "logind source";

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan DetailTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(2);

    private readonly List<Task> reporting = [];
    private string? lastFailure;

    /// <summary>Runs until cancelled, reconnecting whenever the bus or logind goes away.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var failure = "the connection was lost";
            try
            {
                using var logind = new LogindClient(busAddress);
                await logind.ConnectAsync().WaitAsync(CallTimeout, stop);
                await WatchAsync(logind, stop);
            }
            catch (Exception error)
            {
                // No failure of the bus may end the daemon or this source.
                failure = IsSocketMissing(error) ? $"there is no system bus at {busAddress}" : error.Message;
            }

            if (failure != lastFailure && !stop.IsCancellationRequested)
            {
                LogindLog.Unavailable(log, lastFailure = failure);
            }

            await Task.Delay(RetryInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(reporting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // .NET reports the ENOENT of a Unix socket as "Cannot assign requested address".
    private static bool IsSocketMissing(Exception error) =>
        error.GetBaseException() is SocketException { SocketErrorCode: SocketError.AddressNotAvailable };

    private async Task WatchAsync(LogindClient logind, CancellationToken stop)
    {
        var limitMs = await logind.DelayLimitMsAsync().WaitAsync(CallTimeout, stop);
        // Null during a shutdown: the report owns the lock then, and logind grants no new one.
        SafeFileHandle? inhibitor = null;
        try
        {
            if (await logind.IsShuttingDownAsync().WaitAsync(CallTimeout, stop))
            {
                Report(type: null);
            }
            else
            {
                await InhibitAsync();
            }

            // From systemd 255 each signal comes twice, first with metadata. The second changes nothing here.
            await foreach (var signal in logind.Signals.ReadAllAsync(stop))
            {
                if (signal.Starting && inhibitor is not null)
                {
                    Report(signal.Type);
                }
                else if (!signal.Starting && inhibitor is null)
                {
                    LogindLog.Cancelled(log);
                    await InhibitAsync();
                }
            }
        }
        finally
        {
            inhibitor?.Dispose();
        }

        async Task InhibitAsync()
        {
            inhibitor = await logind.InhibitAsync().WaitAsync(CallTimeout, stop);
            (lastFailure, shutdown.Delay) = (null, null);
            var window = CappedWindowMs(limitMs);
            LogindLog.Ready(log, window);
        }

        void Report(string? type)
        {
            reporting.RemoveAll(task => task.IsCompleted);
            reporting.Add(ReportAsync(logind, inhibitor, type, limitMs, stop));
            supervisor.Observe(Feature, reporting[^1]);
            inhibitor = null;
        }
    }

    private async Task ReportAsync(
        LogindClient logind,
        SafeFileHandle? inhibitor,
        string? type,
        long limitMs,
        CancellationToken stop
    )
    {
        using var held = inhibitor;
        var now = MonotonicClock.Now.Nanoseconds;
        var delay = shutdown.Delay = new LogindDelay();
        try
        {
            type ??= await logind.ShutdownTypeAsync().WaitAsync(DetailTimeout, stop);
            // logind may have reloaded its configuration, which it does not announce.
            limitMs = await logind.DelayLimitMsAsync().WaitAsync(DetailTimeout, stop);
        }
        catch (Exception error) when (error is DBusExceptionBase or TimeoutException or InvalidOperationException)
        {
            // The report matters more than its details.
        }

        type = string.IsNullOrEmpty(type) ? "shutdown" : type;
        if (type == "soft-reboot")
        {
            LogindLog.Released(log, type, "not reported, because the kernel keeps running");
            return;
        }

        // Always KernelReboot: PowerOff is a request that handlers can veto, and would not correlate with the module's report.
        var report = new HostReport(
            ReportOrigin.Logind,
            EventKind.KernelReboot,
            (UInt128)now,
            $"systemd: {type}",
            now,
            CappedWindowMs(limitMs)
        );
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var ack = reporter.ReportAsync(report, stop);
        supervisor.Observe(Feature, ack);
        var isAlone = node.WhenNobodyCanAckAsync(ended.Token);
        await Task.WhenAny(ack, isAlone);
        await ended.CancelAsync();
        var acked = ack is { IsCompletedSuccessfully: true, Result: true };
        delay.End(acked, MonotonicClock.Now - new Instant(now));
        stop.ThrowIfCancellationRequested();
        LogindLog.Released(
            log,
            type,
            acked ? "acknowledged by the cluster"
                : ack.IsCompleted ? "the window ended without an ack"
                : "too many peers have shut down to ack it"
        );
    }

    private long CappedWindowMs(long limitMs)
    {
        var wanted = node.Windows.KernelRebootMs ?? BlockingTimeouts.MsDefault;
        if (limitMs < wanted)
        {
            LogindLog.Capped(log, limitMs, wanted);
        }

        return Math.Min(wanted, limitMs);
    }
}
