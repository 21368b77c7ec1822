using ClusterRas.Evidence.Conditions;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Local.Conditions;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>Reports the OOM kills and memory errors in the kernel log, each once, and passes every record to the fault watch.</summary>
internal sealed class KmsgSource(
    Func<IKmsgDevice> open,
    IReadOnlySet<EventKind> kinds,
    KmsgCursor cursor,
    IHostReporter reporter,
    RecentKernelLog recent,
    KernelFaultWatch faults,
    FeatureSupervisor supervisor,
    ILogger log
)
{
    /// <summary>With this many reports unacknowledged, further records wait in the kernel's ring buffer.</summary>
    public const int PendingMax = 128;

    public const string Feature = "kmsg source";

    /// <summary>"kmsg": keeps these ids apart from those of API callers while both have the same origin.</summary>
    private const ulong NoncePrefix = 0x6b6d7367;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);

    private readonly List<Task> deliveries = [];

    /// <summary>Reads on a thread of its own until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        foreach (var report in cursor.Pending.ToList())
        {
            Deliver(report, stop);
        }

        await Task.Factory.StartNew(
            () => Run(stop),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        await Task.WhenAll(deliveries).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cursor.Save();
    }

    private void Run(CancellationToken stop)
    {
        string? lastFailure = null;
        do
        {
            try
            {
                using var device = open();
                Follow(device, stop);
            }
            catch (Exception error)
            {
                if (error.Message != lastFailure && !stop.IsCancellationRequested)
                {
                    KmsgLog.Unavailable(log, lastFailure = error.Message);
                }
            }
        } while (!stop.WaitHandle.WaitOne(RetryInterval));
    }

    private void Follow(IKmsgDevice device, CancellationToken stop)
    {
        var filter = new KmsgFilter(kinds, log);
        var caughtUp = false;
        var saveAt = MonotonicClock.Now;
        foreach (var record in KmsgReader.Follow(device, stop))
        {
            if (record is not null)
            {
                recent.Add(record);
                faults.Add(record, caughtUp, ConditionTracker.Now);
                Handle(record, filter, caughtUp, stop);
            }
            else if (caughtUp)
            {
                faults.OnIdle(ConditionTracker.Now);
            }
            else
            {
                caughtUp = true;
                KmsgLog.Ready(log, cursor.Next);
            }

            if (MonotonicClock.Now >= saveAt)
            {
                cursor.Save();
                saveAt = MonotonicClock.Now + SaveInterval;
            }
        }
    }

    private void Handle(KmsgRecord record, KmsgFilter filter, bool isLive, CancellationToken stop)
    {
        var skipped = record.Sequence - cursor.Next;
        var accepted = filter.Accept(record, replay: skipped < 0);
        if (skipped < 0)
        {
            return;
        }

        if (skipped > 0 && cursor.Next > 0)
        {
            KmsgLog.Overrun(log, skipped);
        }

        if (accepted is not var (kind, text))
        {
            cursor.Advance(record.Sequence, report: null);
            return;
        }

        // The log's clock drifts from the monotonic one, so it only dates the backlog.
        var now = MonotonicClock.Now.Nanoseconds;
        var raisedAt = isLive ? now : Math.Min(now / 1000, record.Microseconds) * 1000;
        deliveries.RemoveAll(delivery => delivery.IsCompleted);
        if (deliveries.Count >= PendingMax)
        {
            Task.WaitAny([.. deliveries], stop);
        }

        var report = new HostReport(
            ReportOrigin.KernelLog,
            kind,
            new UInt128(NoncePrefix, (ulong)record.Sequence),
            text,
            raisedAt,
            WindowMs: null
        );
        cursor.Advance(record.Sequence, report);
        Deliver(report, stop);
    }

    private void Deliver(HostReport report, CancellationToken stop)
    {
        deliveries.Add(DeliverAsync(report, stop));
        supervisor.Observe(Feature, deliveries[^1]);
    }

    private async Task DeliverAsync(HostReport report, CancellationToken stop)
    {
        while (!await reporter.ReportAsync(report, stop))
        {
            // Submit it again: a full outbox drops these kinds first.
            await Task.Delay(RetryInterval, stop);
        }

        cursor.Complete(report);
    }
}
