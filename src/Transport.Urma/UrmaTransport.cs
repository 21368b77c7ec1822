using System.Collections.Frozen;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma.Native;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Transport.Urma;

/// <summary>Links over URMA jetties, with one port on each DIE and one session per peer on each port.</summary>
/// <remarks>
/// If the library, the device with our eid or the jetty is missing, that DIE's links stay closed. The reason is logged, and opening is
/// retried without delaying anything else. See docs/internals/formats.md for sessions and windows.
/// </remarks>
public sealed class UrmaTransport : INativeTransport
{
    private readonly NativeLinks<UrmaLinkAddress, UrmaLink, (Die Die, Eid Local), UrmaRail> links;
    private ITransportSink? sink;

    /// <summary>Creates the transport without starting it.</summary>
    /// <param name="self">This node.</param>
    /// <param name="addresses">Every link of this node, see <see cref="UrmaLinkAddress.AllOf"/>.</param>
    /// <param name="log">Logs ports and sessions. Link state changes go to the sink.</param>
    public UrmaTransport(
        NodeId self,
        IEnumerable<UrmaLinkAddress> addresses,
        UrmaTransportOptions? options = null,
        ILogger? log = null
    )
    {
        Self = self;
        Options = options ?? new UrmaTransportOptions();
        Log = log ?? NullLogger.Instance;
        links = new(
            (address, before) => new UrmaLink(this, address, before),
            link => (link.Id.Die, link.Address.Local),
            key => new UrmaRail(this, key.Die, key.Local)
        );
        links.Begin(addresses);
    }

    /// <inheritdoc />
    public TransportKind Kind => TransportKind.Urma;

    /// <summary>
    /// Receives kernel messages on the thread pool. Set it before starting. If it is null, only kernel heartbeats are answered.
    /// </summary>
    public Action<HeardMessage>? NodeMessageHeard { get; set; }

    /// <summary>The eids in the topology. Their kernels' messages are accepted even without a planned link to them.</summary>
    public FrozenSet<Eid> Members
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = FrozenSet<Eid>.Empty;

    internal NodeId Self { get; }

    internal UrmaTransportOptions Options { get; }

    internal ILogger Log { get; }

    internal bool IsEnding => links.IsEnding;

    internal ITransportSink Sink => sink ?? throw new InvalidOperationException("not started");

    /// <inheritdoc />
    public Task StartAsync(ITransportSink sink, CancellationToken stop)
    {
        this.sink = sink;
        return links.StartAsync(stop);
    }

    /// <inheritdoc cref="NativeLinks{TAddress, TLink, TKey, TRail}.Follow" />
    public void Follow(IReadOnlyList<UrmaLinkAddress> addresses, IReadOnlyCollection<LinkId> kept) =>
        links.Follow(addresses, kept);

    /// <inheritdoc />
    public SendOutcome Send(LinkId link, Frame frame) => links.Find(link)?.Send(frame) ?? SendOutcome.LinkDown;

    /// <inheritdoc />
    public void Relink(LinkId link) => links.Find(link)?.Relink();

    /// <inheritdoc />
    public void Close(LinkId link, string reason) => links.Find(link)?.Close(reason);

    /// <summary>Sends a 40-byte kernel message to a peer.</summary>
    /// <returns>False if there is no path to it now.</returns>
    public bool Say(LinkId link, NodeMessage message) => links.Find(link)?.SayAsKernel(message) == true;

    /// <summary>Sends a 40-byte kernel message to an eid, if the topology has a link to it.</summary>
    /// <returns>False if there is no path to it now.</returns>
    public bool Answer(Die die, Eid to, NodeMessage message) =>
        links.All.FirstOrDefault(link => link.Id.Die == die && link.Address.Peer == to)?.SayAsKernel(message) == true;

    /// <inheritdoc />
    public bool IsSimulated { get; internal set; }

    /// <inheritdoc />
    public string? WhyNot(LinkId link) =>
        links.Find(link) is { } found ? found.WhyNot : "the topology has no such link";

    /// <inheritdoc />
    public ValueTask DisposeAsync() => links.DisposeAsync();

    internal void Watch(Task task) => links.Watch(task);
}
