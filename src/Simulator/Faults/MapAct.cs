namespace ClusterRas.Simulator.Faults;

/// <summary>What an operator changes in the map of a running cluster.</summary>
internal enum MapAct
{
    /// <summary>A node listens elsewhere.</summary>
    Move,

    /// <summary>A node leaves, and is added again later.</summary>
    Remove,

    /// <summary>The control list names a node, in the place of another where it is full.</summary>
    Seat,

    /// <summary>A node and another one have each other's name, by mistake: it is to be refused.</summary>
    Rename,

    /// <summary>A node has an id that was free. This and all below are mistakes, too.</summary>
    Renumber,

    /// <summary>It is the file of another cluster.</summary>
    OtherCluster,

    /// <summary>Every node has a DIE more, or one less.</summary>
    OtherDies,

    /// <summary>Nothing.</summary>
    Same,
}
