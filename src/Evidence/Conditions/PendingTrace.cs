using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Evidence.Conditions;

/// <summary>An oops or hang whose stack trace the kernel is still printing.</summary>
internal sealed class PendingTrace(
    Fault fault,
    KmsgRecord first,
    ClassifiedLine headline,
    long? atMs,
    KernelLogClassifier classifier
)
{
    private const int LinesMax = 400;

    /// <summary>On a slow serial console, a line takes 100 ms and a trace several seconds.</summary>
    private const long PauseMsMax = 700;
    private const long MicrosecondsMax = 10_000_000;

    private readonly CrashAnalyzer analyzer = new(classifier);
    private long position = first.Sequence;
    private long lastLineMs;
    private int lines;
    private bool hasDieLine;

    public string Type => fault.Type;

    /// <summary>Whether the kernel prints a trace after this line.</summary>
    public static bool Follows(in ClassifiedLine line) =>
        IsOops(line) || line.Kind is "softlockup" or "hardlockup" or "rcu-stall" or "hung-task";

    /// <summary>One oops has several headlines, of which the one with the counter is the last.</summary>
    public bool Includes(KmsgRecord record, in ClassifiedLine line) =>
        IsOops(headline) && IsOops(line) && !hasDieLine && record.Text != first.Text;

    public bool EndedBefore(KmsgRecord record) =>
        record.Microseconds - first.Microseconds > MicrosecondsMax || record.Sequence <= first.Sequence;

    /// <summary>Not every trace has an end marker.</summary>
    public bool IsOverdue(long nowMs) => nowMs - lastLineMs >= PauseMsMax;

    /// <returns>Whether the trace is complete.</returns>
    public bool Add(KmsgRecord record, in ClassifiedLine line, long nowMs)
    {
        var (seconds, fraction) = Math.DivRem(record.Microseconds, 1_000_000);
        analyzer.Add(FormattableString.Invariant($"[{seconds, 5}.{fraction:000000}] {record.Text}"));
        lastLineMs = nowMs;
        hasDieLine |= line["sub"] == "die";
        position = IsOops(line) ? record.Sequence : position;

        // An oops goes on after its frames, and the other hangs can show a healthy CPU first.
        return ++lines == LinesMax
            || line.Kind == "trace-end"
            || (headline.Kind is "hung-task" or "softlockup" && record.Text.Trim() == "</TASK>");
    }

    public void ReportTo(IFaultSink faults)
    {
        var crash = analyzer.Report;
        var reason = crash.Note.Length > 0 ? $"{crash.Cause} ({crash.Note})" : crash.Cause;
        faults.Report(
            crash.Cause.Length == 0
                ? fault
                : fault with
                {
                    Reason = reason,
                    Signature = crash.Signature,
                    Trace = crash.Trace,
                },
            position,
            atMs
        );
    }

    private static bool IsOops(in ClassifiedLine line) => line.Kind is "oops" or "kernel-bug" or "assertion";
}
