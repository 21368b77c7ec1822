using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>M3, its other half: who is out of the map and has no seat lets go of everybody after a while, and is let go by who does not hear it, or knows it to run with the same map.</summary>
/// <remarks>Else a machine that was taken out is dialled for ever, and goes on telling of its peers.</remarks>
internal sealed class LeaversLetGo(ProtocolOptions options, Hearing hearing) : IOracle
{
    // Two seconds to read what became of it, and it is looked at every two.
    private readonly TimeSpan within = TimeSpan.FromSeconds(4.5) + options.SilentAfter;

    // Who is out and still linked, and since when without a seat, by the time in which the process ran.
    private readonly ProcessTable<Dictionary<NodeId, TimeSpan>> leavers = new(static _ => []);

    // Since when a peer is let in that runs with the very map of that node, and so has no newer one to tell (M8).
    private readonly ProcessTable<Peers> peers = new(static _ => new Peers());

    public string Name => "S10";

    public Topic Sees => Topic.Woke | Topic.HelloTaken | Topic.Note | Topic.Act;

    public IReadOnlyList<IRegister> Reads => [hearing];

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var here = peers.See(sighting);
        if (leavers.See(sighting) is not { } since || here is null)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                Take(sighting.Node, taken, since);
                here.Digest = taken.Topology.Digest.ToString();
                here.AlikeSince.Clear();
                return null;
            case Sighting.Took { Hello: { } hello }:
                here.IsLastAlike = hello.TopologyDigest == here.Digest;
                if (!here.IsLastAlike)
                {
                    here.AlikeSince.Remove(hello.Node);
                }

                if (!here.IsLastAlike && hello.Answers != 0 && hello.RelatedDigests.Contains(here.Digest!))
                {
                    here.GreetedAt[hello.Node] = hearing.Of(sighting.Node)!.Ran;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }
                when here.IsLastAlike:
                here.AlikeSince.TryAdd(up.Link.Peer, hearing.Of(sighting.Node)!.Ran);
                return null;
            case Sighting.Took { Input: Input.Woke } when since.Count > 0:
                return Overdue(sighting.Node, since, here, chronicle);
            default:
                return null;
        }
    }

    private void Take(NodeId node, Effect.TopologyTaken taken, Dictionary<NodeId, TimeSpan> since)
    {
        since.Clear();
        foreach (var former in taken.Former)
        {
            if (former.Node == node ? taken.Links.Count > 0 : taken.Links.Any(link => link.Peer == former.Node))
            {
                since[former.Node] = hearing.Of(node)!.Ran;
            }
        }
    }

    private string? Overdue(NodeId node, Dictionary<NodeId, TimeSpan> since, Peers here, Chronicle chronicle)
    {
        var ears = hearing.Of(node)!;
        foreach (var (leaver, from) in since)
        {
            if (
                HasVote(leaver, chronicle.Groups.ViewOf(node), chronicle.CommitIndex(node))
                || (leaver == node && WaitsForTopology(node, chronicle))
            )
            {
                since[leaver] = ears.Ran;
            }
            else if (ears.Ran - from > within && (leaver == node || !IsHeard(leaver, ears, here)))
            {
                return leaver == node
                    ? $"M3: {node} is out of the map and has no seat, and keeps its links"
                    : $"M3: {node} keeps its links to {leaver}, which is out of the map, has no seat and is not heard";
            }
            else if (
                ears.Ran - from > within
                && here.AlikeSince.TryGetValue(leaver, out var alike)
                && ears.Ran - alike > within
            )
            {
                return $"M3: {node} keeps its links to {leaver}, which is out of the map, has no seat and runs with the same map";
            }
        }

        return null;
    }

    // M8: only its peers can tell it the newer one, and without a master that takes long.
    private static bool WaitsForTopology(NodeId node, Chronicle chronicle) =>
        chronicle.Topologies.Newest?.Version > chronicle.Topologies.VersionAt(node);

    private bool IsHeard(NodeId leaver, Hearing.Ears ears, Peers here) =>
        ears.HeardAgo(leaver) < within
        || ears.SpokeAgo(leaver) < within
        || (here.GreetedAt.TryGetValue(leaver, out var greeted) && ears.Ran - greeted < within);

    // In any group from the newest back to the one that it knows to be committed.
    private static bool HasVote(
        NodeId leaver,
        IReadOnlyList<(Entry Entry, EquatableArray<Voter> Voters)> view,
        LogIndex committed
    )
    {
        for (var at = view.Count - 1; at >= 0; at--)
        {
            if (GroupHistory.SetOf(view[at].Voters).Contains(leaver))
            {
                return true;
            }

            if (view[at].Entry.Index.CompareTo(committed) <= 0)
            {
                break;
            }
        }

        return false;
    }

    private sealed class Peers
    {
        /// <summary>Of the last map that this process has taken; null: none.</summary>
        public string? Digest { get; set; }

        /// <summary>The hello that it took last has that digest.</summary>
        public bool IsLastAlike { get; set; }

        public Dictionary<NodeId, TimeSpan> AlikeSince { get; } = [];

        /// <summary>When a peer that may have a newer map (M8) last answered a hello. Where frames are lost, that may be all that is heard of it.</summary>
        public Dictionary<NodeId, TimeSpan> GreetedAt { get; } = [];
    }
}
