using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>Combines several transports. Each (peer, DIE) link uses the most preferred one that is open.</summary>
/// <remarks>
/// All transports keep dialling, and a link is open while any of them is (but see <see cref="TransportRoute.GiveUpIfRefused"/>). Beats,
/// elections and the log use the best open transport, and switch without closing the link. Reports and their answers use all open
/// transports. The receiver delivers the first copy, which may overtake frames queued on the transport in use. A suspect link
/// (<see cref="Relink"/>) moves to the next transport for a while. Link ids are those of the last transport, which every node has. Links
/// that only it has, such as a node's link to itself, are passed straight to it.
/// </remarks>
public sealed class TransportSelector : ITransport
{
    private static readonly TimeSpan DoubtedFor = TimeSpan.FromSeconds(5);

    private readonly ITransport[] transports;
    private readonly Func<Instant> clock;
    private readonly ConcurrentDictionary<(NodeId Peer, Die Die), TransportRoute> routes = [];
    private ITransportSink? sink;

    /// <summary>Takes ownership of the transports without starting them.</summary>
    /// <param name="transports">In order of preference. The last one must exist on every machine.</param>
    /// <param name="clock">This node's clock. Default <see cref="MonotonicClock"/>.</param>
    public TransportSelector(IEnumerable<ITransport> transports, Func<Instant>? clock = null)
    {
        this.transports = [.. transports];
        ArgumentOutOfRangeException.ThrowIfZero(this.transports.Length, nameof(transports));
        this.clock = clock ?? (static () => MonotonicClock.Now);
    }

    /// <inheritdoc />
    public TransportKind Kind => transports[^1].Kind;

    /// <summary>Called with each incoming report and the transport that delivered it first.</summary>
    public Action<LinkId, string, ReportId>? ReportBrought { get; init; }

    private ITransportSink Sink => sink ?? throw new InvalidOperationException("not started");

    /// <inheritdoc />
    public Task StartAsync(ITransportSink sink, CancellationToken stop)
    {
        this.sink = sink;
        return Task.WhenAll(
            transports.Select((transport, place) => transport.StartAsync(new TransportSink(this, place), stop))
        );
    }

    /// <inheritdoc />
    public SendOutcome Send(LinkId link, Frame frame)
    {
        if (!routes.TryGetValue((link.Peer, link.Die), out var route))
        {
            return transports[^1].Send(link, frame);
        }

        var place = route.InUse(clock());
        if (place < 0)
        {
            return route.IsClosingHere ? SendOutcome.LinkDown : transports[^1].Send(link, frame);
        }

        var outcome = transports[place].Send(NameOn(place, link), frame);
        if (CopyMemory.GoesOverAll(frame.Message))
        {
            for (var other = 0; other < transports.Length; other++)
            {
                if (
                    other != place
                    && route.IsOpen(other)
                    && transports[other].Send(NameOn(other, link), frame) == SendOutcome.Queued
                )
                {
                    outcome = SendOutcome.Queued;
                }
            }
        }

        return outcome;
    }

    /// <inheritdoc />
    public void Relink(LinkId link)
    {
        if (routes.TryGetValue((link.Peer, link.Die), out var route))
        {
            route.Doubt(clock() + DoubtedFor);
        }

        for (var place = 0; place < transports.Length; place++)
        {
            transports[place].Relink(NameOn(place, link));
        }
    }

    /// <inheritdoc />
    public void Close(LinkId link, string reason)
    {
        if (!routes.TryGetValue((link.Peer, link.Die), out var route) || !route.BeginClose())
        {
            return;
        }

        for (var place = 0; place < transports.Length; place++)
        {
            transports[place].Close(NameOn(place, link), reason);
        }
    }

    /// <summary>Describes which transport a link uses, why not a preferred one, and which others carry copies of reports.</summary>
    public string Tell(LinkId link)
    {
        var route = routes.GetValueOrDefault((link.Peer, link.Die));
        var place = route?.InUse(clock()) ?? -1;
        var beside = Enumerable
            .Range(0, transports.Length)
            .Where(other => other != place && place >= 0 && route is not null && route.IsOpen(other))
            .Select(other => $" + {WordOf(transports[other])}");
        var better = transports
            .Take(place < 0 ? transports.Length : place)
            .OfType<INativeTransport>()
            .Select(wire => $"no {WordOf(wire)}: {wire.WhyNot(link with { Transport = wire.Kind }) ?? "in doubt"}");
        return string.Join(
            "; ",
            [string.Concat([place < 0 ? "none" : WordOf(transports[place]), .. beside]), .. better]
        );
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        foreach (var transport in transports)
        {
            await transport.DisposeAsync();
        }
    }

    private static string WordOf(ITransport transport)
    {
        var word = transport.Kind switch
        {
            TransportKind.Urma => "urma",
            TransportKind.Uvb => "uvb",
            _ => "grpc",
        };
        return transport is INativeTransport { IsSimulated: true } ? $"{word} (simulated)" : word;
    }

    private void GiveUpIfRefused(LinkId link)
    {
        foreach (var place in RouteOf(link).GiveUpIfRefused(Sink))
        {
            transports[place].Close(NameOn(place, link), "the peer refuses connections: rasd is not running there");
        }
    }

    private LinkId NameOn(int place, LinkId link) => link with { Transport = transports[place].Kind };

    private TransportRoute RouteOf(LinkId link) =>
        routes.GetOrAdd(
            (link.Peer, link.Die),
            static (key, self) =>
                new TransportRoute(
                    new LinkId(key.Peer, key.Die, self.Kind),
                    self.transports.Length,
                    self.ReportBrought is null ? null : self.NoteBrought
                ),
            this
        );

    private void NoteBrought(LinkId link, int place, Message message)
    {
        if (message is Message.Relayed relayed)
        {
            message = relayed.Inner;
        }

        if (message is Message.Reporting reporting)
        {
            ReportBrought?.Invoke(link, WordOf(transports[place]), reporting.Report.Id);
        }
    }

    private sealed class TransportSink(TransportSelector choice, int place) : ITransportSink
    {
        public void Opened(LinkId link) => choice.RouteOf(link).Opened(place, choice.Sink, choice.clock());

        public void Closed(LinkId link, LinkLoss loss)
        {
            choice.RouteOf(link).Closed(place, loss, choice.Sink, choice.clock());

            // Transports call this under their own locks. Only the last may close the others, which keeps the lock order fixed.
            if (place == choice.transports.Length - 1)
            {
                choice.GiveUpIfRefused(link);
            }
        }

        public void ClosedByPeer(LinkId link) => choice.RouteOf(link).ClosedByPeer(choice.clock());

        public ValueTask ArrivedAsync(LinkId link, Frame frame, CancellationToken stop) =>
            choice.RouteOf(link).ArrivedAsync(place, frame, choice.Sink, stop);

        public void Dropped(LinkId link, string reason) => choice.RouteOf(link).Dropped(reason, choice.Sink);
    }
}
