using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A back end's own conditions on topology changes. Null means no objection.</summary>
internal interface ITopologyRules
{
    /// <summary>Why no change is possible at the moment.</summary>
    string? WhyNotNow();

    /// <summary>Why this topology is refused.</summary>
    string? WhyNot(Topology next);
}
