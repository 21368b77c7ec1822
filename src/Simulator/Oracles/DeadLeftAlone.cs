using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H3: a handler that nobody waits for is started again by the next master only where it may have been cut short.</summary>
/// <remarks>Else each new master would fence a machine that stays dead for a week.</remarks>
internal sealed class DeadLeftAlone(ProtocolOptions options) : IOracle
{
    // Frames are held, and not always is it known for how long.
    private static readonly TimeSpan Blur = TimeSpan.FromSeconds(1);

    private readonly NodeTable<TimeSpan> offSince = new();
    private readonly Dictionary<Term, TimeSpan> electedAt = [];
    private readonly Dictionary<(IncidentId Incident, string Handler), Term> startedIn = [];
    private readonly Dictionary<IncidentId, Term> answeredIn = [];

    public string Name => "H";

    public Topic Sees => Topic.FrameDecided | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Off:
                offSince.TryAdd(sighting.Node, sighting.At);
                return null;
            case Sighting.Booted:
                offSince.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.Leader } lead } }:
                electedAt[lead.Term] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.Answered answered)
                    {
                        answeredIn.TryAdd(answered.Incident, entry.Term);
                    }
                }

                return null;
            case Sighting.Decided decided when decided.Effect.CallBy(decided.Node) is { } call:
                return startedIn.TryAdd((call.Incident, call.Handler), call.Term) ? null : Judge(call, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(HandlerCall call, Chronicle chronicle) =>
        startedIn[(call.Incident, call.Handler)].CompareTo(call.Term) < 0
        && answeredIn.TryGetValue(call.Incident, out var answered)
        && answered.CompareTo(call.Term) < 0
        && chronicle.Log.Find(call.Incident)?.Opened.Handlers.First(handler => handler.Name == call.Handler)
            is { } declared
        && offSince.TryGetValue(call.Victim, out var off)
        && electedAt.GetValueOrDefault(call.Term) - off is var dead
        && dead > options.SilentAfter + declared.Deadline + (options.ElectionTimeoutMax * 2) + Blur
            ? FormattableString.Invariant(
                $"H3: {call.Handler} is started again for incident {call.Incident}, by a master that was elected {dead.TotalSeconds:0.0} s after its victim went off"
            )
            : null;
}
