using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6: a word is taken for what it says: a drill, the end of a life, or something that is over once it is told.</summary>
/// <remarks>All other oracles ask the core what a word means, and would share a slip in that (ADR 68).</remarks>
internal sealed class TrueKinds : IOracle
{
    public string Name => "S6";

    public Topic Sees => Topic.InputTaken;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Took { Input: Input.Raised { Report.Event: var report } }
        && WhatIsWrong(report) is { } wrong
            ? $"{sighting.Node} mistakes whether {report.Id} {wrong}"
            : null;

    private static string? WhatIsWrong(EventReport report) =>
        report.IsDrill != (report.Id.Origin is ReportOrigin.Drill) ? "is a drill"
        : report.Kind.IsFatal() != (report.Id.Kind is EventKind.Panic or EventKind.KernelReboot) ? "ends a life"
        : report.Kind.IsOnlyNoted()
        != (report.Id.Kind is EventKind.OutOfMemory or EventKind.MemoryFault or EventKind.LinkChange)
            ? "is only to be noted"
        : null;
}
