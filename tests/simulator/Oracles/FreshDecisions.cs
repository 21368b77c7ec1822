using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S2 for who was stopped and wakes up: an answer, a start or a handover leaves within the least election timeout, or not at all. By then
/// somebody else may be master.</summary>
internal sealed class FreshDecisions(ProtocolOptions options) : IOracle
{
    public string Name => "S2";

    public Topic Sees => Topic.FrameSent;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Done { Effect: Effect.Send send } done
        && DecidedAt(send.ReportedBy(done.Node).Message) is { } decided
        && done.Now - decided > options.ElectionTimeoutMin
            ? $"{done.Node} sends {send.ReportedBy(done.Node).Message!.GetType().Name} {(done.Now - decided).TotalMilliseconds} ms after it was decided"
            : null;

    private static Instant? DecidedAt(Message? message) =>
        message switch
        {
            Message.Answering answering => answering.DecidedAt,
            Message.HandlerStart start => start.DecidedAt,
            Message.TimeoutNow now => now.DecidedAt,
            _ => null,
        };
}
