using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1: a master is told at once which handlers a node has now, and not with the next round; one that is elected again, too.</summary>
/// <remarks>It gives a handler one second to be there.</remarks>
internal sealed class PromptPresence(OpenRoads roads) : IOracle
{
    private static readonly TimeSpan UpFor = TimeSpan.FromMilliseconds(500);

    private readonly ProcessTable<Teller> tellers = new(static _ => new Teller());

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (tellers.See(sighting) is not { } teller)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                if (teller.Owed is { } names)
                {
                    return $"H1: {took.Node} has other handlers now and does not tell its master: {string.Join(", ", names)}";
                }

                if (teller is { Greets: { } again, HasWoken: true } && roads.HasRoad(took.Node, again, took.At - UpFor))
                {
                    return $"H1: {took.Node} does not tell {again}, who is elected again, that it is there";
                }

                teller.HasWoken = took.Input is Input.Woke;

                if (
                    took.Input is Input.HandlersPresent present
                    && teller.Master is { } master
                    && master != took.Node
                    && roads.HasRoad(took.Node, master, took.At - UpFor)
                )
                {
                    teller.Owed = present.Names;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged changed } }:
                (teller.Master, teller.Term, teller.Greets) = (changed.Master, changed.Term, null);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.Follower } role } }:
                Follow(teller, role.Term, sighting);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.Relayed { Inner: Message.Presence } }
            }:
                teller.Greets = null;
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Presence presence } }:
                teller.Greets = null;
                teller.Owed = teller.Owed == presence.Handlers ? null : teller.Owed;
                return null;
            default:
                return null;
        }
    }

    // Who has the same master in another term is not told that it has changed.
    private void Follow(Teller teller, Term term, Sighting sighting)
    {
        if (teller.Master is { } master && term != teller.Term)
        {
            teller.Greets = roads.HasRoad(sighting.Node, master, sighting.At - UpFor) ? master : null;
            (teller.Term, teller.HasWoken) = (term, false);
        }
    }

    private sealed class Teller
    {
        public NodeId? Master { get; set; }

        /// <summary>The newest in which it has followed that master.</summary>
        public Term Term { get; set; }

        /// <summary>The master of a new term, who is to hear of it with its next deadline; null: nobody.</summary>
        public NodeId? Greets { get; set; }

        /// <summary>The last thing that it took was its own deadline.</summary>
        public bool HasWoken { get; set; }

        /// <summary>Handlers of which its master is to be told in this step; null: it need not be told.</summary>
        public EquatableArray<string>? Owed { get; set; }
    }
}
