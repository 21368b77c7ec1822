using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The map with which this process runs: the file's, until the log has one (protocol.md 15).</summary>
internal sealed class ActiveTopology(NodeId self, Topology file)
{
    private LogIndex read;
    private EquatableArray<string> proposed;
    private Topology? before;

    /// <summary>The map itself; every rule that asks who there is asks here.</summary>
    public Topology Topology { get; private set; } = file;

    /// <summary>Counts the maps that were applied; 0: none was.</summary>
    public long Version { get; private set; }

    /// <summary>Digests of the maps before this one, oldest first.</summary>
    public EquatableArray<string> Ancestors { get; private set; }

    /// <summary>Digests of other maps of this cluster that the log knows: those before this one, and those that may have come after it.</summary>
    public EquatableArray<string> Kin =>
        proposed.Count == 0 && Ancestors.Count <= TopologyRecord.AncestorsMax
            ? Ancestors
            : new([.. Ancestors.Concat(proposed).TakeLast(TopologyRecord.AncestorsMax)]);

    /// <summary>Nodes that earlier maps had.</summary>
    public EquatableArray<FormerNode> Former { get; private set; }

    /// <summary>Of <see cref="Topology"/>: 64 hex digits.</summary>
    public string Digest => Topology.Digest.ToString();

    /// <summary>The newest map that this node has read does not have it; it goes by its file, to be told whether it was added again.</summary>
    public bool IsTakenOut { get; private set; }

    /// <summary>This node is in the map.</summary>
    public bool HasSelf => Has(self);

    /// <summary>The node is in the map.</summary>
    public bool Has(NodeId node) => Topology.FindNode(node) is not null;

    /// <summary>By the map, or by an earlier one; its number where none has it.</summary>
    public string Name(NodeId node) => FormerNode.NameOf(node, Topology, Former);

    /// <summary>The node that words are about, if the map before this one had it and this one has not; null: no such node.</summary>
    public NodeId? FormerVictim(EventReport report) =>
        before is not null && Correlation.Victim(report, before) is { } node && !Has(node) ? node : null;

    /// <summary>Takes over what the committed log says.</summary>
    /// <param name="record">Of the committed book.</param>
    /// <param name="problem">Why its map cannot be read; null: it can, or it is the one in force.</param>
    /// <returns>True: another map is in force now.</returns>
    public bool Take(TopologyRecord record, out string? problem)
    {
        problem = null;
        if (record.Newest is not { } newest || record.Change is not { } change || newest.Index == read)
        {
            return false;
        }

        read = newest.Index;
        if (Read(change.Text, out problem) is not { } topology)
        {
            return false;
        }

        before = Topology;
        (Topology, Version, Ancestors, Former) = (topology, change.Version, change.Ancestors, change.Former);
        IsTakenOut = !HasSelf;
        return true;
    }

    /// <summary>At a start: the ledger's map goes before the file's.</summary>
    /// <remarks>Where the ledger's has this node not, the file is believed: the node may have been added again since, with a new map
    /// or with an old one. The others judge that by the links that they have, and by the digest. But not while it has a seat: who
    /// votes, and may become master, goes by the log (S10).</remarks>
    /// <param name="appended">Maps in the ledger of which it is not known that they are committed. They are no reason to run with them; but
    /// who does run with one is of this cluster, and without him it may never be known.</param>
    /// <param name="hasVote">By the ledger, this node is a voter.</param>
    public TopologyFileStatus Begin(
        TopologyRecord record,
        IEnumerable<EntryPayload.TopologyChanged> appended,
        bool hasVote
    )
    {
        proposed = new([
            .. appended
                .SelectMany(change => change.Ancestors.Append(Read(change.Text, out _)?.Digest.ToString()))
                .OfType<string>()
                .Distinct(),
        ]);
        var kept = Topology;
        var fileDigest = Digest;
        if (!Take(record, out _) || Digest == fileDigest)
        {
            return TopologyFileStatus.InForce;
        }

        if (HasSelf)
        {
            return Ancestors.Contains(fileDigest) ? TopologyFileStatus.Outdated : TopologyFileStatus.Unknown;
        }

        if (hasVote)
        {
            return TopologyFileStatus.Leaving;
        }

        Ancestors = new([.. Ancestors, Digest]);
        Topology = kept;
        IsTakenOut = true;
        return TopologyFileStatus.Removed;
    }

    /// <summary>Why the map that a peer runs with is none of this cluster; null: it is this one, or one of those that either log knows.</summary>
    public string? WhyForeign(Message.Hello hello)
    {
        var ours = Digest;
        if (hello.TopologyDigest == ours || Kin.Contains(hello.TopologyDigest) || hello.RelatedDigests.Contains(ours))
        {
            return null;
        }

        return $"topology mismatch: theirs {Short(hello.TopologyDigest)}, ours {Short(ours)}; start both nodes with the same topology file, or "
            + "apply the new one with rasctl topology apply";
    }

    /// <summary>A peer runs with another map and knows this one, so its own may be newer (M8).</summary>
    /// <remarks>One that runs with this map may name it among the others, too, and has nothing to tell.</remarks>
    public bool MayBeBehind(Message.Hello hello) =>
        hello.TopologyDigest != Digest && hello.RelatedDigests.Contains(Digest);

    /// <summary>The map of a text; null, with the first problem: it is none.</summary>
    public static Topology? Read(string text, out string? problem)
    {
        problem = null;
        switch (TopologyFile.Read(text, "map", new TopologyReadOptions { NodeCountMax = Limits.NodeCountMax }))
        {
            case TopologyReading.Accepted accepted:
                return accepted.Topology;
            case TopologyReading.Refused refused:
                problem = refused.Problems[0].ToString();
                return null;
            default:
                throw new InvalidOperationException("a map is accepted or refused");
        }
    }

    /// <summary>Enough of a digest to tell maps apart by eye.</summary>
    public static string Short(string digest) => digest[..Math.Min(12, digest.Length)];
}
