using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>Shows which node hears which. This node's row comes from its own links, and the others from their latest heartbeats.</summary>
public static class LinkViewBuilder
{
    // A link that loses 5% of its frames still delivers reports, but its cable should be checked.
    private const int LossyFromPermille = 50;

    // Each rail carries every second heartbeat. The extra half interval allows for scheduling delays.
    private const double LateFromBeats = 2.5;

    /// <summary>One matrix per DIE, and the links of the serving node.</summary>
    /// <param name="describeTransport">
    /// Returns a link's transport and, after a semicolon, why a preferred one is not used. If it is null, the link's id gives the
    /// transport.
    /// </param>
    public static LinksView Of(NodeStatus status, Func<LinkId, string>? describeTransport = null)
    {
        var topology = status.TopologyStatus.Topology;
        var dies = topology.Nodes.Max(node => node.Dies.Length);
        return new LinksView(
            status.Of(status.Node),
            [.. topology.Nodes.Select(node => node.Name)],
            [.. Enumerable.Range(0, dies).Select(die => Matrix(status, die, status.Options))],
            [.. status.Links.Select(link => Own(status, link, describeTransport))]
        );
    }

    private static RailMatrix Matrix(NodeStatus status, int die, ProtocolOptions timing) =>
        new(
            die,
            [
                .. status.TopologyStatus.Topology.Nodes.Select(by => new ContactRow(
                    by.Name,
                    [
                        .. status.TopologyStatus.Topology.Nodes.Select(node =>
                            node.Id == by.Id ? Sighting.Self
                            : by.Id == status.Node ? FromHere(status, node.Id, die, timing)
                            : FromPeer(status, by.Id, node.Id, die, timing)
                        ),
                    ]
                )),
            ]
        );

    private static Sighting FromHere(NodeStatus status, NodeId node, int die, ProtocolOptions timing)
    {
        var best = Sighting.Never;
        foreach (var link in status.Links)
        {
            if (link.Link.Peer == node && link.Link.Die.Value == die)
            {
                best = Better(best, Judge(link.HeardAgo, link.IsRefused, timing));
            }
        }

        return best;
    }

    private static Sighting FromPeer(NodeStatus status, NodeId by, NodeId node, int die, ProtocolOptions timing)
    {
        foreach (var contacts in status.Contacts)
        {
            if (contacts.By != by)
            {
                continue;
            }

            if (contacts.Ago > timing.SilentAfter)
            {
                return Sighting.Unknown;
            }

            var best = Sighting.Never;
            foreach (var heard in contacts.Heard)
            {
                if (heard.Node == node && heard.Die.Value == die)
                {
                    // Use the age as the peer reported it. The age of the peer's own heartbeat says nothing about the third node.
                    TimeSpan? ago = heard.AgoMs < 0 ? null : TimeSpan.FromMilliseconds(heard.AgoMs);
                    best = Better(best, Judge(ago, heard.Refused, timing));
                }
            }

            return best;
        }

        return Sighting.Unknown;
    }

    private static Sighting Judge(TimeSpan? ago, bool isRefused, ProtocolOptions timing) =>
        ago is null ? (isRefused ? Sighting.Refused : Sighting.Never)
        : ago <= timing.HeartbeatEvery * LateFromBeats ? Sighting.Heard
        : ago <= timing.RailSilentAfter ? Sighting.Late
        : isRefused ? Sighting.Refused
        : Sighting.Silent;

    /// <summary>Of two transports on one rail, the better one counts.</summary>
    private static Sighting Better(Sighting left, Sighting right) =>
        left is Sighting.Never ? right
        : right is Sighting.Never ? left
        : left < right ? left
        : right;

    private static OwnLink Own(NodeStatus status, LinkStatus link, Func<LinkId, string>? describeTransport)
    {
        var (transport, noBetter) = Split(
            describeTransport?.Invoke(link.Link) ?? link.Link.Transport.ToString().ToLowerInvariant()
        );
        var isRefused = link.Refusal.Length > 0;
        var isLossy = link.State == LinkState.Up && link.LossPermille >= LossyFromPermille;
        return new OwnLink(
            status.Of(link.Link.Peer),
            link.Link.Die.Value,
            transport,
            isRefused ? "refused"
                : isLossy ? "lossy"
                : link.State.ToString().ToLowerInvariant(),
            link.State switch
            {
                _ when isRefused => Level.Bad,
                LinkState.Up when !isLossy => Level.Good,
                LinkState.Up or LinkState.Suspect or LinkState.Opening => Level.Weak,
                _ => Level.Bad,
            },
            Round(link.RoundTrip),
            Round(link.Jitter),
            link.LossPermille / 10.0,
            isRefused ? link.Refusal : noBetter
        );
    }

    private static (string Wire, string NoBetter) Split(string text)
    {
        var end = text.IndexOf("; ", StringComparison.Ordinal);
        return end < 0 ? (text, "") : (text[..end], text[(end + 2)..]);
    }

    private static double? Round(TimeSpan? span) =>
        span is { } time ? Math.Round(time.TotalMilliseconds, time.TotalMilliseconds < 10 ? 2 : 0) : null;
}
