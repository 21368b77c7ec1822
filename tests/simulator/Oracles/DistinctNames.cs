using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S8: two events never have one id, two boots of a node are never one life, and two of its processes never relay under one number.</summary>
internal sealed class DistinctNames : IOracle
{
    private readonly Dictionary<ReportId, EventReport> reports = [];
    private readonly HashSet<BootIdentity> boots = [];
    private readonly Dictionary<(NodeId Origin, ulong Number), int> relayed = [];
    private readonly Dictionary<IncidentId, ReportId> calls = [];

    // A copy may have come on the other rail, and then names its victim by that rail's eid.
    private static EventReport Event(EventReport report) => report with { VictimEid = null };

    public string Name => "S8";

    public Topic Sees => Topic.InputTaken | Topic.FrameDecided | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Raised raised }:
                var report = raised.Report.Event;
                if (!reports.TryGetValue(report.Id, out var before))
                {
                    reports.Add(report.Id, report);
                }
                else if (Event(before) != Event(report))
                {
                    return $"{report.Id} is the id of {before} and of {report}";
                }

                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Relayed frame } }
                when frame.Origin == sighting.Node:
                // Peers drop a number that they have seen, whatever is under it.
                var run = chronicle.Run(sighting.Node);
                return
                    relayed.TryAdd((frame.Origin, frame.Sequence), run)
                    || relayed[(frame.Origin, frame.Sequence)] == run
                    ? null
                    : $"{sighting.Node} relays under the number {frame.Sequence}, as a process before it did";
            case Sighting.Decided
            {
                Effect: Effect.StartHandler { Call: { Incident: { Index.Value: < 0 } call, Report.Id: var task } }
            }:
                // A handler takes a number that it has seen for work that it has done.
                return calls.TryAdd(call, task) || calls[call] == task
                    ? null
                    : $"handlers are called under one number for {calls[call]} and for {task}";
            case Sighting.Booted booted:
                return boots.Add(booted.Boot)
                    ? null
                    : $"{booted.Node} boots into the life {booted.Boot}, which was there before";
            default:
                return null;
        }
    }
}
