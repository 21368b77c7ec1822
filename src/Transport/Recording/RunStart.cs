using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Recording;

/// <summary>The arguments from which a <see cref="NodeMachine"/> is built, and the build that ran it.</summary>
/// <param name="Version">The version of <c>rasd</c>, for display.</param>
/// <param name="CoreBuild">Identifies the build of the core. Another build may decide differently in a replay.</param>
public sealed record RunStart(
    NodeIdentity Self,
    Topology Topology,
    ProtocolOptions Options,
    StoredState Stored,
    Instant Now,
    string Version,
    Guid CoreBuild
)
{
    /// <summary>The build of the core in this program.</summary>
    public static Guid ThisCore => typeof(NodeMachine).Module.ModuleVersionId;

    public NodeMachine NewMachine() => new(Self with { Version = Version }, Topology, Options, Stored, Now);
}
