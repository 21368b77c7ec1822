using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The topology that this process runs with: the one in its file, until the log has committed one (protocol.md 15).</summary>
internal sealed class ActiveTopology(NodeId self, Topology file)
{
    // The last topology entry that Take has seen, so that an unparsable one is reported only once.
    private LogIndex read;

    // Digests from the topology changes that were in the log at startup, but not known to be committed.
    private EquatableArray<string> proposed;

    // The topology before the last change, for reports about a node that the change removed.
    private Topology? before;

    public Topology Topology { get; private set; } = file;

    /// <summary>How many topology changes have been applied.</summary>
    public long Version { get; private set; }

    /// <summary>Digests of the earlier topologies, oldest first.</summary>
    public EquatableArray<string> Ancestors { get; private set; }

    /// <summary>Digests of this cluster's other topologies: the ancestors, and those that were in the log at startup but not known to be
    /// committed.</summary>
    public EquatableArray<string> Kin =>
        proposed.Count == 0 && Ancestors.Count <= TopologyRecord.AncestorsMax
            ? Ancestors
            : new([.. Ancestors.Concat(proposed).TakeLast(TopologyRecord.AncestorsMax)]);

    /// <summary>Nodes that have been removed from the topology.</summary>
    public EquatableArray<FormerNode> Former { get; private set; }

    /// <summary>The topology's digest as 64 hex digits.</summary>
    public string Digest => Topology.Digest.ToString();

    /// <summary>The newest topology known here lacks this node. After a restart the node runs with its file, to learn whether it was added
    /// again.</summary>
    public bool IsTakenOut { get; private set; }

    public bool HasSelf => Has(self);

    public bool Has(NodeId node) => Topology.FindNode(node) is not null;

    /// <summary>The name of a current or removed node, or its id if it is neither.</summary>
    public string Name(NodeId node) => FormerNode.NameOf(node, Topology, Former);

    /// <summary>The report's victim if the last topology change removed that node, and otherwise null.</summary>
    public NodeId? FormerVictim(EventReport report) =>
        before is not null && Correlation.Victim(report, before) is { } node && !Has(node) ? node : null;

    /// <summary>Switches to the newest committed topology.</summary>
    /// <param name="record">From the committed state.</param>
    /// <param name="problem">Why that topology cannot be parsed. Null if it can, or if there is no new one.</param>
    /// <returns>True if a new topology is now active.</returns>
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

    /// <summary>Chooses the topology at startup. The ledger's takes precedence over the file's (M7).</summary>
    /// <remarks>The exception is a node that the ledger's topology lacks. It uses its file, because it may have been added again while it
    /// was down. Its peers admit it only if it has been. A node that is still a voter gets no exception: it could become master, so it
    /// must follow the log (S10).</remarks>
    /// <param name="appended">Topology changes in the ledger that are not known to be committed. We do not run with them, but we accept
    /// peers that do (M4), because without those peers we may never learn of the commit.</param>
    /// <param name="hasVote">The ledger lists this node as a voter.</param>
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

        // Run with the file, but keep the ledger's digest, so that WhyForeign accepts peers that still run with that topology.
        Ancestors = new([.. Ancestors, Digest]);
        Topology = kept;
        IsTakenOut = true;
        return TopologyFileStatus.Removed;
    }

    /// <summary>Why a peer's topology belongs to another cluster. Null if it equals ours, or if either node knows the other's digest
    /// (M4).</summary>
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

    /// <summary>The peer runs with a different topology and knows ours, so its topology may be newer (M8).</summary>
    /// <remarks>The digests must differ, because a peer that runs with our topology may also list it among its related digests.</remarks>
    public bool MayBeBehind(Message.Hello hello) =>
        hello.TopologyDigest != Digest && hello.RelatedDigests.Contains(Digest);

    /// <summary>Parses a topology. If it is invalid, returns null and its first problem.</summary>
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

    /// <summary>Abbreviates a digest for messages.</summary>
    public static string Short(string digest) => digest[..Math.Min(12, digest.Length)];
}
