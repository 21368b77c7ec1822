using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, where the master chooses: it hands over to a voter that has all that is committed, and of whose death nobody has told;
/// and that one takes it for a wish of just this term.</summary>
/// <remarks>Another would only lose the time of an election, which no promise of seconds sees.</remarks>
internal sealed class SoundSuccessor : IOracle
{
    private readonly HashSet<(NodeId To, long Term)> wished = [];
    private readonly Dictionary<(NodeId At, NodeId By), DiskId> greeted = [];

    public string Name => "L4";

    public Topic Sees => Topic.HelloTaken | Topic.FrameDecided;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Took { Hello: { } hello })
        {
            greeted[(sighting.Node, hello.Node)] = hello.Disk;
        }

        if (sighting is not Sighting.Decided { Effect: Effect.Send send } decided)
        {
            return null;
        }

        var (message, to) = send.SaidBy(sighting.Node);
        switch (message)
        {
            case Message.TimeoutNow now:
                wished.Add((to, now.Term.Value));

                // One that was deposed and does not know it yet judges by what it knew; and a wish that nobody acknowledged takes another road later.
                return
                    now.DecidedAt == decided.Now
                    && now.Term == chronicle.MasterTerm
                    && WhyNot(sighting.Node, to, chronicle) is { } reason
                    ? $"{sighting.Node} hands over to {to}, {reason}"
                    : null;
            case Message.RequestVote { Transfer: true } asked:
                return wished.Contains((sighting.Node, asked.Term.Value - 1))
                    ? null
                    : $"{sighting.Node} stands in term {asked.Term} as if the master before had wished it, who has not";
            default:
                return null;
        }
    }

    private string? WhyNot(NodeId master, NodeId to, Chronicle chronicle)
    {
        // Of a new disk a master learns by a hello: until then it goes by the one that has answered it.
        // And the last hello may be of a disk that has gone since, where its node answers only through peers.
        var known = greeted.TryGetValue((master, to), out var id)
            ? chronicle.Disk(new Voter(to, id))
            : chronicle.Disk(to);
        var hasAll = chronicle.Disk(to)?.LastIndex.CompareTo(chronicle.Log.Last) >= 0;
        if (!hasAll && known is { } disk && disk.LastIndex.CompareTo(chronicle.Log.Last) < 0)
        {
            return $"whose disk ends at {disk.LastIndex}, where {chronicle.Log.Last} is committed";
        }

        return
            chronicle.Log.Incidents.FirstOrDefault(story =>
                story.Closed is null
                && story.Opened is { Words.IsDrill: false, Kind: EventKind.Panic or EventKind.KernelReboot } opened
                && opened.Victim == to
                && chronicle.Running(to)?.Life == opened.Life
            )
                is { } told
            ? $"whose own death is told by incident {told.Id}"
            : null;
    }
}
