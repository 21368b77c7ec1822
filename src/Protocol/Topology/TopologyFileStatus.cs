namespace ClusterRas.Protocol;

/// <summary>How a node's topology file relates to the topologies in its ledger at startup (protocol.md 15).</summary>
public enum TopologyFileStatus
{
    /// <summary>The ledger has no topology, or the same one. The node runs with the file.</summary>
    InForce,

    /// <summary>The file is an earlier topology of this cluster. The node runs with the ledger's newer one.</summary>
    Outdated,

    /// <summary>The ledger does not know the file. The node runs with the ledger's topology, and may learn later that the file is
    /// newer.</summary>
    Unknown,

    /// <summary>The ledger's topology lacks this node. It runs with the file, and peers admit it only if it has been added again.</summary>
    Removed,

    /// <summary>The node was removed from the topology but is still a voter. It runs with the ledger's topology until it loses its
    /// vote.</summary>
    Leaving,
}
