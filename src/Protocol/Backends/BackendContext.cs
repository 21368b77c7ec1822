using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The parts of a node that every back end is built from.</summary>
internal sealed record BackendContext(
    NodeIdentity Identity,
    DiskId Disk,
    ActiveTopology ActiveTopology,
    ProtocolOptions Options,
    StateVersions States,
    PeerView Peers,
    StepContext Step,
    IBackendHost Host
)
{
    private static readonly TimeSpan GraceInAStorm = TimeSpan.FromSeconds(3);

    public NodeId Self => Identity.Node;

    /// <summary>How much longer than the election timeout a master may be unheard, unless it is reported to be going down.</summary>
    /// <remarks>With much of a site down, every server is busy, and an election only adds to the work of the next master.</remarks>
    public TimeSpan MasterGrace => States.Committed.Open.Count > AgentTurns.PerRound ? GraceInAStorm : TimeSpan.Zero;

    /// <summary>How much longer than usual a server may take to answer a probe, unless it is reported to be going down.</summary>
    /// <remarks>A server that is short of memory stops for a second or more to compact the state of a large site.</remarks>
    public TimeSpan ProbeGrace(NodeId server) =>
        States.Committed.Agents.Active.Count > AgentTurns.PerRound && States.Appended.OpenFatal(server) is null
            ? GraceInAStorm
            : TimeSpan.Zero;
}
