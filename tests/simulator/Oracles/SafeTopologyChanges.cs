using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>M2: a map that takes seats is appended only if those who stay can lead, and nothing else is on its way; M3: whoever is in it no more
/// stays linked until he can know it.</summary>
internal sealed class SafeTopologyChanges(ProtocolOptions options) : IOracle
{
    // Whoever is let go has been linked for two seconds since.
    private static readonly TimeSpan LeavesAfter = TimeSpan.FromSeconds(1.9);

    // A master may believe for three beats that a node lives; give it more.
    private readonly TimeSpan believedAlive = options.BeatEvery * 10;
    private readonly HashSet<(LogIndex Index, Term Term)> appended = [];
    private readonly Dictionary<NodeId, TimeSpan> stoppedAt = [];
    private readonly Dictionary<NodeId, NodeSet> linked = [];
    private readonly Dictionary<NodeId, long> versions = [];
    private readonly Dictionary<(NodeId Node, NodeId Gone), Instant> goneSince = [];

    public string Name => "S10";

    public Topic Sees => Topic.Persist | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Stopped:
                stoppedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.Started started:
                Start(started, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                return Appended(sighting, persist.Write.Append, chronicle);
            case Sighting.Decided { Effect: Effect.TopologyTaken taken } decided:
                return Taken(decided, taken, chronicle);
            default:
                return null;
        }
    }

    private string? Appended(Sighting master, EquatableArray<Entry> entries, Chronicle chronicle) =>
        entries
            .Where(entry => entry.Payload is EntryPayload.TopologyChanged && appended.Add((entry.Index, entry.Term)))
            .Select(entry => Appended(master, (EntryPayload.TopologyChanged)entry.Payload, chronicle))
            .FirstOrDefault(reason => reason is not null);

    private string? Appended(Sighting master, EntryPayload.TopologyChanged change, Chronicle chronicle)
    {
        var voters = chronicle.Groups.Of(master.Node);
        var staying = voters.Where(voter => !IsOut(change, voter.Node)).ToArray();
        if (chronicle.Groups.ViewOf(master.Node) is [.., var newest] && chronicle.Log.Find(newest.Entry.Index) is null)
        {
            return $"M2: {master.Node} appends map version {change.Version} while the change of the group at {newest.Entry.Index} is under way";
        }

        if (staying.Length == voters.Count)
        {
            return null;
        }

        var before = chronicle.Topologies.Find(change.Version - 1);
        var late = voters.Where(voter => before is not null && IsOut(before, voter.Node)).ToArray();
        if (late.Length == voters.Count - staying.Length)
        {
            return null;
        }

        var live = staying.Count(voter => MayLive(voter, master.At, chronicle));
        return late.Length > 0
                ? $"M2: {master.Node} appends map version {change.Version}, and {late[0].Node} has still the seat that the last one takes"
            : live <= staying.Length / 2
                ? $"M2: {master.Node} appends map version {change.Version}, and {live} of the {staying.Length} voters that stay live"
            : null;
    }

    // Whose disk has just been lost may be believed to have it yet, too.
    private bool MayLive(Voter voter, TimeSpan at, Chronicle chronicle) =>
        (chronicle.Running(voter.Node) is not null && chronicle.Disk(voter.Node)?.Disk == voter.Disk)
        || (stoppedAt.TryGetValue(voter.Node, out var stopped) && at - stopped < believedAlive);

    private void Start(Sighting.Started started, Chronicle chronicle)
    {
        // Once there was another map, a file may be any of them, whatever the disk still knows, and whom it links is seen with the next one only.
        linked[started.Node] =
            started.HasForeignTopology || chronicle.Topologies.Newest is not null || TopologyHistory.Has(started.State)
                ? default
                : NodeSet.All(chronicle.Shape.NodeCount).Without(NodeSet.One(started.Node));
        versions.Remove(started.Node);
        foreach (var known in goneSince.Keys.Where(known => known.Node == started.Node).ToArray())
        {
            goneSince.Remove(known);
        }
    }

    private string? Taken(Sighting.Decided decided, Effect.TopologyTaken taken, Chronicle chronicle)
    {
        var node = decided.Node;
        var links = taken.Links.Aggregate(default(NodeSet), (some, link) => some.With(link.Peer));
        var isOut = taken.Former.Any(former => former.Node == node);
        var isAnotherTopology = versions.GetValueOrDefault(node) != taken.Version;
        versions[node] = taken.Version;
        foreach (var peer in linked[node].Nodes())
        {
            if (!isOut && !taken.Former.Any(former => former.Node == peer))
            {
                goneSince.Remove((node, peer));
                continue;
            }

            goneSince.TryAdd((node, peer), decided.Now);
            if (links.Contains(peer))
            {
                continue;
            }

            if (decided.Now - goneSince[(node, peer)] < LeavesAfter)
            {
                return $"M3: {node} takes map version {taken.Version} and lets go of {peer} at once";
            }

            if (!isOut && chronicle.Groups.Of(node).Any(voter => voter.Node == peer))
            {
                return $"M3: {node} lets go of {peer}, which has a seat";
            }
        }

        foreach (var peer in links.Without(linked[node]).Nodes())
        {
            // Whoever is linked without being in the map said so himself, and nobody here knows since when.
            if (isOut || taken.Former.Any(former => former.Node == peer))
            {
                var wasOut = chronicle.Topologies.Find(taken.Version - 1) is { } before && IsOut(before, peer);
                goneSince.TryAdd((node, peer), isOut && !wasOut && isAnotherTopology ? decided.Now : Instant.Zero);
            }
        }

        linked[node] = links;
        return null;
    }

    private static bool IsOut(EntryPayload.TopologyChanged change, NodeId node) =>
        change.Former.Any(former => former.Node == node);
}
