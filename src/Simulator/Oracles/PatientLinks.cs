using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, for roads: one is suspect only after this process itself has waited for an acknowledgement, its own pauses not counted.</summary>
/// <remarks>Else whoever stood still dials all its peers anew, and says everything again over all other roads.</remarks>
internal sealed class PatientLinks(ProtocolOptions options) : IOracle
{
    // What is shorter is no pause; and a node may be told of one by its beat to itself a little later.
    private static readonly TimeSpan StoodStill = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(5);

    private readonly ProcessTable<Sender> senders = new(static _ => new Sender());

    public string Name => "S9";

    public Topic Sees => Topic.Taken | Topic.Said | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (senders.See(sighting) is not { } sender)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                sender.Take(took);
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Sequence: > 0 } send } decided:
                sender.Send(send.Link, send.Frame.Sequence, decided.Now);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSuspect suspect } } decided:
                return sender.Waited(suspect.Link, decided.Now) is { } waited && waited < options.LinkAckWithin - Blur
                    ? FormattableString.Invariant(
                        $"{decided.Node} suspects {suspect.Link}, and has itself waited for {waited.TotalMilliseconds:0} ms only"
                    )
                    : null;
            default:
                return null;
        }
    }

    private sealed class Sender
    {
        // By a clock that stands while the process does.
        private readonly RailTable<List<(ulong Sequence, Instant SentAt)>> unacknowledged = new();
        private TimeSpan stood;
        private Instant? wake;

        public void Take(Sighting.Took took)
        {
            if (wake is { } due && took.Now - due >= StoodStill)
            {
                stood += took.Now - due;
            }

            wake = took.NextWake;
            if (
                took is { Input: Input.Arrived arrived, IsVoid: false }
                && unacknowledged[arrived.Link] is { } sent
                && arrived.Frame.Message is not Message.Hello
            )
            {
                Acknowledge(sent, arrived.Frame);
            }
        }

        public void Send(LinkId link, ulong sequence, Instant now) =>
            (unacknowledged[link] ??= []).Add((sequence, now - stood));

        /// <summary>Since the oldest frame left that nobody has acknowledged; null: there is none.</summary>
        public TimeSpan? Waited(LinkId link, Instant now) =>
            unacknowledged[link] is [var oldest, ..] ? now - stood - oldest.SentAt : null;

        // They lie in the order of their numbers, and mostly the first is the only one.
        private static void Acknowledge(List<(ulong Sequence, Instant SentAt)> sent, Frame frame)
        {
            for (var at = 0; at < sent.Count && sent[at].Sequence <= frame.AckHighest; )
            {
                if (IsAcknowledged(sent[at].Sequence, frame))
                {
                    sent.RemoveAt(at);
                }
                else
                {
                    at++;
                }
            }
        }

        private static bool IsAcknowledged(ulong sequence, Frame frame) =>
            frame.AckHighest - sequence is var below
            && (below is 0 or > 64 || (frame.AckBits & (1UL << (int)(below - 1))) != 0);
    }
}
