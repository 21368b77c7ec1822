using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>Copies of frames that the network keeps back, each until it is let go; the frames themselves fare as they would have.</summary>
/// <param name="of">Only this node's, and what peers pass on from it or to it; null: everybody's.</param>
internal sealed class Stragglers(Agenda agenda, Prng chance, NodeId? of)
{
    private const int KeptMax = 256;
    private const int RoutineOneIn = 40;

    // Before the election is decided, or in the first moments of a reign.
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);

    private readonly List<(NodeId To, Action Arrives)> kept = [];

    /// <summary>They wait in their addressee's process, as behind a reader that is not run, and so come when their connection is no more.</summary>
    public bool OutliveConnections => of is not null;

    /// <summary>Draws whether a copy of this is kept: of every other frame that has news, and of a few that have none.</summary>
    public bool Wants(NodeId from, Message message) =>
        kept.Count < KeptMax
        && (
            of is null
            || of == from
            || (message is Message.Relayed passed && (passed.Origin == of || passed.Destination == of))
        )
        && chance.Chance(1, Topics.IsRoutine(message) ? RoutineOneIn : 2);

    public void Keep(NodeId to, Action arrives) => kept.Add((to, arrives));

    /// <summary>Half of those for this node come now, in any order. The others grow older.</summary>
    public void LetSomeGo(NodeId to) => LetGo(one => one == to && chance.Chance(1, 2));

    public void LetAllGo() => LetGo(static _ => true);

    private void LetGo(Predicate<NodeId> comes)
    {
        var all = kept.ToArray();
        kept.Clear();
        foreach (var copy in all)
        {
            if (comes(copy.To))
            {
                agenda.At(agenda.Now + chance.Below(chance.Chance(1, 2) ? AtOnce : Soon), copy.Arrives);
            }
            else
            {
                kept.Add(copy);
            }
        }
    }
}
