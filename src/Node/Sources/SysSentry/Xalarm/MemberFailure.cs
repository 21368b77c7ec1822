using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>What is known of a failure without an incident.</summary>
/// <param name="Tag">The victim's boot counter; 0: unknown.</param>
/// <param name="At">When it was first reported.</param>
internal readonly record struct MemberFailure(NodeId Victim, int Tag, Instant At)
{
    /// <summary>A UVB sender with many dead peers reaches the last one this late.</summary>
    private static readonly TimeSpan RailsWithin = TimeSpan.FromSeconds(40);

    public bool IsOfSameBoot(MemberFailure other) => Victim == other.Victim && Tag != 0 && Tag == other.Tag;

    public bool IsCloseTo(MemberFailure other) =>
        Victim == other.Victim
        && (Tag == other.Tag || Tag == 0 || other.Tag == 0)
        && (At - other.At).Duration() <= RailsWithin;
}
