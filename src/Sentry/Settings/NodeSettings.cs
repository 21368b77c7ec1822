using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Sentry.Settings;

/// <summary>The parts of one node's sysSentry settings that belong in a topology.</summary>
/// <param name="name">The node's name from its script, file or directory, if any.</param>
/// <param name="at">Where its settings begin.</param>
public sealed class NodeSettings(string? name, Place at)
{
    public string? Name { get; internal set; } = name;

    public Place At { get; internal set; } = at;

    /// <summary>Whether any command was about this node, even a refused one.</summary>
    public bool IsMentioned { get; internal set; }

    /// <summary>Whether one of its commands was refused.</summary>
    internal bool HasBadCommand { get; set; }

    /// <summary>The on/off settings of URMA and UVB.</summary>
    internal Dictionary<string, string> Ways { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether its own CNA was set, even to an invalid value.</summary>
    internal bool HasCna { get; set; }

    internal Located<Cna>? Cna { get; set; }

    /// <summary>A null element stands for an invalid eid.</summary>
    internal List<Located<Eid>?>? OwnEids { get; set; }

    internal Place? OwnEidsAt { get; set; }

    internal DraftTimeouts Timeouts { get; } = new();

    internal List<DraftList<Eid>>? Lists { get; set; }

    internal Located<int>? Jetty { get; set; }

    internal DraftList<Cna>? Cnas { get; set; }
}
