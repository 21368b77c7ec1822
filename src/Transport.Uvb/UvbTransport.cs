using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Transport.Uvb;

/// <summary>Links over UVB windows. Each link makes one call at a time, independently of the others.</summary>
/// <remarks>
/// No driver offers UVB calls to user space, so this runs on a shared-memory shim and reports itself as simulated. If the library or its
/// windows are missing, the links stay closed. The reason is logged, and opening is retried without delaying anything else. See
/// native/uvb-shim/README.md for what a driver must offer.
/// </remarks>
public sealed class UvbTransport : INativeTransport
{
    private readonly NativeLinks<UvbLinkAddress, UvbLink, Cna, UvbRail> links;
    private ITransportSink? sink;

    /// <summary>Creates the transport without starting it.</summary>
    /// <param name="self">This node.</param>
    /// <param name="addresses">Every link of this node, see <see cref="UvbLinkAddress.AllOf"/>.</param>
    /// <param name="log">Logs windows and sessions. Link state changes go to the sink.</param>
    public UvbTransport(
        NodeId self,
        IEnumerable<UvbLinkAddress> addresses,
        UvbTransportOptions? options = null,
        ILogger? log = null
    )
    {
        Self = self;
        Options = options ?? new UvbTransportOptions();
        Log = log ?? NullLogger.Instance;
        links = new(
            (address, before) => new UvbLink(this, address, before),
            link => link.Address.Local,
            cna => new UvbRail(this, cna)
        );
        links.Begin(addresses);
    }

    /// <inheritdoc />
    public TransportKind Kind => TransportKind.Uvb;

    /// <summary>Always true, because no driver offers UVB to user space yet.</summary>
    public bool IsSimulated => true;

    internal NodeId Self { get; }

    internal UvbTransportOptions Options { get; }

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
    public void Follow(IReadOnlyList<UvbLinkAddress> addresses, IReadOnlyCollection<LinkId> kept) =>
        links.Follow(addresses, kept);

    /// <inheritdoc />
    public SendOutcome Send(LinkId link, Frame frame) => links.Find(link)?.Send(frame) ?? SendOutcome.LinkDown;

    /// <inheritdoc />
    public void Relink(LinkId link) => links.Find(link)?.Relink();

    /// <inheritdoc />
    public void Close(LinkId link, string reason) => links.Find(link)?.Close(reason);

    /// <inheritdoc />
    public string? WhyNot(LinkId link) =>
        links.Find(link) is { } found ? found.WhyNot
        : link.Die.Value > 0 ? "UVB has one link per peer, listed under die0"
        : "the topology has no such link";

    /// <inheritdoc />
    public ValueTask DisposeAsync() => links.DisposeAsync();

    internal void Watch(Task task) => links.Watch(task);
}
