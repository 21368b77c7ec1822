using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H5: nobody starts a handler that its master has given up, however long the word of it was on its way.</summary>
/// <remarks>By then the victim may be back and healthy, and the handler cuts its power.</remarks>
internal sealed class StartsInTime : IOracle
{
    // A process that has started in a network that delays every frame has no quick one to measure the others by.
    private static readonly TimeSpan Blur = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(IncidentId Incident, string Handler, Term Term), TimeSpan> givenUp = [];

    public string Name => "H";

    public Topic Sees => Topic.FrameDecided | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            // One without time only asks for the answer, and calls back none that is on its way.
            case Sighting.Decided { Effect: Effect.Send send } reported
                when send.ReportedBy(reported.Node).Message is Message.HandlerStart start
                    && start.DecidedAt == reported.Now
                    && start.Call.Deadline > TimeSpan.Zero:
                givenUp[NameOf(start.Call)] = reported.At + start.Call.Deadline;
                return null;
            case Sighting.Decided { Effect: Effect.StartHandler { Call: var call } } begun
                when givenUp.TryGetValue(NameOf(call), out var until) && begun.At > until + Blur:
                return FormattableString.Invariant(
                    $"H5: {begun.Node} starts {call.Handler} for incident {call.Incident}, {(begun.At - until).TotalSeconds:0.0} s after its master has given it up"
                );
            default:
                return null;
        }
    }

    private static (IncidentId Incident, string Handler, Term Term) NameOf(HandlerCall call) =>
        (call.Incident, call.Handler, call.Term);
}
