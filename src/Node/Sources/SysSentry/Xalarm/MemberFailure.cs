using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources;

/// <summary>What is known of a failure without an incident.</summary>
/// <param name="BootCounter">The victim's boot counter; 0: unknown.</param>
/// <param name="At">When it was first reported.</param>
internal readonly record struct MemberFailure(NodeId Victim, int BootCounter, Instant At)
{
    /// <summary>A UVB sender with many dead peers reaches the last one this late.</summary>
    private static readonly TimeSpan RailsWithin = TimeSpan.FromSeconds(40);

    public bool IsOfSameBoot(MemberFailure other) =>
        Victim == other.Victim && BootCounter != 0 && BootCounter == other.BootCounter;

    public bool IsCloseTo(MemberFailure other) =>
        Victim == other.Victim
        && (BootCounter == other.BootCounter || BootCounter == 0 || other.BootCounter == 0)
        && (At - other.At).Duration() <= RailsWithin;
}
