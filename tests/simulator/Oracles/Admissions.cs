using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>B3 and R5: nobody is let in by a hello that answers none of this process, nobody of another cluster is let in or kept, nor anybody with a disk that a recovery
/// has declared lost; and who has been told that of his own disk stands no more.</summary>
internal sealed class Admissions : IOracle
{
    // So long what it has been told may not be on its disk.
    private static readonly TimeSpan KeptAfter = TimeSpan.FromSeconds(2);

    private readonly RouteTable<Message.Hello> received = new();
    private readonly RouteTable<bool> isLetIn = new();
    private readonly Dictionary<(NodeId Node, NodeId Peer), Message.Hello> letInLast = [];
    private readonly Dictionary<NodeId, Message.Hello> own = [];
    private readonly HashSet<(NodeId Knows, Voter Voter)> lost = [];
    private readonly Dictionary<Voter, TimeSpan> reported = [];

    // Who would have it on his disk, if that took anything.
    private readonly HashSet<NodeId> writes = [];

    public string Name => "R5";

    public Topic Sees => Topic.HelloTaken | Topic.HelloDecided | Topic.Persist | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started started:
                Start(started);
                return null;
            case Sighting.Stopped when VoterOf(sighting.Node, chronicle) is { } voter:
                var isUnwritten = writes.Remove(sighting.Node) && chronicle.Disk(voter)?.HardState.RetiredBy == 0;
                if (reported.TryGetValue(voter, out var at) && (isUnwritten || sighting.At - at < KeptAfter))
                {
                    reported.Remove(voter);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState.RetiredBy: not 0 } }:
                writes.Add(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                Learn(sighting.Node, committed.Entries);
                return KeepsAForeigner(sighting.Node, chronicle);
            case Sighting.Decided { Effect: Effect.Restored restored }:
                Learn(sighting.Node, restored.Snapshot.Entries);
                return KeepsAForeigner(sighting.Node, chronicle);
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Hello hello } }:
                own[sighting.Node] = hello;
                return null;
            case Sighting.Took { Hello: { } hello, Input: Input.Arrived arrived }:
                isLetIn[sighting.Node, arrived.Link] &= received[sighting.Node, arrived.Link]?.Nonce == hello.Nonce;
                received[sighting.Node, arrived.Link] = hello;
                Hear(sighting, hello, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp { Link: var link } } }
                when received[sighting.Node, link] is { } hello:
                (isLetIn[sighting.Node, link], letInLast[(sighting.Node, link.Peer)]) = (true, hello);
                return LetIn(sighting.Node, hello, chronicle);
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkDown down } }:
                isLetIn[sighting.Node, down.Link] = false;
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink close }:
                isLetIn[sighting.Node, close.Link] = false;
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged { Role: RaftRole.PreCandidate } }
            } when VoterOf(sighting.Node, chronicle) is { } voter && reported.ContainsKey(voter):
                return $"{voter.Node} stands with disk {voter.Disk}, and has been told that it was declared lost";
            default:
                return null;
        }
    }

    private void Start(Sighting.Started started)
    {
        // What answers its former process answers nothing.
        own.Remove(started.Node);
        received.Clear(started.Node);
        isLetIn.Clear(started.Node);
        lost.RemoveWhere(known => known.Knows == started.Node);
        Learn(started.Node, started.State.Snapshot?.Entries ?? []);
    }

    private void Learn(NodeId node, IEnumerable<Entry> committed)
    {
        foreach (var recovered in committed.Select(entry => entry.Payload).OfType<EntryPayload.Recovered>())
        {
            lost.UnionWith(recovered.Lost.Select(voter => (node, voter)));
        }
    }

    // It believes only what answers its own hello, and nobody who runs with a map that is none of its own.
    private void Hear(Sighting heard, Message.Hello hello, Chronicle chronicle)
    {
        if (
            own.TryGetValue(heard.Node, out var asked)
            && hello.Answers == asked.Nonce
            && hello.TopologyDigest == asked.TopologyDigest
            && hello.Cluster == chronicle.Disk(heard.Node)?.HardState.Cluster
            && VoterOf(heard.Node, chronicle) is { } voter
            && hello.Recoveries.Any(mark => mark.Lost.Contains(voter))
        )
        {
            reported.TryAdd(voter, heard.At);
        }
    }

    private string? LetIn(NodeId node, Message.Hello hello, Chronicle chronicle)
    {
        var cluster = chronicle.Disk(node)?.HardState.Cluster ?? default;
        return !cluster.IsNone && !hello.Cluster.IsNone && hello.Cluster != cluster
                ? $"{node} of cluster {cluster} lets {hello.Node} in, which is of cluster {hello.Cluster}"
            : lost.Contains((node, new Voter(hello.Node, hello.Disk)))
                ? $"{node} lets {hello.Node} in with disk {hello.Disk}, which was declared lost"
            : !own.TryGetValue(node, out var asked) || hello.Answers != asked.Nonce
                ? $"{node} lets {hello.Node} in by a hello that does not answer its own"
            : null;
    }

    // An empty disk lets anybody in. By the time that it reads a cluster's log, it has sent those of another one away.
    private string? KeepsAForeigner(NodeId node, Chronicle chronicle)
    {
        var cluster = chronicle.Disk(node)?.HardState.Cluster ?? default;
        foreach (var ((at, peer), hello) in letInLast)
        {
            if (
                at == node
                && !cluster.IsNone
                && !hello.Cluster.IsNone
                && hello.Cluster != cluster
                && (isLetIn[node, peer, new Die(0)] || isLetIn[node, peer, new Die(1)])
            )
            {
                return $"{node} has joined cluster {cluster} and keeps {peer}, which is of cluster {hello.Cluster}";
            }
        }

        return null;
    }

    private static Voter? VoterOf(NodeId node, Chronicle chronicle) =>
        chronicle.Disk(node) is { } disk ? new Voter(node, disk.Disk) : null;
}
