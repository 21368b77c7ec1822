using System.Diagnostics.CodeAnalysis;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>One (peer, DIE) of a choice: which wires are open, which is in use, and what the sink knows.</summary>
/// <remarks>
/// The link is open as long as any wire is. A wire that is lost takes nothing with it but what was under way on it, and that is the
/// core's to miss and send again. A close is of all wires, here and at the peer, though they end one after the other and may be dialled
/// again meanwhile: it is told, once, when the last of those that were open has ended, and so has delivered what was sent before.
/// Only the last wire can tell that a living machine has no agent, and it says so once: that may end the link, or is kept until it ends (ADR 60).
/// </remarks>
/// <param name="brought">Called with each message that goes over all wires, and the one that brought it first; null: nobody asks.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphores hold no handle: nobody asks them for one.")]
internal sealed class TransportRoute(LinkId id, int wireCount, Action<LinkId, int, Message>? brought = null)
{
    /// <summary>A wire that the peer has closed too has ended by then: each may linger for a second.</summary>
    private static readonly TimeSpan ClosesWithin = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly bool[] open = new bool[wireCount];
    private readonly Instant[] doubtedUntil = new Instant[wireCount];

    // Wires that were open when the link was closed, here or by the peer, and have not ended yet.
    private readonly bool[] closing = new bool[wireCount];

    // Wires that count as ended, and have yet to say so.
    private readonly bool[] givenUp = new bool[wireCount];
    private readonly SemaphoreSlim arriving = new(1);
    private readonly SemaphoreSlim bulkArriving = new(1);
    private readonly CopyMemory copies = new();
    private bool isClosingHere;
    private bool isClosedByPeer;
    private Instant closedBefore;
    private bool isReportedOpen;
    private int inUse = -1;

    // The last wire's last word is that nobody listens there; and it has been open since it said so before.
    private bool isRefused;
    private bool isRejected;
    private bool wasListening;

    /// <summary>It is being closed by this node, and takes nothing.</summary>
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

    /// <summary>The wire to send on; below zero: none.</summary>
    public int InUse(Instant now)
    {
        lock (gate)
        {
            return inUse = Best(now);
        }
    }

    /// <summary>It carries frames, as the one in use or beside it.</summary>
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

    /// <summary>Ends the link at once where an agent has listened and does no more: a native wire may need longer than silence takes to find out.</summary>
    /// <remarks>Once only, so that a firewall which refuses the last wire alone does not keep the others closed.</remarks>
    /// <returns>The wires that were open yet, and are to be closed.</returns>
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

    /// <summary>The peer closes the link; it has said so on this wire, and the others end by themselves.</summary>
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
                    // That nobody is there is for the wire to say that every machine has.
                    sink.Closed(id, loss);
                }
                else if (wasGivenUp && isRefused)
                {
                    // Once more: a hello that was being handed up just then has opened the link again for the core.
                    sink.Closed(id, LinkLoss.Refused);
                }

                return;
            }

            if (isClosedByPeer && now > closedBefore)
            {
                // It has closed what it had open, and this one was not among them.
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

    /// <summary>Hands up a frame, but for what another wire has brought before.</summary>
    public async ValueTask ArrivedAsync(int place, Frame frame, ITransportSink sink, CancellationToken stop)
    {
        // Two wires may both have frames, and the sink takes one at a time.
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
            // Dialled again while the others were still ending.
            sink.Opened(id);
        }
    }

    private int Best(Instant now)
    {
        if (isClosingHere)
        {
            return -1;
        }

        // Where all are in doubt they take turns: the best one may be the one that carries nothing.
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
