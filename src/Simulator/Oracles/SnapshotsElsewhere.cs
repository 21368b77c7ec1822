using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2 for a snapshot that is too large to wait for an acknowledgement: when its road is suspect or ends, it takes the other rail at once.</summary>
/// <remarks>Else its sender repeats it after seconds, and a majority may be waiting for who needs it.</remarks>
internal sealed class SnapshotsElsewhere(OpenRoads roads) : IOracle
{
    private readonly ProcessTable<Sender> senders = new(static _ => new Sender());

    public string Name => "L2";

    public IReadOnlyList<IRegister> Reads { get; } = [roads];

    public Topic Sees => Topic.Taken | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (chronicle.Shape.DieCount == 1 || senders.See(sighting) is not { } sender)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took when sender.OwedFor is { } lost:
                return $"{sighting.Node} has a snapshot on {lost}, which carries nothing, and does not send it over the other rail";
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame: { Sequence: 0, Message: Message.InstallSnapshot install } } send
            }:
                sender.Send(sighting.At, send.Link, install);
                return null;
            case var _ when sender.OnTheirWay.Count == 0:
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when arrived.Frame.Message is Message.Hello
                    || (
                        arrived.Frame.Message is Message.AppendEntriesReply reply
                        && (reply.Accepted || reply.Term != sender.Term)
                    ):
                // It may have it, or be another process, or have no use for it.
                sender.Forget(arrived.Link.Peer);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSuspect suspect } }:
                Lose(sighting.Node, suspect.Link, sender);
                return null;
            case Sighting.Took { Input: Input.LinkClosed closed }:
                Lose(sighting.Node, closed.Link, sender);
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink or Effect.MapTaken }:
                sender.OnTheirWay.Clear();
                return null;
            default:
                return null;
        }
    }

    private void Lose(NodeId node, LinkId link, Sender sender)
    {
        if (sender.OnTheirWay.Remove(link, out var since) && roads.HasRoad(node, link.Peer, since, except: link))
        {
            sender.OwedFor = link;
        }
    }

    /// <summary>The large snapshots that one process has sent.</summary>
    private sealed class Sender
    {
        private readonly HashSet<Message> sent = new(ReferenceEqualityComparer.Instance);

        /// <summary>Since when, on their first road.</summary>
        public Dictionary<LinkId, TimeSpan> OnTheirWay { get; } = [];

        /// <summary>The one of this road is to leave by another in this step.</summary>
        public LinkId? OwedFor { get; set; }

        /// <summary>Of the last one.</summary>
        public Term Term { get; private set; }

        public void Send(TimeSpan at, LinkId link, Message.InstallSnapshot install)
        {
            if (sent.Add(install))
            {
                if (install.Term != Term)
                {
                    OnTheirWay.Clear();
                }

                (OnTheirWay[link], Term) = (at, install.Term);
                return;
            }

            // It changes roads once.
            Forget(link.Peer);
            OwedFor = OwedFor?.Peer == link.Peer ? null : OwedFor;
        }

        public void Forget(NodeId peer)
        {
            foreach (var link in OnTheirWay.Keys)
            {
                if (link.Peer == peer)
                {
                    OnTheirWay.Remove(link);
                }
            }
        }
    }
}
