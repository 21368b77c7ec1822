using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;
using ClusterRas.Transport.Grpc;
using ClusterRas.Transport.Urma;

namespace ClusterRas.Node;

/// <summary>Creates each core's transports, and holds what outlives them: the UDP sockets and the receivers of kernel messages.</summary>
internal sealed class NodeLinks(
    NodeOptions options,
    CurrentTopology currentTopology,
    Renumbering renumbering,
    LinkRejections rejections,
    ILoggerFactory logs,
    ILinkSecurity? security = null
) : IDisposable
{
    private readonly DatagramSockets sockets = new();
    private readonly PeerResolver resolver = new(logs.CreateLogger("link"));
    private volatile NodeTransports? current;

    /// <summary>Receives the datagrams of the kernel module.</summary>
    public KernelDatagramReceiver? KernelDatagrams { get; set; }

    /// <summary>Receives what sysSentry kernels send over URMA.</summary>
    public Action<HeardMessage>? UrmaMessages { get; set; }

    /// <summary>The newest core's transports. They refuse peers while that core is not running.</summary>
    public NodeTransports Current => current ?? throw new InvalidOperationException("No core is prepared.");

    /// <summary>Says which transport carries a link; null: only one is configured.</summary>
    public Func<LinkId, string>? Describe =>
        options.Transports.Length == 1 ? null : link => Current.DescribeTransport!(link);

    public NodeTransports Create(NodeOptions tuned, ImmutableArray<HostPort> listening)
    {
        var shared = new GrpcTransportOptions
        {
            Sockets = sockets,
            KernelDatagrams = KernelDatagrams,
            Resolver = resolver,
            Security = security,
            Rejections = rejections.Note,
            Keys = security is null
                ? null
                : new PacketKeys(options.ClusterKeys, currentTopology.Topology.Cluster, options.Node.Id),
        };
        if (security is not null)
        {
            // Each attempt repeats the handshake, so an overloaded node would never finish one in the usual time.
            shared = shared with { OpenWithin = TimeSpan.FromSeconds(10) };
        }

        var transports = new NodeTransports(
            tuned,
            currentTopology,
            renumbering,
            listening,
            shared,
            logs.CreateLogger("link")
        );
        transports.Urma?.NodeMessageHeard = UrmaMessages;
        return current = transports;
    }

    public void Dispose() => sockets.Dispose();
}
