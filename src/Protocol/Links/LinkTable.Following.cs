using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Keeps the set of links in line with the active topology and the nodes that are leaving it (protocol.md 15).</summary>
internal sealed partial class LinkTable
{
    /// <summary>The last sequence numbers of dropped links. A re-added link continues from there, because the peer may have kept its state,
    /// and old frames may still reach it.</summary>
    private readonly Dictionary<LinkId, ulong> lastSequences = [];

    /// <summary>The nodes to which we have a link, ordered by id.</summary>
    public IReadOnlyList<NodeId> Peers { get; private set; } = [];

    /// <summary>Adds and drops links to match a topology. Links that remain keep their state.</summary>
    /// <param name="topology">Null if this node has been removed from the topology.</param>
    /// <param name="leaving">Nodes outside the topology whose existing links are kept for now, such as a removed node that still votes
    /// (M3).</param>
    public void Follow(Instant now, Topology? topology, IReadOnlyCollection<NodeId> leaving)
    {
        var wanted = new HashSet<LinkId>(links.Keys.Where(id => leaving.Contains(id.Peer)));
        foreach (var node in topology?.Nodes ?? [])
        {
            if (node.Id != self)
            {
                // The core has one link per rail and always labels it Grpc. The real transport is chosen below the core.
                wanted.UnionWith(node.Dies.Select(die => new LinkId(node.Id, die.Die, TransportKind.Grpc)));
            }
        }

        foreach (var link in all)
        {
            if (!wanted.Contains(link.Id))
            {
                Drop(link);
            }
        }

        foreach (var id in wanted.Order())
        {
            if (!links.ContainsKey(id))
            {
                Add(id, now);
            }
        }

        Renew();
    }

    /// <summary>Adds a link to a peer that has connected to us although it is not in our topology. The caller admits such a peer if it is
    /// still a voter or has a newer topology (M8).</summary>
    public Link Welcome(LinkId id, Instant now)
    {
        Add(id, now);
        Renew();
        return links[id];
    }

    /// <summary>Rebuilds the cached lists after links were added or dropped.</summary>
    private void Renew()
    {
        all = [.. links.Values];
        Peers = [.. all.Select(link => link.Id.Peer).Distinct()];
    }

    private void Add(LinkId id, Instant now)
    {
        var link = new Link(id, lastSequences.GetValueOrDefault(id))
        {
            BeatNumber = clock.Number,
            SmallSnapshotEntriesMax = SmallSnapshotBatchesMax * options.EntriesPerAppendMax,
        };
        links.Add(id, link);
        if (!byPeer.TryGetValue(id.Peer, out var list))
        {
            list = byPeer[id.Peer] = [];
            addedAt[id.Peer] = now;
        }

        list.Add(link);
    }

    private void Drop(Link link)
    {
        var peer = link.Id.Peer;
        links.Remove(link.Id);
        lastSequences[link.Id] = link.LastSequence;
        owing.Remove(link);
        byPeer[peer].Remove(link);
        if (byPeer[peer].Count == 0)
        {
            byPeer.Remove(peer);
            vectors.Remove(peer);
            relayedAt.Remove(peer);
            listeningAt.Remove(peer);
            addedAt.Remove(peer);
            slower.Remove(peer);
        }
    }
}
