using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6 for people: of those who would tell of an incident one at a time may, and nobody once it is told; but somebody does.</summary>
internal sealed class OneSender : IOracle
{
    private readonly Dictionary<(NodeId Node, ulong Nonce), EntryPayload.Notified> asked = [];
    private readonly Dictionary<
        (IncidentId Incident, string Channel, NoticeMoment Moment, int Attempt),
        NodeId
    > started = [];
    private readonly Dictionary<(IncidentId Incident, string Channel, NoticeMoment Moment), NodeId> ended = [];

    private readonly HashSet<(IncidentId Incident, string Channel, NoticeMoment Moment)> appended = [];

    public string Name => "S6";

    public Topic Sees => Topic.InputTaken | Topic.Persist | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Asked { Wish: EntryPayload.Notified wish } ask }:
                asked[(sighting.Node, ask.Nonce)] = wish;
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var entry in persist.Write.Append)
                {
                    if (entry.Payload is EntryPayload.Notified begun)
                    {
                        appended.Add((begun.Incident, begun.Channel, begun.Moment));
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Granted granted }
                when asked.Remove((sighting.Node, granted.Nonce), out var wish):
                return granted.Refusal.Length > 0 ? Untold(wish, granted.Refusal)
                    : wish.Stage == NoticeStage.Started ? Started(wish)
                    : Ended(wish);
            default:
                return null;
        }
    }

    // A later attempt may begin before the one before has ended: who began that may be dead. The same one may not.
    private string? Started(EntryPayload.Notified wish)
    {
        var attempt = (wish.Incident, wish.Channel, wish.Moment, wish.Attempt);
        return started.TryAdd(attempt, wish.By)
            ? null
            : $"attempt {wish.Attempt} to tell {wish.Channel} of incident {wish.Incident} is granted to two, "
                + $"first at {started[attempt]} and then at {wish.By}";
    }

    private string? Untold(EntryPayload.Notified wish, string refusal) =>
        refusal.Contains("has already ended", StringComparison.Ordinal)
        && !appended.Contains((wish.Incident, wish.Channel, wish.Moment))
            ? $"{wish.Channel} is not told that incident {wish.Incident} is {wish.Moment}, as if somebody had done so"
            : null;

    private string? Ended(EntryPayload.Notified wish) =>
        ended.TryAdd((wish.Incident, wish.Channel, wish.Moment), wish.By)
            ? null
            : $"{wish.Channel} is told of incident {wish.Incident} by {ended[(wish.Incident, wish.Channel, wish.Moment)]}, and then by {wish.By}";
}
