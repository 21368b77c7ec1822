using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Chooses the peers that the kernel reports to, and finds the path to each. Not thread-safe.</summary>
/// <param name="listening">This node's address on each rail.</param>
internal sealed class TargetPlanner(ImmutableArray<HostPort> listening, PanicReportingTracker tracker) : IDisposable
{
    private static readonly TimeSpan HeardWithin = TimeSpan.FromSeconds(10);

    private readonly RoutingTable routes = new();
    private readonly HostAddresses hosts = new();

    // The neighbour cache forgets a peer that is down, which may be back when the kernel needs it.
    private readonly Dictionary<(NodeId Peer, Die Rail), (Route Route, PhysicalAddress Mac)> lastNextHops = [];

    /// <summary>The targets, best first, and for each rail why some peers are not among them.</summary>
    public (List<ModuleTarget> Targets, List<RailResult> Problems) Plan(NodeStatus status)
    {
        var peers = status
            .Map.Topology.Nodes.Where(peer => peer.Id != status.Node)
            .OrderByDescending(peer => peer.Dies.Any(die => WhyNoWitness(status, peer, die.Die) is null))
            .ThenByDescending(peer => peer.Id == status.Master)
            .ThenByDescending(peer => status.Voters.Any(voter => voter.Node == peer.Id));
        var targets = new List<ModuleTarget>();
        var problems = new List<RailResult>();
        var paths = peers.SelectMany(peer => peer.Dies.Take(listening.Length), (peer, die) => (peer, die));
        if (status.Store is not null)
        {
            // With etcd any one survivor can ack, so each peer gets a target, on alternating rails, before any gets two.
            paths = paths
                .OrderBy(path => WhyNoWitness(status, path.peer, path.die.Die) is not null)
                .ThenBy(path => (path.peer.Id.Value + path.die.Die.Value) % listening.Length);
        }

        foreach (var (peer, die) in paths)
        {
            if (targets.Count < ModuleConfig.TargetsMax && Find(peer, die, status.At, problems) is { } target)
            {
                targets.Add(target);
            }
        }

        return (targets, problems);
    }

    /// <summary>Why a peer would not ack a datagram on this rail now; null: it would.</summary>
    public string? WhyNoWitness(NodeStatus status, TopologyNode peer, Die rail)
    {
        var within = HeardWithin + status.Options.SuspectAfter;
        var isHeard = status.Links.Any(link =>
            link.Link.Peer == peer.Id && link.Link.Die == rail && link.HeardAgo < within
        );
        return !isHeard || tracker.LastBootOf(peer.Id) is null ? $"no heartbeat from {peer.Name}"
            : !tracker.CanVerifyUs(peer.Id) ? $"{peer.Name} does not have this node's cluster key"
            : null;
    }

    /// <inheritdoc />
    public void Dispose() => routes.Dispose();

    private ModuleTarget? Find(TopologyNode peer, TopologyDie die, Instant now, List<RailResult> problems)
    {
        var own = listening[die.Die.Value];
        var local = IPAddress.Parse(own.Host);
        var remote = hosts.Of(die.Grpc.Host, now).MaxBy(address => address.AddressFamily == local.AddressFamily);
        if (remote is null)
        {
            return Skip(PanicReportingState.NoPeers, $"{die.Grpc.Host} is not resolved");
        }

        var source = remote.AddressFamily == local.AddressFamily ? local : null;
        if (routes.FindRoute(remote, source) is not { } route || routes.FindInterface(route.Interface) is not { } nic)
        {
            return Skip(PanicReportingState.NoPeers, $"no route to {remote}");
        }

        if (!nic.IsEthernet)
        {
            return Skip(PanicReportingState.NoNetpoll, $"{nic.Name} is not an Ethernet interface");
        }

        if (routes.FindNeighbour(route) is { } mac)
        {
            lastNextHops[(peer.Id, die.Die)] = (route, mac);
        }

        return lastNextHops.TryGetValue((peer.Id, die.Die), out var hop) && hop.Route == route
            ? new ModuleTarget(
                peer,
                die.Die,
                route.Interface,
                nic.Name,
                new IPEndPoint(route.Source, own.Port),
                new IPEndPoint(remote, die.Grpc.Port),
                hop.Mac
            )
            : Skip(PanicReportingState.NoPeers, $"no MAC address for {route.NextHop} on {nic.Name}");

        ModuleTarget? Skip(PanicReportingState state, string reason)
        {
            problems.Add(new RailResult(die.Die, state, reason));
            return null;
        }
    }
}
