using ClusterRas.Codec;
using ClusterRas.Protocol;
using ClusterRas.Transport.Urma.Native;

namespace ClusterRas.Transport.Urma;

/// <summary>Orders the incoming messages of one lane, reassembles them into frames, and delivers those one at a time.</summary>
/// <remarks>A message stays in its receive slot until its turn, and the slot is reposted as soon as it has been read.</remarks>
internal sealed class ReceiveLane(UrmaSession session, bool isBulk, int window) : IThreadPoolWorkItem
{
    // About 5 s, by which time the sending adapter has stopped retransmitting. Counting ticks rather than time excludes pauses of this
    // process.
    private const int GapLooksMax = 50;

    private readonly Lock gate = new();
    private readonly (int Slot, int Length, Instant At)[] waiting = NewRing(window);
    private readonly StagingBuffer whole = new();
    private uint next;
    private uint taken;
    private uint reported;
    private uint total;
    private int gapLooks;
    private bool isRunning;

    /// <summary>The number of messages consumed.</summary>
    public uint Taken => Volatile.Read(ref taken);

    /// <summary>Whether no delivery is running.</summary>
    public bool IsIdle
    {
        get
        {
            lock (gate)
            {
                return !isRunning;
            }
        }
    }

    private UrmaLink Link => session.Link;

    /// <summary>Returns <see cref="Taken"/>, and records that the peer is being sent this value.</summary>
    public uint Tell()
    {
        var now = Taken;
        Volatile.Write(ref reported, now);
        return now;
    }

    /// <summary>Buffers a message until its turn. Called on the port's thread.</summary>
    /// <returns>False for a duplicate, a message outside the window or an ending session. The caller then keeps the slot.</returns>
    public bool TryPlace(uint sequence, int slot, int length, Instant at)
    {
        lock (gate)
        {
            ref var place = ref waiting[sequence % (uint)window];
            if (sequence - next >= (uint)window || place.Slot >= 0 || session.IsEnding)
            {
                return false;
            }

            place = (slot, length, at);
            return true;
        }
    }

    /// <summary>Called on each tick of the port.</summary>
    /// <returns>True, once, when messages have waited too long behind a missing one.</returns>
    public bool LookForGap()
    {
        lock (gate)
        {
            return !HasNext() && Array.Exists(waiting, static place => place.Slot >= 0) && ++gapLooks == GapLooksMax;
        }
    }

    /// <summary>Delivers the buffered messages on the thread pool.</summary>
    public void Schedule()
    {
        lock (gate)
        {
            if (isRunning || !HasNext())
            {
                return;
            }

            isRunning = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    public void Execute()
    {
        var run = RunAsync();
        if (!run.IsCompletedSuccessfully)
        {
            session.Link.Watch(run);
        }
    }

    /// <summary>Returns all slots to the port after the session has ended.</summary>
    public void Free()
    {
        lock (gate)
        {
            for (var at = 0; at < waiting.Length; at++)
            {
                if (waiting[at].Slot >= 0)
                {
                    session.Port.Repost(waiting[at].Slot);
                    waiting[at].Slot = -1;
                }
            }
        }

        whole.Free();
    }

    private static (int, int, Instant)[] NewRing(int window)
    {
        var ring = new (int, int, Instant)[window];
        Array.Fill(ring, (-1, 0, default));
        return ring;
    }

    private bool HasNext() => session.CanHandUp && waiting[next % (uint)window].Slot >= 0;

    private async Task RunAsync()
    {
        try
        {
            while (TryTake(out var slot, out var length, out var at))
            {
                var frame = Read(slot, length, at, out var isWhole);
                session.Port.Repost(slot);
                if (frame is not null)
                {
                    await Link.ArrivedAsync(frame, session.Stop);
                }

                NoteTaken(isWhole);
            }
        }
        catch (Exception ended)
        {
            lock (gate)
            {
                isRunning = false;
            }

            if (ended is not OperationCanceledException || !session.Stop.IsCancellationRequested)
            {
                Link.End(session, LinkLoss.Closed, "a received frame could not be processed", isReported: true);
                throw;
            }
        }

        session.NoteIdle();
    }

    private bool TryTake(out int slot, out int length, out Instant at)
    {
        lock (gate)
        {
            (slot, length, at) = (-1, 0, default);
            if (!HasNext())
            {
                isRunning = false;
                return false;
            }

            ref var place = ref waiting[next % (uint)window];
            (slot, length, at) = place;
            place.Slot = -1;
            next++;
            gapLooks = 0;
            return true;
        }
    }

    /// <summary>Returns null if the frame is still incomplete or cannot be decoded.</summary>
    private Frame? Read(int slot, int length, Instant at, out bool isWhole)
    {
        var bytes = session.Port.Received(slot, length);
        isWhole = false;
        if (!Packet.TryRead(bytes, out var packet))
        {
            return null;
        }

        var piece = bytes[Packet.Size..];
        if (packet.Flags == (PieceFlags.First | PieceFlags.Last))
        {
            isWhole = true;
            return Decode(piece, at);
        }

        if ((packet.Flags & PieceFlags.First) != 0)
        {
            total = packet.Total;
            whole.Clear();
        }

        var had = whole.Length;
        if (total > (uint)(isBulk ? CodecLimits.BulkBytesMax : CodecLimits.FrameBytesMax) || had + piece.Length > total)
        {
            Link.End(
                session,
                LinkLoss.Closed,
                "a frame exceeds its declared length or the size limit",
                isReported: true
            );
            return null;
        }

        whole.Resize(had + piece.Length);
        piece.CopyTo(whole.Bytes[had..]);
        if ((packet.Flags & PieceFlags.Last) == 0)
        {
            return null;
        }

        isWhole = true;
        var frame = Decode(whole.Bytes, at);
        whole.Clear();
        return frame;
    }

    private Frame? Decode(ReadOnlySpan<byte> bytes, Instant at)
    {
        var isRead = isBulk
            ? FrameCodec.TryDecodeBulk(bytes, at, out var frame, out var reason)
            : FrameCodec.TryDecode(bytes, at, out frame, out reason);
        if (!isRead)
        {
            Link.Dropped(reason ?? "");
        }

        return isRead ? frame : null;
    }

    // Progress is piggybacked on other packets. Send it separately once half a window is unreported, so that the sender does not stall.
    private void NoteTaken(bool isWhole)
    {
        Volatile.Write(ref taken, taken + 1);
        if (taken - Volatile.Read(ref reported) >= Math.Max(1, window / 2))
        {
            session.TellTaken();
        }

        if (isWhole)
        {
            session.NoteHandedUp();
        }
    }
}
