using System.Collections.Immutable;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Options;

namespace ClusterRas.Evidence.Conditions;

/// <summary>Reports the faults in the kernel log, an oops or hang together with its stack trace. Runs on the reader's thread.</summary>
/// <param name="isOwnLog">The timestamps are this machine's, so they date the backlog. Those of a file may be anyone's.</param>
public sealed class KernelFaultWatch(ImmutableArray<SiteRule> siteRules, IFaultSink faults, bool isOwnLog)
{
    private readonly KernelFaultRules rules = new(siteRules);
    private readonly KernelLogClassifier classifier = new(siteRules);
    private readonly PidTableWatch? pids = isOwnLog ? new("/proc", faults) : null;
    private PendingTrace? pending;

    public void Add(KmsgRecord record, bool isLive, long nowMs)
    {
        if (!record.FromKernel)
        {
            return;
        }

        var line = KernelLogClassifier.BuiltIn.ClassifyMessage(record.Text);
        var (found, recoveries) = rules.Match(record, line.Kind);
        var startsTrace = found.Count > 0 && PendingTrace.Follows(line);
        if (pending is not null && (pending.EndedBefore(record) || (startsTrace && !pending.Includes(record, line))))
        {
            Finish();
        }

        // The log's clock drifts from the monotonic one. Allowing 200 ppm keeps a recent fault from being taken for an old one.
        long? atMs = isOwnLog && !isLive ? record.Microseconds / 1000 + record.Microseconds / 5_000_000 : null;
        foreach (var recovery in recoveries)
        {
            FinishIfOf(recovery.Type);
            faults.Recover(recovery, record.Sequence);
        }

        foreach (var fault in startsTrace ? found.SkipLast(1) : found)
        {
            FinishIfOf(fault.Type);
            faults.Report(fault, record.Sequence, atMs);
        }

        if (startsTrace)
        {
            pending ??= new(found[^1], record, line, atMs, classifier);
        }

        if (pending?.Add(record, line, nowMs) == true)
        {
            Finish();
        }
    }

    /// <summary>The reader has caught up with the log.</summary>
    public void OnIdle(long nowMs)
    {
        if (pending?.IsOverdue(nowMs) == true)
        {
            Finish();
        }

        pids?.Poll(nowMs);
    }

    // Positions must grow within a type.
    private void FinishIfOf(string type)
    {
        if (pending?.Type == type)
        {
            Finish();
        }
    }

    private void Finish()
    {
        pending!.ReportTo(faults);
        pending = null;
    }
}
