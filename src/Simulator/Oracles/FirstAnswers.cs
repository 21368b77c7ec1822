using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: a voter tells a master that has committed nothing yet of its fsync on every rail that is up (ADR 63).</summary>
/// <remarks>The way back of <see cref="FirstEntries"/>.</remarks>
internal sealed class FirstAnswers(OpenRoads roads) : IOracle
{
    private readonly ProcessTable<Follower> followers = new(static _ => new Follower());

    public string Name => "L4";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.Step | Topic.ReplyDecided | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (followers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist { Write.Append: [.., var last] } persist }:
                here.Writes = (persist.Ticket, last);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RecoveryLearned learned } }:
                here.RecoveredAfter = learned.Mark.BaseIndex;
                return null;
            case Sighting.Took when here.Owed is [var rail, ..]:
                return $"{sighting.Node} has written a new master's first entries, and does not say so on {rail}";
            case Sighting.Took took:
                here.Written =
                    (took.Input as Input.Persisted)?.Ticket == here.Writes?.Ticket ? here.Writes?.Last : null;
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.AppendEntriesReply reply, Link: var link }
            }:
                if (
                    here.Written?.Index == reply.Matched
                    && reply.Matched.CompareTo(here.RecoveredAfter) > 0
                    && IsOwed(sighting.Node, reply, chronicle)
                )
                {
                    here.Written = null;
                    here.Owed.AddRange(roads.RailsTo(sighting.Node, link.Peer));
                }

                here.Owed.Remove(link.Die);
                return null;
            default:
                return null;
        }
    }

    private static bool IsOwed(NodeId node, Message.AppendEntriesReply reply, Chronicle chronicle) =>
        !chronicle.Log.HasTerm(reply.Term)
        && chronicle.Groups.Of(node).Contains(new Voter(node, reply.Disk))
        && !chronicle.Log.IsLost(new Voter(node, reply.Disk));

    private sealed class Follower
    {
        /// <summary>Its newest write with entries.</summary>
        public (Ticket Ticket, Entry Last)? Writes { get; set; }

        /// <summary>This step tells it that its log is on disk up to there.</summary>
        public Entry? Written { get; set; }

        /// <summary>A seat that its log gives it up to there is of a group that is no more.</summary>
        public LogIndex RecoveredAfter { get; set; }

        public List<Die> Owed { get; } = [];
    }
}
