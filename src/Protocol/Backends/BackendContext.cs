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

    /// <summary>
    /// Extra time before an unheard master is replaced. It does not delay the early election after a report that the master is going down.
    /// </summary>
    /// <remarks>With over 1,000 open incidents, every server is busy, and an election only adds to the work of the next master.</remarks>
    public TimeSpan MasterGrace => States.Committed.Open.Count > AgentTurns.PerRound ? GraceInAStorm : TimeSpan.Zero;

    /// <summary>How much longer than usual a server may take to answer a probe, unless it is reported to be going down.</summary>
    /// <remarks>With over 1,000 agents, a server that is short of memory can pause for a second or more to compact its heap.</remarks>
    public TimeSpan ProbeGrace(NodeId server) =>
        States.Committed.Agents.Active.Count > AgentTurns.PerRound && States.Appended.OpenFatal(server) is null
            ? GraceInAStorm
            : TimeSpan.Zero;
}
