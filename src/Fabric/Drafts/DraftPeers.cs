namespace ClusterRas.Fabric.Drafts;

/// <summary>The peer lists in one node's sysSentry settings.</summary>
public sealed class DraftPeers
{
    /// <summary>The node's own CNA was given but is invalid, which has already been reported.</summary>
    public bool HasBadCna { get; set; }

    /// <summary>A command was refused, so a missing setting may have been part of it.</summary>
    public bool HasBadCommand { get; set; }

    public Located<int>? Jetty { get; set; }

    /// <summary>One list per DIE: the node's own eid, followed by its peers'. Null if not given.</summary>
    public List<DraftList<Eid>>? Eids { get; set; }

    /// <summary>The peers' CNAs; null if not given.</summary>
    public DraftList<Cna>? Cnas { get; set; }
}

/// <summary>A list of addresses in source order, and where it begins.</summary>
public sealed record DraftList<T>(Place At, List<Located<T>> Items)
{
    /// <summary>Some entries were invalid. They have been left out and reported.</summary>
    public bool HasBadItems { get; init; }
}
