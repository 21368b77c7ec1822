using System.Numerics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2: what a road has taken and nobody has acknowledged takes another one, at once where the connection ends; and a suspect road is
/// sound again by an acknowledgement only.</summary>
/// <remarks>Else what it was is said again by its own rhythm, if it has one: later, and within most promises of time.</remarks>
internal sealed class LostFrames(OpenRoads roads) : IOracle
{
    // Nobody waits for an acknowledgement longer than a second.
    private static readonly TimeSpan TakenElsewhereWithin = TimeSpan.FromSeconds(1.2);

    private const int SoundForNothingMax = 3;

    // A node does not watch all that it sends in a storm, nor what leaves while so much is unacknowledged.
    private const int WatchedMax = 32;
    private const int UnacknowledgedMax = 60;
    private const int UnwatchedMax = 128;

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
            case Sighting.Took took:
                return Took(took, sender);
            case Sighting.Decided { Effect: Effect.Send send } when send.Link.Peer != sighting.Node:
                sender.Send(sighting.At, send);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSuspect suspect } }:
                sender.AcksWhenSuspect[suspect.Link] = sender.Acks[suspect.Link];
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSound sound } }:
                return sender.IsSoundForNothing(sound.Link)
                    ? $"{sighting.Node} calls {sound.Link} sound again and again, which has acknowledged nothing since it was suspect"
                    : null;
            case Sighting.Decided { Effect: Effect.CloseLink close }:
                sender.Forget(close.Link);
                return null;
            case Sighting.Decided { Effect: Effect.MapTaken taken }:
                sender.Keep(taken.Links);
                return null;
            default:
                return null;
        }
    }

    private string? Took(Sighting.Took took, Sender sender)
    {
        if (sender.Owed is [var owed, ..])
        {
            return $"{took.Node} has lost {owed.Link}, and does not send elsewhere what nobody acknowledged: {owed.Message}";
        }

        if (sender.Wake is { } wake && took.Now - wake > Hearing.StoodStill)
        {
            // How much of that time counts is the node's to judge, and some of what leaves now has waited since before.
            sender.Unheard.Clear();
            sender.WatchesFrom = took.At + TakenElsewhereWithin;
        }

        sender.Wake = took.NextWake;
        switch (took.Input)
        {
            case Input.LinkClosed closed:
                Lose(closed.Link, took, sender);
                return null;
            case Input.Arrived arrived when arrived.Link.Peer != took.Node && !took.IsVoid:
                sender.Hear(arrived.Link, arrived.Frame);
                return null;
            case Input.Woke when sender.Unheard is [var oldest, ..] && took.At - oldest.At > TakenElsewhereWithin:
                return Late(took, sender);
            default:
                return null;
        }
    }

    // Who reads what has come in a minute answers all of it at one instant, and watches only some of that.
    private void Lose(LinkId link, Sighting.Took took, Sender sender)
    {
        sender.Owed.AddRange(
            sender.Unheard.Where(one =>
                one.Link == link && one.At < took.At && !one.IsElsewhere && HasOtherRoad(took.Node, one)
            )
        );
        sender.Forget(link);
    }

    private string? Late(Sighting.Took took, Sender sender) =>
        sender.Unheard.Find(one =>
            took.At - one.At > TakenElsewhereWithin && !one.IsElsewhere && HasOtherRoad(took.Node, one)
        )
            is { } late
            ? $"{took.Node} has sent frame {late.Sequence} over {late.Link} at {late.At.TotalSeconds} s, which nobody has acknowledged, and not elsewhere since: {late.Message}"
            : null;

    /// <summary>Another rail of that peer has been up since the frame left.</summary>
    private bool HasOtherRoad(NodeId node, SentFrame sent) =>
        roads.HasRoad(node, sent.Link.Peer, sent.At, except: sent.Link);

    // A beat that is late is worth nothing, and a decision that has grown old is not said again.
    private static bool TakesOtherRoads(Message message) =>
        message
            is not (
                Message.Hello
                or Message.Refused
                or Message.LinkAck
                or Message.Heartbeat
                or Message.Relayed
                or Message.LifeProbe
                or Message.LifeReply
            )
        && Freshness.DecidedAt(message) is null;

    /// <summary>What one process has sent and not heard of.</summary>
    private sealed class Sender
    {
        private readonly Dictionary<LinkId, ulong> processes = [];
        private readonly Dictionary<LinkId, int> soundForNothing = [];
        private readonly Queue<Message> unwatched = new();

        /// <summary>What the last frame of each road has acknowledged.</summary>
        public RailTable<(ulong Highest, ulong Bits)> Acks { get; } = new();

        public Dictionary<LinkId, (ulong Highest, ulong Bits)> AcksWhenSuspect { get; } = [];

        public List<SentFrame> Unheard { get; } = [];

        /// <summary>What is to leave by another road in this step.</summary>
        public List<SentFrame> Owed { get; } = [];

        public Instant? Wake { get; set; }

        public TimeSpan WatchesFrom { get; set; }

        public void Send(TimeSpan at, Effect.Send send)
        {
            var message = send.Frame.Message;
            if (!TakesOtherRoads(message))
            {
                return;
            }

            var isAgain = Owed.Count > 0 && IsOwed(message);
            foreach (var one in Unheard)
            {
                if (one.At < at && ReferenceEquals(one.Message, message))
                {
                    one.IsElsewhere = isAgain = true;
                }
            }

            // It changes roads once.
            if (send.Frame.Sequence == 0 || isAgain || IsUnwatched(message))
            {
                return;
            }

            if (Unacknowledged(send) < UnacknowledgedMax && at >= WatchesFrom && Unheard.Count < WatchedMax)
            {
                Unheard.Add(new SentFrame(send.Link, send.Frame.Sequence, at, message));
                return;
            }

            // Its copy on another road will be no news either.
            unwatched.Enqueue(message);
            if (unwatched.Count > UnwatchedMax)
            {
                unwatched.Dequeue();
            }
        }

        /// <summary>Frames that the peer has not told of, this one included: after the highest that came, and in the gaps before it.</summary>
        private ulong Unacknowledged(Effect.Send send)
        {
            var (highest, bits) = Acks[send.Link];
            var told =
                highest > 64 ? ulong.MaxValue
                : highest > 0 ? (1UL << (int)(highest - 1)) - 1
                : 0;
            return send.Frame.Sequence - highest + (ulong)BitOperations.PopCount(told & ~bits);
        }

        public void Hear(LinkId link, Frame frame)
        {
            if (frame.Message is Message.Hello hello)
            {
                if (processes.TryGetValue(link, out var known) && known != hello.Nonce)
                {
                    // Another process of the peer is let in anew, and knows nothing of what was sent before.
                    Forget(link);
                }

                processes[link] = hello.Nonce;
                return;
            }

            Acks[link] = (frame.AckHighest, frame.AckBits);
            for (var at = Unheard.Count - 1; at >= 0; at--)
            {
                if (Unheard[at].Link == link && IsAcknowledged(Unheard[at].Sequence, frame))
                {
                    Unheard.RemoveAt(at);
                }
            }
        }

        private bool IsOwed(Message message) => Owed.RemoveAll(one => ReferenceEquals(one.Message, message)) > 0;

        private bool IsUnwatched(Message message)
        {
            foreach (var one in unwatched)
            {
                if (ReferenceEquals(one, message))
                {
                    return true;
                }
            }

            return false;
        }

        /// <summary>Time and again: one acknowledgement may look like the one before.</summary>
        public bool IsSoundForNothing(LinkId link)
        {
            var isNothing = AcksWhenSuspect.Remove(link, out var then) && then == Acks[link];
            soundForNothing[link] = isNothing ? soundForNothing.GetValueOrDefault(link) + 1 : 0;
            return soundForNothing[link] == SoundForNothingMax;
        }

        public void Keep(EquatableArray<LinkId> links) => Unheard.RemoveAll(one => !links.Contains(one.Link));

        public void Forget(LinkId link) => Unheard.RemoveAll(one => one.Link == link);

        // What lies too far back is told of no more.
        private static bool IsAcknowledged(ulong sequence, Frame frame) =>
            sequence <= frame.AckHighest
            && frame.AckHighest - sequence is var below
            && (below is 0 or > 64 || (frame.AckBits & (1UL << (int)(below - 1))) != 0);
    }

    private sealed record SentFrame(LinkId Link, ulong Sequence, TimeSpan At, Message Message)
    {
        public bool IsElsewhere { get; set; }
    }
}
