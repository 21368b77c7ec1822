using ClusterRas.Protocol;

namespace ClusterRas.Transport.Grpc;

/// <summary>Decides which of a session's frames leave as datagrams, and puts those that get lost on the stream. Thread-safe.</summary>
/// <remarks>A datagram leaves from the caller's thread, and saves an ack the thread switches of gRPC on both ends.</remarks>
/// <param name="sendDatagram">Returns false if the frame is too long, or there is no path for datagrams.</param>
internal sealed class UrgentLane(LinkQueue stream, Func<Frame, Instant, bool> sendDatagram)
{
    /// <summary>Datagrams have no congestion control, so only this many may be unacknowledged.</summary>
    internal const int InFlightMax = 8;

    /// <summary>Longer than a peer delays its acknowledgement, and shorter than the core waits before it suspects the link.</summary>
    internal static readonly TimeSpan LostAfter = TimeSpan.FromMilliseconds(40);

    /// <summary>After a loss, all frames take the stream for this long.</summary>
    internal static readonly TimeSpan RestAfterLoss = TimeSpan.FromSeconds(1);

    // More entries rarely fit into a datagram, and would be encoded twice.
    private const int EntriesMax = 4;

    private readonly Lock gate = new();
    private readonly List<(Frame Frame, Instant SentAt)> inFlight = [];
    private Instant restsUntil;

    // The newest unacknowledged frame on the stream, which no datagram may overtake; 0: none.
    private ulong streamed;

    /// <summary>Whether an ack may wait for this kind of message.</summary>
    public static bool Carries(Message message) =>
        message
            is Message.Reporting
                or Message.Answering
                or Message.Releasing
                or Message.AppendEntries { Entries.Count: <= EntriesMax }
                or Message.AppendEntriesReply;

    /// <summary>Sends the frame as a datagram, or else queues it for the stream.</summary>
    public SendOutcome Send(Frame frame, Instant now)
    {
        lock (gate)
        {
            var isClear = streamed == 0 && inFlight.Count < InFlightMax && now >= restsUntil;
            if (!isClear || !Carries(frame.Message) || !sendDatagram(frame, now))
            {
                streamed = Math.Max(streamed, frame.Sequence);
                return stream.Enqueue(frame);
            }

            if (frame.Sequence != 0)
            {
                inFlight.Add((frame, now));
            }

            return SendOutcome.Queued;
        }
    }

    /// <summary>Reads the acknowledgements of a frame from the peer, whichever way it came.</summary>
    public void Note(Frame arrived, Instant now)
    {
        lock (gate)
        {
            streamed = arrived.AckHighest >= streamed ? 0 : streamed;
            for (var at = inFlight.Count - 1; at >= 0; at--)
            {
                if (LinkAcks.Include(arrived.AckHighest, arrived.AckBits, inFlight[at].Frame.Sequence))
                {
                    inFlight.RemoveAt(at);
                }
            }

            if (inFlight.Count > 0 && now - inFlight[0].SentAt >= LostAfter)
            {
                FallBack(now);
            }
        }
    }

    /// <summary>Sends every unacknowledged datagram again on the stream.</summary>
    public void FallBack(Instant now)
    {
        lock (gate)
        {
            restsUntil = now + RestAfterLoss;
            inFlight.ForEach(one => stream.Enqueue(one.Frame));
            inFlight.Clear();
        }
    }
}
