using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: the first thing that a new master sends a voter takes every rail that is up (ADR 63).</summary>
/// <remarks>One rail costs time only where it is cut and nobody has noticed yet: in too few lives for a sweep's percentiles.</remarks>
internal sealed class FirstEntries(OpenRoads roads) : IOracle
{
    // Whatever the product calls small. Half as many as may go without a text: the texts of a life do not fill the other half.
    private const int FewEntries = 16;

    private readonly ProcessTable<Lead> leads = new(static _ => new Lead());

    public string Name => "L4";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.FrameTaken | Topic.FrameDecided | Topic.Note;

    /// <summary>Its sender had committed nothing of its own term.</summary>
    public static bool IsBeforeFirstCommit(Message.AppendEntries append, Chronicle chronicle) =>
        chronicle.Log.Find(append.CommitIndex)?.Term != append.Term;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (leads.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.Leader } changed } }:
                (here.Elected, here.Told) = ((changed.Term, sighting.At), default);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.AppendEntries append, Link: var link }
            } when here.Elected == (append.Term, sighting.At):
                if (!here.Told.Contains(link.Peer) && IsOwed(append, sighting.Node, link.Peer, chronicle))
                {
                    here.Owed.AddRange(roads.RailsTo(sighting.Node, link.Peer).Select(die => (link.Peer, die)));
                }

                here.Told = here.Told.With(link.Peer);
                here.Owed.Remove((link.Peer, link.Die));
                return null;
            case Sighting.Took when here.Owed is [var (voter, rail), ..]:
                return $"{sighting.Node} is elected, and tells {voter} nothing of it on {rail}";
            default:
                return null;
        }
    }

    private static bool IsOwed(Message.AppendEntries append, NodeId master, NodeId to, Chronicle chronicle) =>
        (append.Entries.Count <= FewEntries || EntrySize.AreSmall(append.Entries))
        && IsBeforeFirstCommit(append, chronicle)
        && chronicle.Groups.Of(master).Any(voter => voter.Node == to);

    private sealed class Lead
    {
        public (Term Term, TimeSpan At)? Elected { get; set; }

        /// <summary>In that instant.</summary>
        public NodeSet Told { get; set; }

        public List<(NodeId Voter, Die Rail)> Owed { get; } = [];
    }
}
