using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Whom each process has heard and when, made of what it was given: what the oracles of S9 hold its words against.</summary>
internal sealed class Hearing(ProtocolOptions options) : IRegister
{
    private readonly ProcessTable<Ears> ears = new(started => new Ears(
        started.At,
        // A process that runs beats so often; what is longer between two inputs, it did not run.
        options.HeartbeatEvery + Blur
    ));

    /// <summary>How far the measures of the two sides of a link may differ by what they count from, and how late waking is without being a pause.</summary>
    public static TimeSpan Blur { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>A process that wakes later than this may take it for a pause, and begin its waits anew.</summary>
    public static TimeSpan StoodStill { get; } = TimeSpan.FromMilliseconds(40);

    public Topic Sees => Topic.Taken | Topic.Note | Topic.Act;

    /// <summary>Null: it does not run.</summary>
    public Ears? Of(NodeId node) => ears.Of(node);

    public void See(Sighting sighting)
    {
        if (ears.See(sighting) is not { } here)
        {
            return;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                here.Take(took);
                break;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped } }:
                // A stranger's, or of a peer that is not let in yet: nobody was heard by it.
                here.Unhear();
                break;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                // Who has no link any more says nothing here.
                here.Keep([.. taken.Links.Select(link => link.Peer)]);
                break;
            default:
                break;
        }
    }

    /// <summary>Whom a peer said that it hears.</summary>
    /// <param name="At">By the time in which the listener ran.</param>
    public readonly record struct PeerVector(TimeSpan At, EquatableArray<Heard> Vector)
    {
        /// <summary>Since the world began.</summary>
        public TimeSpan TakenAt { get; init; }
    }

    /// <summary>Times are those in which the process ran, as far as can be seen.</summary>
    public sealed class Ears(TimeSpan startedAt, TimeSpan runsAtLeastEvery)
    {
        private readonly RailTable<bool> accepted = new();
        private readonly NodeTable<TimeSpan?> spokeAt = new();
        private TimeSpan lastAt = startedAt;
        private (LinkId Link, TimeSpan? Heard, PeerVector? Reported)? last;

        public TimeSpan Ran { get; private set; }

        /// <summary>When each rail of a peer was last heard.</summary>
        public RailTable<TimeSpan?> Heard { get; } = new();

        /// <summary>When any frame was last taken from each rail, since the world began.</summary>
        public RailTable<TimeSpan> CameAt { get; } = new();

        /// <summary>What each peer last said of whom it hears, and when; be it late.</summary>
        public NodeTable<PeerVector> Vectors { get; } = new();

        /// <summary>For how long nothing of a peer was heard on any rail; null: nothing ever was.</summary>
        public TimeSpan? HeardAgo(NodeId peer)
        {
            TimeSpan? least = null;
            foreach (var heard in Heard.Of(peer))
            {
                if (least is null || Ran - heard < least)
                {
                    least = Ran - heard;
                }
            }

            return least;
        }

        /// <summary>For how long a peer has sent no frame but heartbeats and hellos; null: it never has.</summary>
        public TimeSpan? SpokeAgo(NodeId peer) => Ran - spokeAt.GetValueOrDefault(peer);

        public void Take(Sighting.Took took)
        {
            var since = took.At - lastAt;
            Ran += since < runsAtLeastEvery ? since : runsAtLeastEvery;
            lastAt = took.At;
            last = null;
            if (took.Input is Input.Arrived any)
            {
                CameAt[any.Link] = took.At;
            }

            switch (took.Input)
            {
                case Input.LinkOpened opened:
                    accepted[opened.Link] = false;
                    break;
                case Input.LinkClosed closed:
                    accepted[closed.Link] = false;
                    break;
                case Input.Arrived { Frame.Message: Message.Heartbeat beat } arrived:
                    Hear(arrived.Link, beat);
                    break;
                case Input.Arrived { Frame.Message: not Message.Hello } arrived:
                    spokeAt[arrived.Link.Peer] = Ran;
                    break;
                default:
                    break;
            }
        }

        public void Unhear()
        {
            if (last is not var (link, heard, vectors))
            {
                return;
            }

            last = null;
            Heard[link] = heard;
            if (vectors is { } before)
            {
                Vectors[link.Peer] = before;
            }
            else
            {
                Vectors.Remove(link.Peer);
            }
        }

        public void Keep(HashSet<NodeId> peers)
        {
            foreach (var gone in NodeSet.All(Limits.NodeCountMax).Nodes().Except(peers))
            {
                Heard.Of(gone).Clear();
                Vectors.Remove(gone);
            }
        }

        private void Hear(LinkId link, Message.Heartbeat beat)
        {
            last = (link, Heard[link], Vectors.TryGetValue(link.Peer, out var before) ? before : null);
            Vectors[link.Peer] = new PeerVector(Ran, beat.Vector) { TakenAt = lastAt };

            // The first may come before its hello is accepted.
            Heard[link] = accepted[link] ? Ran : Heard[link];
            accepted[link] = true;
        }
    }
}
