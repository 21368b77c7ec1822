using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The parts of a node that every back end is built from.</summary>
internal sealed record BackendContext(
    NodeIdentity Identity,
    DiskId Disk,
    MapInForce Map,
    ProtocolOptions Options,
    ClusterState State,
    PeerView Peers,
    Outlet Outlet,
    IBackendHost Host
)
{
    public NodeId Self => Identity.Node;
}
