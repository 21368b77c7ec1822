using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6 for people: of those who would tell of an incident one at a time may, and nobody once it is told; but somebody does.</summary>
internal sealed class OneSender : IOracle
{
    private readonly Dictionary<(NodeId Node, ulong Nonce), EntryPayload.Notified> asked = [];
    private readonly Dictionary<
        (IncidentId Incident, string Channel, NotificationMoment Moment, int Attempt),
        NodeId
    > started = [];
    private readonly Dictionary<(IncidentId Incident, string Channel, NotificationMoment Moment), NodeId> ended = [];

    private readonly HashSet<(IncidentId Incident, string Channel, NotificationMoment Moment)> appended = [];

    public string Name => "S6";

    public Topic Sees => Topic.InputTaken | Topic.Persist | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Asked { Proposal: EntryPayload.Notified proposal } ask }:
                asked[(sighting.Node, ask.Nonce)] = proposal;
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
                when asked.Remove((sighting.Node, granted.Nonce), out var proposal):
                return granted.Refusal.Length > 0 ? Unnotified(proposal, granted.Refusal)
                    : proposal.Stage == NotificationStage.Started ? Started(proposal)
                    : Ended(proposal);
            default:
                return null;
        }
    }

    // A later attempt may begin before the one before has ended: who began that may be dead. The same one may not.
    private string? Started(EntryPayload.Notified proposal)
    {
        var attempt = (proposal.Incident, proposal.Channel, proposal.Moment, proposal.Attempt);
        return started.TryAdd(attempt, proposal.By)
            ? null
            : $"attempt {proposal.Attempt} to tell {proposal.Channel} of incident {proposal.Incident} is granted to two, "
                + $"first at {started[attempt]} and then at {proposal.By}";
    }

    private string? Unnotified(EntryPayload.Notified proposal, string refusal) =>
        refusal.Contains("has already ended", StringComparison.Ordinal)
        && !appended.Contains((proposal.Incident, proposal.Channel, proposal.Moment))
            ? $"{proposal.Channel} is not told that incident {proposal.Incident} is {proposal.Moment}, as if somebody had done so"
            : null;

    private string? Ended(EntryPayload.Notified proposal) =>
        ended.TryAdd((proposal.Incident, proposal.Channel, proposal.Moment), proposal.By)
            ? null
            : $"{proposal.Channel} is told of incident {proposal.Incident} by {ended[(proposal.Incident, proposal.Channel, proposal.Moment)]}, and then by {proposal.By}";
}
