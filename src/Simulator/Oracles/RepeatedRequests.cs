using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: who stands because of last words does not sit out its try without asking again for the votes that it lacks (ADR 63).</summary>
/// <remarks>Judged when it gives that try up by itself, which shows that it had a seat and was woken.</remarks>
internal sealed class RepeatedRequests(ProtocolOptions options, OpenRoads roads) : IOracle
{
    private readonly ProcessTable<Candidacy> candidacies = new(static _ => new Candidacy());

    public string Name => "L4";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.FrameTaken | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (candidacies.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged changed } } decided:
                var why = changed.Role == RaftRole.PreCandidate ? WhyNot(decided, here) : null;
                here.StandsIn = changed.Role == RaftRole.Candidate ? changed.Term : null;
                (here.AskedAt, here.AskedOnce) = (null, default);
                return why;
            case Sighting.Decided { Effect: Effect.Send send } decided
                when send.SaidBy(sighting.Node) is (Message.RequestVote { Because: not null } request, var to)
                    && request.Term == here.StandsIn:
                here.AskedAt ??= (decided.At, decided.Now);
                here.AskedOnce =
                    here.AskedAt?.At == decided.At ? here.AskedOnce.With(to) : here.AskedOnce.Without(NodeSet.One(to));
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when arrived.HeardBy(sighting.Node) is (Message.RequestVoteReply, var from):
                here.AskedOnce = here.AskedOnce.Without(NodeSet.One(from));
                return null;
            default:
                return null;
        }
    }

    private string? WhyNot(Sighting.Decided givesUp, Candidacy here) =>
        here.AskedAt is var (at, now) && givesUp.Now - now > options.BeatEvery * 2
            ? here
                .AskedOnce.Nodes()
                .Where(voter => roads.HasRoad(givesUp.Node, voter, at))
                .Select(voter =>
                    $"{givesUp.Node} gives up term {here.StandsIn}, and has asked {voter} for its vote only once"
                )
                .FirstOrDefault()
            : null;

    private sealed class Candidacy
    {
        /// <summary>Null: it is no candidate.</summary>
        public Term? StandsIn { get; set; }

        /// <summary>Its request left then, also by its own clock, which may stand still; null: none with a word has.</summary>
        public (TimeSpan At, Instant Now)? AskedAt { get; set; }

        /// <summary>And have not answered.</summary>
        public NodeSet AskedOnce { get; set; }
    }
}
