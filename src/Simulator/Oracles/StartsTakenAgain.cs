using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H3, at a handler's node: a start that came back as too old has not happened, and is carried out when its master says it again.</summary>
/// <remarks>Judged where nothing has gone wrong but that one pause: else the age of a start may be in doubt.</remarks>
internal sealed class StartsTakenAgain : IOracle
{
    // By then it has taken all that came while it stood still.
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(1.2);

    private readonly NodeTable<(HandlerCall Call, TimeSpan At)> returned = new();

    // Who were told so in their last step.
    private readonly NodeTable<string> owed = new();

    public string Name => "H";

    public Topic Sees => Topic.NewsTaken | Topic.FrameDecided | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took when owed.Remove(sighting.Node, out var handler):
                return $"H3: {sighting.Node} is told again to start {handler}, and takes the start that came back for it";
            case Sighting.Took { Input: Input.Returned { Effect: Effect.StartHandler start } }:
                returned[sighting.Node] = (start.Call, sighting.At);
                return null;
            case Sighting.Stopped
            or Sighting.Decided { Effect: Effect.StartHandler or Effect.Send { Frame.Message: Message.HandlerAnswer } }:
                returned.Remove(sighting.Node);
                owed.Remove(sighting.Node);
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.HandlerStart { Call: var call } } }
                when returned.TryGetValue(sighting.Node, out var back)
                    && (call.Incident, call.Handler, call.Term)
                        == (back.Call.Incident, back.Call.Handler, back.Call.Term):
                if (
                    sighting.At - back.At > Within
                    && call.Deadline > Hearing.Blur
                    && call.Term == chronicle.MasterTerm
                    && chronicle.Faults.Count(Disturbs) == 1
                )
                {
                    owed[sighting.Node] = call.Handler;
                }

                return null;
            default:
                return null;
        }
    }

    private static bool Disturbs(Fault fault) => fault is Fault.LateCopies || fault.Unrest != Unrest.None;
}
