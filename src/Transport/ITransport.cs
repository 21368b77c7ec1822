using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>Carries frames to all peers over one kind of network. The core decides which link each frame takes.</summary>
/// <remarks>
/// Each (peer, DIE) link is dialled independently, with its own back-off. Frames on one connection arrive in order, except that beats, link
/// acks, bulk data and frames that left as datagrams may be overtaken or come twice.
/// Durations in a frame are computed when it is encoded, so a transport queues frames rather than
/// bytes (<see cref="LinkQueue"/>) and encodes just before writing.
/// </remarks>
public interface ITransport : IAsyncDisposable
{
    TransportKind Kind { get; }

    /// <summary>Starts listening and dialling, and completes once it is listening. Call it only once.</summary>
    /// <param name="stop">Stops the transport as disposing does, but without waiting.</param>
    Task StartAsync(ITransportSink sink, CancellationToken stop);

    /// <summary>Queues a frame on the link. Thread-safe, and neither blocks nor throws.</summary>
    /// <remarks>A frame to this node itself comes back through the sink, like a peer's.</remarks>
    SendOutcome Send(LinkId link, Frame frame);

    /// <summary>
    /// Dials a second connection beside one that may be dead. The first to answer wins. While either is left, the sink does not see the
    /// link close or reopen.
    /// </summary>
    void Relink(LinkId link);

    /// <summary>Closes the link's connections; what was queued before still goes out, for at most one second.</summary>
    /// <param name="reason">For the peer's log, if the transport can carry it.</param>
    void Close(LinkId link, string reason);
}
