using System.Diagnostics.CodeAnalysis;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>Tracks the transports of one (peer, DIE) link: which are open, which is in use, and what the sink believes.</summary>
/// <remarks>
/// The link is open while any transport is. Losing a transport loses only the frames in flight on it, which the core resends. Closing the
/// link closes all transports at both ends, but they end one by one and may be redialled meanwhile. The sink is notified once, when the
/// last of those that were open has ended and thus delivered its frames. Only the last transport, gRPC, can detect that the peer's machine
/// is up but its rasd is not. It reports that once, so the refusal either ends the link or is remembered until the link ends.
/// </remarks>
/// <param name="brought">If not null, called with each duplicated message and the transport that delivered it first.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphores hold no handle: nobody asks them for one.")]
internal sealed class TransportRoute(LinkId id, int wireCount, Action<LinkId, int, Message>? brought = null)
{
    /// <summary>A transport that the peer has closed ends within this time, since each side may linger for a second.</summary>
    private static readonly TimeSpan ClosesWithin = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly bool[] open = new bool[wireCount];
    private readonly Instant[] doubtedUntil = new Instant[wireCount];

    // Transports that were open when the link was closed, here or by the peer, and have not ended yet.
    private readonly bool[] closing = new bool[wireCount];

    // Transports that already count as closed, but have not reported that yet.
    private readonly bool[] givenUp = new bool[wireCount];
    private readonly SemaphoreSlim arriving = new(1);
    private readonly SemaphoreSlim bulkArriving = new(1);
    private readonly CopyMemory copies = new();
    private bool isClosingHere;
    private bool isClosedByPeer;
    private Instant closedBefore;
    private bool isReportedOpen;
    private int inUse = -1;

    // isRefused and isRejected hold the last transport's latest failure. wasListening says that it has been open since the previous
    // refusal.
    private bool isRefused;
    private bool isRejected;
    private bool wasListening;

    /// <summary>Whether this node is closing the link, so that it accepts no frames.</summary>
    public bool IsClosingHere
    {
        get
        {
            lock (gate)
            {
                return isClosingHere;
            }
        }
    }

    private bool IsAnyOpen => Array.Exists(open, isOpen => isOpen);

    /// <summary>Returns the index of the transport to send on, or -1 if there is none.</summary>
    public int InUse(Instant now)
    {
        lock (gate)
        {
            return inUse = Best(now);
        }
    }

    /// <summary>Whether the transport can carry frames, whether or not it is the one in use.</summary>
    public bool IsOpen(int place)
    {
        lock (gate)
        {
            return open[place] && !isClosingHere;
        }
    }

    public void Doubt(Instant until)
    {
        lock (gate)
        {
            if (inUse >= 0 && open.Count(isOpen => isOpen) > 1)
            {
                doubtedUntil[inUse] = until;
            }
        }
    }

    /// <summary>
    /// Closes the link at once if the peer's rasd has stopped listening. A native transport may take longer than the heartbeat timeout to
    /// notice, and the node would then look unresponsive.
    /// </summary>
    /// <remarks>
    /// This happens once per refusal, so that a firewall that rejects only gRPC does not keep the other transports closed.
    /// </remarks>
    /// <returns>The transports that were still open, which the caller must close.</returns>
    public int[] GiveUpIfRefused(ITransportSink sink)
    {
        lock (gate)
        {
            var isGone = isRefused && wasListening;
            wasListening &= !isRefused;
            if (!isGone || !IsAnyOpen)
            {
                return [];
            }

            var left = Enumerable.Range(0, open.Length).Where(place => open[place]).ToArray();
            foreach (var place in left)
            {
                (open[place], givenUp[place]) = (false, true);
            }

            Lose(LinkLoss.Refused, sink);
            return left;
        }
    }

    /// <returns>False: it is closed, or being closed.</returns>
    public bool BeginClose()
    {
        lock (gate)
        {
            if (isClosingHere || !IsAnyOpen)
            {
                return false;
            }

            isClosingHere = true;
            open.CopyTo(closing, 0);
            return true;
        }
    }

    /// <summary>The peer has announced on one transport that it is closing the link. The others end by themselves.</summary>
    public void ClosedByPeer(Instant now)
    {
        lock (gate)
        {
            if (!isClosingHere && (!isClosedByPeer || now > closedBefore))
            {
                isClosedByPeer = true;
                closedBefore = now + ClosesWithin;
                open.CopyTo(closing, 0);
            }
        }
    }

    public void Opened(int place, ITransportSink sink, Instant now)
    {
        lock (gate)
        {
            open[place] = true;
            if (IsLast(place))
            {
                (isRefused, isRejected, wasListening) = (false, false, true);
            }

            doubtedUntil[place] = Instant.Zero;
            inUse = Best(now);
            if (!isReportedOpen)
            {
                isReportedOpen = true;
                sink.Opened(id);
            }
        }
    }

    public void Closed(int place, LinkLoss loss, ITransportSink sink, Instant now)
    {
        lock (gate)
        {
            var (wasClosing, wasGivenUp) = (closing[place], givenUp[place]);
            open[place] = closing[place] = givenUp[place] = false;
            if (IsLast(place))
            {
                (isRefused, isRejected) = (loss == LinkLoss.Refused, loss == LinkLoss.Rejected);
            }

            inUse = Best(now);
            if (!isReportedOpen)
            {
                if (IsLast(place))
                {
                    // While the link is down, report only the last transport's failures, because only that transport exists on every
                    // machine.
                    sink.Closed(id, loss);
                }
                else if (wasGivenUp && isRefused)
                {
                    // Repeat the refusal. A hello that was being delivered when we gave up may have reopened the link in the core.
                    sink.Closed(id, LinkLoss.Refused);
                }

                return;
            }

            if (isClosedByPeer && now > closedBefore)
            {
                // The peer's close is too old to explain this loss, so forget it.
                isClosedByPeer = wasClosing = false;
                Array.Clear(closing);
            }

            var isLastClosing = wasClosing && !Array.Exists(closing, isClosing => isClosing);
            if (isLastClosing || (!IsAnyOpen && !isClosingHere))
            {
                Lose(
                    isRefused ? LinkLoss.Refused
                        : isRejected ? LinkLoss.Rejected
                        : loss,
                    sink
                );
            }
        }
    }

    /// <summary>Delivers a frame, unless another transport has already delivered it.</summary>
    public async ValueTask ArrivedAsync(int place, Frame frame, ITransportSink sink, CancellationToken stop)
    {
        // Two transports may both have frames, and the sink takes one at a time.
        var turn = FrameClasses.Of(frame.Message) == FrameClass.Bulk ? bulkArriving : arriving;
        await turn.WaitAsync(stop);
        try
        {
            if (Volatile.Read(ref givenUp[place]))
            {
                return;
            }

            var isCopied = CopyMemory.GoesOverAll(frame.Message);
            if (!isCopied || copies.IsNew(frame))
            {
                if (isCopied)
                {
                    brought?.Invoke(id, place, frame.Message);
                }

                await sink.ArrivedAsync(id, frame, stop);
            }
        }
        finally
        {
            turn.Release();
        }
    }

    public void Dropped(string reason, ITransportSink sink) => sink.Dropped(id, reason);

    private bool IsLast(int place) => place == open.Length - 1;

    private void Lose(LinkLoss loss, ITransportSink sink)
    {
        if (isClosedByPeer)
        {
            sink.ClosedByPeer(id);
        }

        isClosingHere = isClosedByPeer = false;
        Array.Clear(closing);
        sink.Closed(id, loss);
        isReportedOpen = IsAnyOpen;
        if (isReportedOpen)
        {
            // A transport reconnected while the others were still closing.
            sink.Opened(id);
        }
    }

    private int Best(Instant now)
    {
        if (isClosingHere)
        {
            return -1;
        }

        // If all are suspect, use the one that has been suspect longest. They then take turns, since the preferred one may be the dead one.
        var best = -1;
        for (var place = 0; place < open.Length; place++)
        {
            if (open[place] && doubtedUntil[place] <= now)
            {
                return place;
            }

            best = open[place] && (best < 0 || doubtedUntil[place] < doubtedUntil[best]) ? place : best;
        }

        return best;
    }
}
