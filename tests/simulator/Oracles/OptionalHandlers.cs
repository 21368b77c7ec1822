using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H4: where some handlers are required, the verdict, and so a dying kernel, waits for no other.</summary>
/// <remarks>A master may have many reasons to append late. So only that verdict is accused which the answer of such another brings about,
/// and only if other entries were taken while it was due.</remarks>
internal sealed class OptionalHandlers : IOracle
{
    private static readonly TimeSpan LongBefore = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<(NodeId Node, IncidentId Incident, string Handler), TimeSpan> heardLastAt = [];
    private readonly Dictionary<NodeId, TimeSpan> appendedLastAt = [];

    public string Name => "H";

    public Topic Sees => Topic.FrameTaken | Topic.InputTaken | Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.HandlerAnswered answered }:
                heardLastAt[(sighting.Node, answered.Incident, answered.Result.Handler)] = sighting.At;
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when arrived.HeardBy(sighting.Node).Message is Message.HandlerAnswer answer:
                heardLastAt[(sighting.Node, answer.Incident, answer.Result.Handler)] = sighting.At;
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Persist { Write.Append: [{ Payload: EntryPayload.Answered verdict }] }
            } when sighting.Node == chronicle.Master:
                return HeldUp(sighting, verdict, chronicle);
            case Sighting.Decided { Effect: Effect.Persist { Write.Append.Count: > 0 } }:
                appendedLastAt[sighting.Node] = sighting.At;
                return null;
            default:
                return null;
        }
    }

    private string? HeldUp(Sighting master, EntryPayload.Answered verdict, Chronicle chronicle)
    {
        if (chronicle.Log.Find(verdict.Incident) is not { } incident)
        {
            return null;
        }

        var appendedAgo = master.At - appendedLastAt.GetValueOrDefault(master.Node);
        var byNeed = incident.Opened.Handlers.ToLookup(handler => handler.Required, handler => handler.Name);
        return
            byNeed[true].Any()
            && byNeed[true].All(name => IsDone(name) && HeardAgo(name) > appendedAgo)
            && appendedAgo > LongBefore
            && byNeed[false].FirstOrDefault(name => HeardAgo(name) == TimeSpan.Zero) is { } optional
            ? $"H4: {master.Node} has kept the verdict of incident {verdict.Incident} for {optional}, which is not required"
            : null;

        bool IsDone(string name) =>
            verdict.Results.Any(result => result.Handler == name && result.Outcome == HandlerOutcome.Done);

        TimeSpan? HeardAgo(string name) =>
            heardLastAt.TryGetValue((master.Node, verdict.Incident, name), out var at) ? master.At - at : null;
    }
}
