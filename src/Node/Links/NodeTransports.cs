using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using ClusterRas.Transport.Grpc;
using ClusterRas.Transport.Urma;
using ClusterRas.Transport.Uvb;

namespace ClusterRas.Node;

/// <summary>Combines this node's configured transports into one.</summary>
internal sealed class NodeTransports
{
    private readonly NodeId self;
    private readonly ImmutableArray<HostPort> listening;
    private readonly Renumbering renumbering;
    private readonly PacketKeys? keys;
    private readonly UvbTransport? uvb;

    /// <param name="listening">Where this node listens for gRPC.</param>
    public NodeTransports(
        NodeOptions options,
        CurrentTopology currentTopology,
        Renumbering renumbering,
        ImmutableArray<HostPort> listening,
        GrpcTransportOptions shared,
        ILogger log
    )
    {
        self = options.Node.Id;
        this.listening = listening;
        this.renumbering = renumbering;
        keys = shared.Keys;
        Grpc = NewGrpc(options, renumbering.Dialled(currentTopology.Topology), shared, log);
        Urma = options.Transports.Contains(TransportKind.Urma) ? NewUrma(options, currentTopology.Topology, log) : null;
        uvb = options.Transports.Contains(TransportKind.Uvb) ? NewUvb(options, currentTopology.Topology, log) : null;
        Choice =
            options.Transports.Length == 1
                ? null
                : new TransportSelector(options.Transports.Select(TransportOf))
                {
                    ReportBrought = (link, transport, report) =>
                        log.ReportBrought(report, transport, currentTopology.Name(link.Peer), link.Die.Value),
                };
        All = Choice is null ? Grpc : Choice;
    }

    /// <summary>Always present, because the API also uses gRPC.</summary>
    public GrpcTransport Grpc { get; }

    /// <summary>Null unless URMA is configured.</summary>
    public UrmaTransport? Urma { get; }

    /// <summary>Picks a transport for each link; null if only one is configured.</summary>
    public TransportSelector? Choice { get; }

    /// <summary>Describes which transport a link uses and why not a preferred one; null if only one is configured.</summary>
    public Func<LinkId, string>? DescribeTransport => Choice is { } choice ? choice.Tell : null;

    /// <summary>The transport through which the core sends.</summary>
    public ITransport All { get; }

    /// <summary>Updates the links after a topology change.</summary>
    public void Follow(Effect.TopologyTaken taken)
    {
        Grpc.Follow(GrpcLinkAddress.AllOf(renumbering.Dialled(taken.Topology), self, listening), taken.Links);
        Urma?.Members = EidsOf(taken.Topology);
        Urma?.Follow(UrmaLinkAddress.AllOf(taken.Topology, self), taken.Links);
        uvb?.Follow(UvbLinkAddress.AllOf(taken.Topology, self), taken.Links);
    }

    private static FrozenSet<Eid> EidsOf(Topology topology) =>
        topology.Nodes.SelectMany(node => node.Dies).Select(die => die.Eid).ToFrozenSet();

    private ITransport TransportOf(TransportKind kind) =>
        kind switch
        {
            TransportKind.Urma when Urma is not null => Urma,
            TransportKind.Uvb when uvb is not null => uvb,
            _ => Grpc,
        };

    private UrmaTransport NewUrma(NodeOptions options, Topology topology, ILogger log)
    {
        var named = new UrmaTransportOptions { FreshFor = options.Protocol.ElectionTimeoutMin, Keys = keys };
        return new UrmaTransport(
            self,
            UrmaLinkAddress.AllOf(topology, self),
            named with
            {
                Jetty = Sources.SentryOptions.JettyOf(options, topology) ?? named.Jetty,
                LibraryPath = options.UrmaLibrary ?? named.LibraryPath,
            },
            log
        )
        {
            Members = EidsOf(topology),
        };
    }

    private UvbTransport NewUvb(NodeOptions options, Topology topology, ILogger log)
    {
        var named = new UvbTransportOptions { FreshFor = options.Protocol.ElectionTimeoutMin, Keys = keys };
        return new UvbTransport(
            self,
            UvbLinkAddress.AllOf(topology, self),
            named with
            {
                LibraryPath = options.UvbLibrary ?? named.LibraryPath,
            },
            log
        );
    }

    /// <summary>
    /// Peers dial the lowest node only as a fallback. If its rasd has exited, they must see the refused connection before the node would be
    /// declared unresponsive, so the fallback starts within half of that timeout.
    /// </summary>
    private static TimeSpan StandInAfter(ProtocolOptions timing)
    {
        var usual = new GrpcTransportOptions().StandInAfter;
        return timing.SuspectAfter / 2 < usual ? timing.SuspectAfter / 2 : usual;
    }

    private GrpcTransport NewGrpc(NodeOptions options, Topology topology, GrpcTransportOptions shared, ILogger log) =>
        new(
            self,
            GrpcLinkAddress.AllOf(topology, self, listening),
            shared with
            {
                FreshFor = options.Protocol.ElectionTimeoutMin,
                StandInAfter = StandInAfter(options.Protocol),
                HeartbeatSockets = [.. listening.Select(at => new IPEndPoint(IPAddress.Parse(at.Host), at.Port))],
                BeatsGather = options.Protocol.BeatsGather,
                BeatHeardFor = options.Protocol.HeartbeatEvery * 2.5 * Limits.DieCountMax,
            },
            log
        );
}
