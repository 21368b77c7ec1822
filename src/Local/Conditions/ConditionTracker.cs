using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Local.Conditions;

/// <summary>Publishes and saves a <see cref="ConditionTable"/>. The sources, the cluster and the disk never wait for each other.</summary>
public sealed class ConditionTracker : IFaultSink, IDisposable
{
    private static readonly TimeSpan LastSaveTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly SemaphoreSlim publishing = new(0);
    private readonly SemaphoreSlim saving = new(0);
    private readonly ConditionTable table;
    private readonly ConditionFile file;
    private readonly BootId boot;
    private readonly ILogger log;
    private string lastRefusal = "";

    public ConditionTracker(ConditionPolicies policies, string path, BootId boot, ILogger log)
    {
        (table, file, this.boot, this.log) = (new(policies), new(path, log), boot, log);
        if (file.Load() is { } saved)
        {
            table.Restore(saved, boot, Now);
        }
    }

    /// <summary>Monotonic milliseconds since the machine booted.</summary>
    public static long Now => MonotonicClock.Now.Nanoseconds / 1_000_000;

    public void Report(Fault fault, long? position = null, long? atMs = null)
    {
        var now = Now;
        lock (gate)
        {
            if (table.Add(fault, position, Math.Min(atMs ?? now, now), now))
            {
                Wake(publishing);
                Wake(saving);
            }
        }
    }

    public void Recover(Recovery recovery, long position)
    {
        lock (gate)
        {
            if (table.Recover(recovery, position, Now))
            {
                Wake(publishing);
                Wake(saving);
            }
        }
    }

    public void Pass(string check)
    {
        lock (gate)
        {
            if (table.Pass(check))
            {
                Wake(publishing);
            }
        }
    }

    public async Task RunAsync(IConditionSink sink, CancellationToken stop)
    {
        var saver = SaveAsync(stop);
        try
        {
            await Loops.AllAsync(saver, PublishAsync(sink, stop)).ConfigureAwait(false);
        }
        finally
        {
            await saver
                .WaitAsync(LastSaveTimeout, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public void Dispose()
    {
        publishing.Dispose();
        saving.Dispose();
    }

    private static void Wake(SemaphoreSlim loop)
    {
        if (loop.CurrentCount == 0)
        {
            loop.Release();
        }
    }

    private async Task PublishAsync(IConditionSink sink, CancellationToken stop)
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            ConditionStep step;
            lock (gate)
            {
                step = table.Next(Now);
            }

            await TakeAsync(step, sink, stop).ConfigureAwait(false);
        }
    }

    private async Task TakeAsync(ConditionStep step, IConditionSink sink, CancellationToken stop)
    {
        switch (step)
        {
            case ConditionStep.Wait(var until):
                await publishing.WaitAsync((int)Math.Clamp(until - Now, 1, int.MaxValue), stop).ConfigureAwait(false);
                return;
            case ConditionStep.Read:
                var (current, active) = await sink.ReadAsync(stop).ConfigureAwait(false);
                lock (gate)
                {
                    table.OnRead(current, active, Now);
                }

                break;
            case ConditionStep.Write(var condition, var trace):
                if (
                    IsAccepted(
                        await sink.SetAsync(condition, trace, stop).ConfigureAwait(false),
                        condition.Type,
                        condition.Subject
                    )
                )
                {
                    lock (gate)
                    {
                        table.OnWritten(condition, Now);
                    }
                }

                break;
            case ConditionStep.Clear(var type, var subject):
                _ = IsAccepted(await sink.ClearAsync(type, subject, stop).ConfigureAwait(false), type, subject);
                break;
        }

        Wake(saving);
    }

    private bool IsAccepted(string refusal, string type, string subject)
    {
        if (refusal.Length == 0)
        {
            return true;
        }

        if (refusal != lastRefusal)
        {
            FaultLog.Refused(log, type, lastRefusal = refusal);
        }

        lock (gate)
        {
            table.OnRefused(type, subject, Now);
        }

        return false;
    }

    private async Task SaveAsync(CancellationToken stop)
    {
        for (var isLast = false; !isLast; )
        {
            await saving.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            isLast = stop.IsCancellationRequested;
            SavedConditions saved;
            lock (gate)
            {
                saved = table.Save(boot);
            }

            if (file.Changed(saved) is { } content)
            {
                await BlockingCall.StartAsync(() => file.Write(content)).ConfigureAwait(false);
            }
        }
    }
}
