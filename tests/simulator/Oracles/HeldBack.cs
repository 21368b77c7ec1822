using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7: an answer that comes while its waiter still waits lets it go at once; none is held back that could leave.</summary>
/// <remarks>To the very end of the window: together with <see cref="AckInTime"/> it says where exactly that is.</remarks>
internal sealed class HeldBack(RelayedCopies copies) : IOracle
{
    private readonly NodeTable<(ReportId Report, TimeSpan Left)> due = new();
    private readonly HashSet<(NodeId Node, int Run, ReportId Report)> answered = [];
    private readonly Instant?[] startedAt = new Instant?[Limits.NodeCountMax];
    private readonly Dictionary<(NodeId Node, int Run, int Source), int> openings = [];

    // As the process has taken them in: while it stands still its kernel may show others.
    private readonly Dictionary<(NodeId Node, int Source, ulong Msgid), ReportId> lastRead = [];

    public string Name => "S7";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.Step | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt[sighting.Node.Value] = null;
                break;
            case Sighting.Stopped:
                due.Remove(sighting.Node);
                break;
            case Sighting.Took took:
                return Took(took, chronicle);
            case Sighting.Decided { Effect: Effect.Release release }:
                answered.Add((sighting.Node, chronicle.Run(sighting.Node), release.Report));
                if (due.TryGetValue(sighting.Node, out var expected) && expected.Report == release.Report)
                {
                    due.Remove(sighting.Node);
                }

                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.OutboxShed shed } }:
                // It has no place for it, and so nobody to let go.
                answered.Add((sighting.Node, chronicle.Run(sighting.Node), shed.Report));
                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped } }
                when due.Remove(sighting.Node, out var dropped):
                // Its hello was lost on this road, so nothing that comes on it counts yet.
                answered.Remove((sighting.Node, chronicle.Run(sighting.Node), dropped.Report));
                break;
            default:
                break;
        }

        return null;
    }

    private string? Took(Sighting.Took took, Chronicle chronicle)
    {
        startedAt[took.Node.Value] ??= took.Now;
        if (due.Count > 0 && due.Remove(took.Node, out var expected))
        {
            return $"{took.Node} has the answer to {expected.Report} {expected.Left.TotalMilliseconds} ms before its window ends, and does not let go";
        }

        if (took.IsRoutine)
        {
            return null;
        }

        if (took.Input is Input.DeviceReopened reopened)
        {
            openings[(took.Node, chronicle.Run(took.Node), reopened.Device.Source)] = reopened.Device.Epoch;
        }
        else if (took.Input is Input.Raised { Device.Source: var source, Report.Id: var read })
        {
            lastRead[(took.Node, source, read.High)] = read;
        }

        if (
            copies.NewsIn(took) is Message.Answering { Report: { Kind: not EventKind.OutOfMemory } id } answer
            && chronicle.Reports.TryGetValue(id, out var report)
            && !IsByAnotherTopology(took.Node, answer, report, chronicle)
            && IsFirstTakenHere(report, took, chronicle)
            && LeftOf(report, took) is { } left
            && answered.Add((took.Node, chronicle.Run(took.Node), id))
        )
        {
            due[took.Node] = (id, left);
        }
        else if (
            took.Input is Input.Returned { Effect: Effect.Release { Report: var returned } }
            && chronicle.Reports.TryGetValue(returned, out var again)
            && LeftOf(again, took) is { } leftAgain
        )
        {
            // It was decided too long ago to leave the process, be it the first release of its word or another.
            due[took.Node] = (returned, leftAgain);
        }

        return null;
    }

    // The node knows the victim, and so does not believe that it is nobody's (M5).
    private static bool IsByAnotherTopology(
        NodeId node,
        Message.Answering answer,
        CaughtReport report,
        Chronicle chronicle
    ) => answer.Verdict == Verdict.UnknownVictim && chronicle.Topologies.KnowsVictim(node, report.Report.Event);

    // By this process, which took the first copy of the record itself (D1).
    private bool IsFirstTakenHere(CaughtReport report, Sighting.Took took, Chronicle chronicle) =>
        report.Run == chronicle.Run(took.Node)
        && (report.Device is { KeepsCopies: false } || report.Report.RaisedAt >= startedAt[took.Node.Value]);

    // Null: nobody waits for it any more, or its kernel does not stand by the record (D1, D2).
    private TimeSpan? LeftOf(CaughtReport report, Sighting.Took took) =>
        report.Report.WindowEnds is { } ends
        && took.Now <= ends
        && report.Node == took.Node
        && report.Report.Event.Waiter != Waiter.Nobody
        && (
            report.Device is not { } device
            || (
                device.Epoch == openings.GetValueOrDefault((took.Node, report.Run, device.Source), 1)
                && lastRead.GetValueOrDefault((took.Node, device.Source, report.Report.Id.High)) == report.Report.Id
            )
        )
            ? ends - took.Now
            : null;
}
