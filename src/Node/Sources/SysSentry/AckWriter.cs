using System.Diagnostics.CodeAnalysis;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Node.Sources;

/// <summary>Writes answers on a thread of its own, and only to the record that they are for (D1, D2).</summary>
internal sealed class AckWriter(
    SentryDeviceOptions options,
    Func<Instant> clock,
    SentryCounters counters,
    Action<Input> tell,
    ILogger log
) : IAsyncDisposable
{
    // Not a BlockingCollection: that spins before each wait.
    private readonly Queue<Effect.Release> queue = new();
    private readonly object arrival = new();
    private bool takesNoMore;
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock gate = new();
    private readonly HeldRecords held = new(options.HeldMax);
    private SentryChannel? channel;
    private DeviceRef device;

    /// <summary>The source was opened; what was read before can no longer be answered.</summary>
    public void Open(SentryChannel opened, DeviceRef at)
    {
        lock (gate)
        {
            held.Clear();
            channel = opened;
            device = at;
        }
    }

    /// <summary>To be called every now and then.</summary>
    public void Tidy()
    {
        lock (gate)
        {
            channel?.Tidy();
        }
    }

    /// <summary>The source is about to be closed.</summary>
    public void Close()
    {
        lock (gate)
        {
            held.Clear();
            channel = null;
        }
    }

    /// <summary>A record was read; its msgid means this one from now on.</summary>
    /// <returns>False: it will not be answered, for its copies name different victims.</returns>
    public bool Remember(Report report, ReadOnlySpan<byte> bytes)
    {
        lock (gate)
        {
            held.Remember(report, bytes);
            return held.Find(report.Id) is not null;
        }
    }

    public void Start() =>
        new Thread(WriteAlways) { Name = $"sentry-{options.Number} ack", IsBackground = true }.Start();

    /// <summary>Takes no more, and ends when all that it has taken is written.</summary>
    public ValueTask DisposeAsync()
    {
        lock (arrival)
        {
            takesNoMore = true;
            Monitor.Pulse(arrival);
        }

        return new ValueTask(ended.Task);
    }

    /// <summary>Takes a release and returns at once.</summary>
    public void Take(Effect.Release release)
    {
        lock (arrival)
        {
            if (takesNoMore)
            {
                // The process stops: nobody listens for an outcome any more, and the outbox still has the word.
                return;
            }

            if (queue.Count < options.ReleasesMax)
            {
                queue.Enqueue(release);
                Monitor.Pulse(arrival);
                return;
            }
        }

        Finish(release, new AckResult(ReleaseOutcome.Failed, $"{options.ReleasesMax} acks are already queued"));
    }

    /// <summary>Acks a record at once, without involving the core.</summary>
    public ReleaseOutcome LetGo(ReportId report, DeviceRef from, ulong result = 0)
    {
        var written = Write(new Effect.Release(report, from, null, Verdict.None, result, default));
        Count(report, written);
        return written.Outcome;
    }

    private void WriteAlways()
    {
        try
        {
            while (TryNext(out var release))
            {
                Finish(release, Write(release));
            }
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <returns>False: no more will come, and all that came is written.</returns>
    private bool TryNext([NotNullWhen(true)] out Effect.Release? release)
    {
        lock (arrival)
        {
            while (queue.Count == 0 && !takesNoMore)
            {
                Monitor.Wait(arrival);
            }

            return queue.TryDequeue(out release);
        }
    }

    private AckResult Write(Effect.Release release)
    {
        // Under the lock, so that no record that was read in between, and no closing, comes between look and answer.
        lock (gate)
        {
            if (channel is null || release.Device != device)
            {
                return new AckResult(ReleaseOutcome.Overtaken, "the device was closed after the record was read");
            }

            if (held.Find(release.Report) is not { } record)
            {
                return new AckResult(ReleaseOutcome.Overtaken, "its msgid now belongs to another record");
            }

            // Nothing was committed, and this ack would release the victim before its own handlers have run.
            if (release.Verdict == Verdict.UnknownVictim && record.Report.Event.Waiter == Waiter.StockRemote)
            {
                return new AckResult(ReleaseOutcome.Failed, "its victim has left the topology");
            }

            return clock() > record.Report.WindowEnds
                ? new AckResult(ReleaseOutcome.Late, "its window is over")
                : channel.Ack(DeviceRecordCodec.WriteAck(record.Bytes, release.Result));
        }
    }

    private void Finish(Effect.Release release, AckResult result)
    {
        Count(release.Report, result);
        options.Released?.Invoke(release, result.Outcome);
        tell(new Input.Released(release.Report, result.Outcome));
    }

    private void Count(ReportId report, AckResult result)
    {
        counters.Released(result.Outcome);
        if (result.Outcome != ReleaseOutcome.Acked)
        {
            SourceLog.NotReleased(log, report, options.Path, result.Outcome, result.Reason);
        }
    }
}
