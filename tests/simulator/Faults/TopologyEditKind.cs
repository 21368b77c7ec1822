namespace ClusterRas.Simulator.Faults;

/// <summary>What an operator changes in the map of a running cluster.</summary>
internal enum TopologyEditKind
{
    /// <summary>A node listens elsewhere.</summary>
    Move,

    /// <summary>A node leaves, and is added again later.</summary>
    Remove,

    /// <summary>The control list names a node, in the place of another where it is full.</summary>
    Seat,

    /// <summary>A node and another one have each other's name, by mistake: it is to be refused.</summary>
    Rename,

    /// <summary>A node has an id that was free. This and the next three are mistakes, too.</summary>
    Renumber,

    /// <summary>It is the file of another cluster.</summary>
    OtherCluster,

    /// <summary>Every node has a DIE more, or one less.</summary>
    OtherDies,

    /// <summary>Nothing.</summary>
    Same,

    /// <summary>A node has eids and a CNA that no machine has. Nobody can tell, so it is taken.</summary>
    Misaddress,

    /// <summary>A node has the eids and the CNA of its machine.</summary>
    Readdress,
}
