using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using LinkOpening = ClusterRas.Wire.V1.LinkOpening;

namespace ClusterRas.Transport.Grpc;

/// <summary>Links over gRPC. Each has one TCP connection, with one stream for frames and one for bulk data.</summary>
/// <remarks>
/// The host maps <see cref="LinkService"/>. It must be listening before <see cref="StartAsync"/>, and must stop after this transport.
/// Frames may arrive on any connection of a link, and are sent on the newest. See docs/internals/adr/0009-one-connection-per-link.md for
/// which side closes a duplicate.
/// </remarks>
[SuppressMessage(
    "Reliability",
    "CA1001",
    Justification = "Calls may ask for the token after the end; the source holds neither timer nor handle."
)]
public sealed class GrpcTransport : ITransport
{
    /// <summary>What the host sets as MaxReceiveMessageSize: the largest frame with its envelope.</summary>
    public const int MessageBytesMax = CodecLimits.FrameBytesMax + 64;

    private readonly Lock following = new();
    private readonly ConcurrentDictionary<LinkId, GrpcLink> guests = [];
    private volatile FrozenDictionary<LinkId, (GrpcLink Link, LinkDialler Dialler)> links;
    private readonly CancellationTokenSource ending = new();
    private readonly SelfRoute selfRoute;
    private readonly SelfLane selfLane;
    private CancellationTokenRegistration stopping;
    private ITransportSink? sink;
    private long staleDropped;

    /// <summary>Creates the transport without starting it.</summary>
    /// <param name="self">This node.</param>
    /// <param name="links">Every link of this node, see <see cref="GrpcLinkAddress.AllOf"/>.</param>
    /// <param name="log">Logs connections. Link state changes go to the sink.</param>
    public GrpcTransport(
        NodeId self,
        IEnumerable<GrpcLinkAddress> links,
        GrpcTransportOptions? options = null,
        ILogger? log = null
    )
    {
        Self = self;
        Options = options ?? new GrpcTransportOptions();
        Log = log ?? NullLogger.Instance;
        Resolver = Options.Resolver ?? new PeerResolver(Log);
        LinkService = new LinkService(this);
        selfRoute = new SelfRoute(Options.Clock);
        Beats = Options.Sockets?.For(Options, Log) ?? new HeartbeatSockets(Options, Log);
        selfLane = new SelfLane(self, this);
        this.links = links.Select(NewLink).ToFrozenDictionary(link => link.Link.Id);
    }

    /// <inheritdoc />
    public TransportKind Kind => TransportKind.Grpc;

    /// <summary>The gRPC service for the host to map. It refuses all peers until the transport has started.</summary>
    public LinkService LinkService { get; }

    /// <summary>Counts answers and handler starts that were dropped because they were too old by the time they could be sent.</summary>
    public long StaleDropped => Interlocked.Read(ref staleDropped);

    internal NodeId Self { get; }

    internal GrpcTransportOptions Options { get; }

    internal PeerResolver Resolver { get; }

    internal ILogger Log { get; }

    internal RunningTasks Running { get; } = new();

    internal HeartbeatSockets Beats { get; }

    internal CancellationToken Ending => ending.Token;

    internal bool IsRunning => sink is not null && !ending.IsCancellationRequested;

    internal ITransportSink Sink => sink ?? throw new InvalidOperationException("not started");

    /// <summary>Begins to dial, and to let peers in.</summary>
    /// <inheritdoc />
    public Task StartAsync(ITransportSink sink, CancellationToken stop)
    {
        lock (following)
        {
            // Open the sockets before admitting peers, because the handshake says whether this node accepts datagrams.
            Beats.Open();
            this.sink = sink;
            selfLane.Begin();
            Running.Add(Task.Run(() => selfRoute.RunAsync(sink, Ending), CancellationToken.None));
            foreach (var (_, dialler) in links.Values)
            {
                Running.Add(Task.Run(dialler.RunAsync, CancellationToken.None));
            }
        }

        stopping = stop.UnsafeRegister(static self => ((GrpcTransport)self!).Stop(), this);
        return Task.CompletedTask;
    }

    /// <summary>
    /// Applies a new topology: dials new links, dials moved ones at their new address while the old connection stays up, and ends those
    /// that are not kept. Thread-safe and non-blocking.
    /// </summary>
    /// <param name="addresses">Every link of the topology.</param>
    /// <param name="kept">The links to have from now on. One that is not in the topology keeps its old address.</param>
    public void Follow(IReadOnlyList<GrpcLinkAddress> addresses, IReadOnlyCollection<LinkId> kept)
    {
        lock (following)
        {
            var next = links.Where(link => kept.Contains(link.Key)).ToDictionary();
            foreach (var address in addresses)
            {
                if (!kept.Contains(address.Link))
                {
                    continue;
                }

                if (next.TryGetValue(address.Link, out var known))
                {
                    if (known.Link.Move(address))
                    {
                        known.Dialler.DialBeside();
                    }
                }
                else
                {
                    next.Add(
                        address.Link,
                        guests.TryGetValue(address.Link, out var guest) ? Listed(guest, address) : NewLink(address)
                    );
                }
            }

            var before = links;
            links = next.ToFrozenDictionary();
            if (sink is not null && !ending.IsCancellationRequested)
            {
                foreach (var (id, (_, dialler)) in links)
                {
                    if (!before.ContainsKey(id))
                    {
                        Running.Add(Task.Run(dialler.RunAsync, CancellationToken.None));
                    }
                }
            }

            foreach (var (id, (link, _)) in before)
            {
                if (!links.ContainsKey(id))
                {
                    link.End("the peer was removed from the topology");
                }
            }

            foreach (var (id, guest) in guests)
            {
                if (links.ContainsKey(id))
                {
                    guests.TryRemove(id, out _);
                }
                else if (!kept.Contains(id) && guests.TryRemove(id, out _))
                {
                    guest.End("the peer is not in the topology");
                }
            }
        }
    }

    /// <inheritdoc />
    /// <remarks>One that ends does not hear itself either, or the silence of its peers would pass for theirs.</remarks>
    public SendOutcome Send(LinkId link, Frame frame) =>
        Find(link) is { } found ? found.Send(frame)
        : link.Peer == Self && !ending.IsCancellationRequested ? SendToSelf(link, frame)
        : SendOutcome.LinkDown;

    /// <inheritdoc />
    public void Relink(LinkId link)
    {
        if (links.TryGetValue(link, out var found))
        {
            found.Link.Doubt();
            found.Dialler.DialBeside();
        }
    }

    /// <inheritdoc />
    public void Close(LinkId link, string reason) => Find(link)?.Close(reason);

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await stopping.DisposeAsync();
        Stop();
        await Running.WhenEndedAsync();
        Beats.ForgetAll();
        if (Options.Sockets is null)
        {
            Beats.Dispose();
        }
    }

    internal bool TryFind(
        LinkOpening opening,
        [NotNullWhen(true)] out GrpcLink? link,
        [NotNullWhen(false)] out string? refusal
    )
    {
        link = null;
        refusal = opening switch
        {
            _ when !IsRunning => "rasd is starting or stopping",
            { HasToNode: false } or { HasFromNode: false } => "the first message lacks the node ids",
            _ when opening.ToNode != (uint)Self.Value =>
                $"this address belongs to node id {Self.Value}, not {opening.ToNode}; check the topology",
            _ => null,
        };
        if (refusal is not null)
        {
            return false;
        }

        if (opening.FromNode >= Limits.NodeCountMax || opening.Die >= Limits.DieCountMax)
        {
            refusal = $"node id {opening.FromNode} or DIE {opening.Die} is out of range";
            return false;
        }

        var id = new LinkId(new NodeId((int)opening.FromNode), new Die((int)opening.Die), Kind);
        link = Find(id) ?? FindOrWelcome(id);
        return true;
    }

    internal int ConnectionCount(LinkId link) => links[link].Link.ConnectionCount;

    internal LinkConnection? NewestConnection(LinkId link) => links[link].Link.Newest;

    internal BeatLane BeatsOf(LinkId link) => links[link].Link.Beats;

    internal void NoteStale() => Interlocked.Increment(ref staleDropped);

    /// <summary>
    /// A heartbeat to this node must queue where the peers' heartbeats do, so that it reveals local delays. It uses the UDP socket if every
    /// open link does, and otherwise the thread pool, like the streams.
    /// </summary>
    private SendOutcome SendToSelf(LinkId link, Frame frame) =>
        links.Values.All(known => !known.Link.IsOpen || known.Link.Beats.IsProven) && selfLane.TrySend(frame)
            ? SendOutcome.Queued
            : selfRoute.Send(link, frame);

    private (GrpcLink Link, LinkDialler Dialler) NewLink(GrpcLinkAddress address)
    {
        var link = new GrpcLink(this, address.Link, address);
        return (link, new LinkDialler(link, this));
    }

    private (GrpcLink Link, LinkDialler Dialler) Listed(GrpcLink guest, GrpcLinkAddress address)
    {
        guest.Move(address);
        return (guest, new LinkDialler(guest, this));
    }

    /// <summary>
    /// Admits a peer that is not in our topology, because it may have a newer one. After its hello, the core closes or keeps the link.
    /// </summary>
    private GrpcLink FindOrWelcome(LinkId id)
    {
        // Serialize with Follow, which may be adding or removing this very link.
        lock (following)
        {
            return Find(id) ?? guests.GetOrAdd(id, static (id, self) => new GrpcLink(self, id, null), this);
        }
    }

    private GrpcLink? Find(LinkId id) =>
        links.TryGetValue(id, out var found) ? found.Link : guests.GetValueOrDefault(id);

    private void Stop()
    {
        ending.Cancel();
        lock (following)
        {
            foreach (var (link, _) in links.Values)
            {
                link.End("this node is stopping");
            }

            foreach (var guest in guests.Values)
            {
                guest.End("this node is stopping");
            }
        }
    }
}
