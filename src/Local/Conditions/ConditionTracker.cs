using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Local.Conditions;

/// <summary>A condition for which this node has just opened an incident.</summary>
/// <param name="KernelLog">Only of a critical one. The receiver disposes it.</param>
internal sealed record NewCondition(Condition Condition, IncidentId Incident, RecentKernelLog.Excerpt? KernelLog);

/// <summary>Publishes and saves a <see cref="ConditionTable"/>. The sources, the cluster and the disk never wait for each other.</summary>
public sealed class ConditionTracker : IFaultSink, IDisposable
{
    private static readonly TimeSpan LastSaveTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly SemaphoreSlim publishing = new(0);
    private readonly SemaphoreSlim saving = new(0);
    private readonly Channel<NewCondition> opened = Channel.CreateUnbounded<NewCondition>();

    // Cut when the fault occurs, because its condition may have to wait for the cluster.
    private readonly Dictionary<(string Type, string Subject), RecentKernelLog.Excerpt> excerpts = [];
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

    /// <summary>Empty without the kmsg source.</summary>
    public RecentKernelLog KernelLog { get; } = new();

    /// <summary>Each incident once. Those that an earlier process opened are not repeated.</summary>
    internal ChannelReader<NewCondition> Opened => opened.Reader;

    /// <summary>See <see cref="ConditionTable.Use"/>.</summary>
    public void Use(ConditionPolicies policies)
    {
        lock (gate)
        {
            table.Use(policies);
            Wake(publishing);
        }
    }

    public void Report(Fault fault, long? position = null, long? atMs = null)
    {
        var now = Now;
        lock (gate)
        {
            if (table.Add(fault, position, Math.Min(atMs ?? now, now), now))
            {
                foreach (
                    var key in table.NewCritical.Where(key => key.Type == fault.Type && !excerpts.ContainsKey(key))
                )
                {
                    excerpts[key] = KernelLog.Begin();
                }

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
            await Loops.AllAsync(saver, PublishAsync(sink, stop), FollowHistoryAsync(sink, stop));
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

    private async Task FollowHistoryAsync(IConditionSink sink, CancellationToken stop)
    {
        for (var known = default(HistoryId); ; )
        {
            known = await sink.WhenHistoryDiffersAsync(known, stop);
            lock (gate)
            {
                table.OnHistory(known);
                Wake(publishing);
            }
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
                foreach (var key in excerpts.Keys.Except(table.NewCritical).ToList())
                {
                    excerpts.Remove(key, out var needless);
                    needless!.Dispose();
                }
            }

            await TakeAsync(step, sink, stop);
        }
    }

    private async Task TakeAsync(ConditionStep step, IConditionSink sink, CancellationToken stop)
    {
        switch (step)
        {
            case ConditionStep.Wait(var until):
                await publishing.WaitAsync((int)Math.Clamp(until - Now, 1, int.MaxValue), stop);
                return;
            case ConditionStep.Read(var incidents):
                var found = await sink.ReadAsync(incidents, stop);
                lock (gate)
                {
                    table.OnRead(found, Now);
                }

                break;
            case ConditionStep.Write(var condition, var trace) write:
                var (refusal, incident) = await sink.SetAsync(condition, trace, stop);
                if (IsAccepted(refusal, condition.Type, condition.Subject))
                {
                    OnWritten(condition, incident, write.IsNew);
                }

                break;
            case ConditionStep.Clear(var type, var subject):
                _ = IsAccepted(await sink.ClearAsync(type, subject, stop), type, subject);
                break;
        }

        Wake(saving);
    }

    private void OnWritten(Condition condition, ConditionIncident? incident, bool isNew)
    {
        lock (gate)
        {
            table.OnWritten(condition, incident, Now);
            if (isNew && incident?.Id() is { } id)
            {
                RecentKernelLog.Excerpt? excerpt = null;
                if (condition.Severity == ConditionSeverity.Critical && !excerpts.Remove(condition.Key, out excerpt))
                {
                    // No new fault has set it, but a reloaded rule, or a repeat that followed an operator's clear.
                    excerpt = KernelLog.Begin();
                }

                opened.Writer.TryWrite(new(ConditionBounds.Fit(condition), id, excerpt));
            }
        }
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
                await BlockingCall.StartAsync(() => file.Write(content));
            }
        }
    }
}
