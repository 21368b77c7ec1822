using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: once its own vote is written, a candidate asks every voter to whom a road is up.</summary>
/// <remarks>Without last words it asks once. Mostly the others are enough, so an election is lost by it in few lives.</remarks>
internal sealed class AskedVoters(OpenRoads roads) : IOracle
{
    private readonly ProcessTable<Candidacy> candidacies = new(static _ => new Candidacy());

    public string Name => "L4";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.Step | Topic.FrameDecided | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (candidacies.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged changed } }:
                here.StandsIn = changed.Role == RaftRole.Candidate ? changed.Term : null;
                (here.Asked, here.Owed) = (default, default);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } persist }:
                here.Writes = state.Vote?.Node == sighting.Node ? (persist.Ticket, state.Term) : null;
                here.Voters = chronicle.Groups.Of(sighting.Node);
                return null;
            case Sighting.Took when here.Owed.Count > 0:
                return $"{sighting.Node} stands in term {here.StandsIn}, and has not asked {here.Owed}";
            case Sighting.Took { Input: Input.Persisted persisted }
                when here.Writes is var (ticket, term) && persisted.Ticket.CompareTo(ticket) >= 0:
                here.Owed = term == here.StandsIn ? Reached(sighting, here.Voters).Without(here.Asked) : default;
                here.Writes = null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node) is (Message.RequestVote request, var to)
                    && request.Term == here.StandsIn:
                (here.Asked, here.Owed) = (here.Asked.With(to), here.Owed.Without(NodeSet.One(to)));
                return null;
            default:
                return null;
        }
    }

    private NodeSet Reached(Sighting now, EquatableArray<Voter> voters) =>
        voters
            .Where(voter => voter.Node != now.Node && roads.HasRoad(now.Node, voter.Node, now.At))
            .Aggregate(default(NodeSet), static (some, voter) => some.With(voter.Node));

    private sealed class Candidacy
    {
        /// <summary>Null: it is no candidate.</summary>
        public Term? StandsIn { get; set; }

        /// <summary>The write of its vote for itself; null: none is on its way.</summary>
        public (Ticket Ticket, Term Term)? Writes { get; set; }

        public EquatableArray<Voter> Voters { get; set; }

        public NodeSet Asked { get; set; }

        /// <summary>Whom it is to ask in this step.</summary>
        public NodeSet Owed { get; set; }
    }
}
