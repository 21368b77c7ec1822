using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7, in the log: a word is as old there as it was when the master appended it, and its witness had as much time left as it says. And whoever is
/// answered after that is told so.</summary>
/// <remarks>By this frozen number every later master reckons how long a victim may repeat itself, and people read when it was.</remarks>
internal sealed class TrueTimes : IOracle
{
    // Roads are that slow, and clocks drift.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan HeldWithin = TimeSpan.FromSeconds(15);

    private readonly HashSet<(LogIndex Index, Term Term)> appended = [];

    public string Name => "S7";

    public Topic Sees => Topic.Persist | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Decided { Effect: Effect.Persist persist } => Appended(sighting, persist.Write.Append, chronicle),
            Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.ReleaseDone { LeftMs: { } leftMs } done }
            } decided => LeftOf(decided, done.Report, chronicle) is { } left
            && Math.Abs(Math.Max(0, left.TotalMilliseconds) - leftMs) > Blur.TotalMilliseconds
                ? FormattableString.Invariant(
                    $"{decided.Node} says that {done.Report} had {leftMs} ms left, and it had {left.TotalMilliseconds:0}"
                )
                : null,
            Sighting.Decided { Effect: Effect.Delivered { IsLate: false } delivered } decided => LeftOf(
                decided,
                delivered.Report,
                chronicle
            ) < -Blur
                ? $"{decided.Node} delivers the answer to {delivered.Report} as if its window were not over"
                : null,
            _ => null,
        };

    // By the process that caught it, and only where somebody waits: another one has no window for it.
    private static TimeSpan? LeftOf(Sighting.Decided decided, ReportId report, Chronicle chronicle) =>
        report.Kind != EventKind.OutOfMemory
        && chronicle.Reports.TryGetValue(report, out var reported)
        && reported.Run == chronicle.Run(decided.Node)
        && reported.Report is { WindowEnds: { } ends, Event.Waiter: not Waiter.Nobody }
            ? ends - decided.Now
            : null;

    private string? Appended(Sighting sighting, EquatableArray<Entry> entries, Chronicle chronicle)
    {
        foreach (var entry in entries)
        {
            if (
                AgedReports.Of(entry) is var (report, age)
                && appended.Add((entry.Index, entry.Term))
                && chronicle.Reports.TryGetValue(report.Id, out var caught)
                && Difference(caught, (long)age.TotalMilliseconds, sighting.At, chronicle) is { } difference
            )
            {
                return $"entry {entry.Index} of {sighting.Node} says of {report.Id} {difference}";
            }
        }

        return null;
    }

    private static string? Difference(CaughtReport report, long ageMs, TimeSpan at, Chronicle chronicle)
    {
        // Who waits for memory is answered by his own node, and the cluster is told that nobody waits. Who was held up knows no better.
        if (
            report.Report.Id.Kind == EventKind.OutOfMemory
            || MayBeHeld(chronicle, report.ReportedAt < at - HeldWithin ? report.ReportedAt : at - HeldWithin)
        )
        {
            return null;
        }

        var age = (at - chronicle.LatestReportedAt(report)).TotalMilliseconds;
        if (chronicle.Running(report.Node)?.Boot.Id != report.Report.Id.Boot)
        {
            // Its witness is down, or has kept it through a reboot. Taken for younger, it would be a death of who has booted meanwhile (F3).
            return age - ageMs > Blur.TotalMilliseconds
                ? FormattableString.Invariant($"that it is {ageMs} ms old, and it is at least {age:0}")
                : null;
        }

        return Math.Abs(age - ageMs) > Blur.TotalMilliseconds
            ? FormattableString.Invariant($"that it is {ageMs} ms old, and it is {age:0}")
            : null;
    }

    private static bool MayBeHeld(Chronicle chronicle, TimeSpan since) =>
        chronicle.Faults.Any(fault =>
            fault is Fault.Noise or Fault.Pause && fault.At + fault.Unrest.For > since
            // What is sent after its end waits behind the last frame that it has held.
            || fault is Fault.Noise noise && noise.At + noise.For + noise.DelayMax > since
            || fault is Fault.Cut cut && cut.At + cut.For > since
        );
}
