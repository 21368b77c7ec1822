using System.Text;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>What a live stream said before and during one incident, and when to attach it next. Not thread-safe.</summary>
internal sealed class IncidentLog
{
    // Every update is an entry in the replicated log.
    private const int FastUpdates = 15;
    private const int SlowUpdates = 45;
    private const int MaxUpdates = 60;

    private readonly string before;
    private readonly LogTail after = new();
    private readonly CrashAnalyzer analyzer;
    private CrashReport? final;
    private int updates;
    private string signature = "";
    private long updatedAt;

    /// <param name="recent">The lines of <paramref name="before"/> that may hold the cause.</param>
    public IncidentLog(Incident incident, string before, IEnumerable<string> recent, KernelLogClassifier classifier)
    {
        (Incident, this.before, IsChanged) = (incident, before, before.Length > 0);
        analyzer = new CrashAnalyzer(classifier, isLive: true);
        foreach (var line in recent)
        {
            analyzer.Add(line);
        }

        // A crash kernel can start before the node is declared silent.
        final = analyzer.HasFailure ? null : analyzer.OfEarlierBoot;
    }

    public Incident Incident { get; set; }

    /// <summary>There are lines that have not been attached.</summary>
    public bool IsChanged { get; private set; }

    /// <summary>When it was first attached, which keeps its place in the timeline.</summary>
    public long? UnixMs { get; private set; }

    /// <summary>The bytes of the stack trace and the text in the last update.</summary>
    public (long Trace, long Text) Size { get; private set; }

    /// <summary>Asks for another update although no line is new.</summary>
    public void Repeat() => IsChanged = true;

    public void Add(string line, bool isBacklog)
    {
        after.Add(line, arrived: null);
        IsChanged = true;
        if (final is null && !isBacklog)
        {
            var boots = analyzer.Boots;
            analyzer.Add(line);

            // Whatever happens to the next kernel did not cause this incident.
            final = analyzer.Boots > boots ? analyzer.OfEarlierBoot ?? CrashReport.None : null;
        }
    }

    /// <returns>Null: no update is due.</returns>
    public (string Text, CrashReport Crash)? TakeUpdate(TimeProvider clock)
    {
        var waited = updates == 0 ? double.MaxValue : clock.GetElapsedTime(updatedAt).TotalSeconds;
        if (!IsChanged || waited < 2)
        {
            return null;
        }

        var crash = final ?? analyzer.Report;
        var isDue =
            !Incident.IsOpen
            || updates < FastUpdates
            || (updates < SlowUpdates && waited >= 30)
            || (updates < MaxUpdates && crash.Signature != signature);
        if (!isDue)
        {
            return null;
        }

        (IsChanged, signature, updatedAt) = (false, crash.Signature, clock.GetTimestamp());
        UnixMs ??= clock.GetUtcNow().ToUnixTimeMilliseconds();
        updates++;
        var text = before + (after.Dropped > 0 ? $"** {after.Dropped} lines omitted **\n" : "") + after.TextFrom(0);
        crash = crash.For(Incident);
        Size = (Encoding.UTF8.GetByteCount(crash.Trace), Encoding.UTF8.GetByteCount(text));
        return (text, crash);
    }
}
