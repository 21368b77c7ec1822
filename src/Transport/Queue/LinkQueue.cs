using System.Threading.Channels;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>A link's bounded send queue. Any thread may enqueue, and each lane has one consumer.</summary>
/// <remarks>
/// A full queue drops bulk data first, and then the oldest frame that a later one duplicates. If there is neither, it refuses the new
/// frame. Only the latest heartbeat and link ack are kept, and they are sent before everything else.
/// </remarks>
public sealed class LinkQueue
{
    /// <summary>The default limit for event and bulk frames together.</summary>
    public const int FramesMaxDefault = 512;

    public const int BulkFramesMaxDefault = 4;

    private readonly Lock gate = new();
    private readonly FrameRing events;
    private readonly FrameRing bulk;
    private readonly HashSet<CopyKey> laterKeys = [];
    private readonly Channel<bool> eventSignal = Signal();
    private readonly Channel<bool> bulkSignal = Signal();
    private readonly int framesMax;
    private Frame? heartbeat;
    private Frame? linkAck;
    private bool isComplete;
    private long beatsReplaced;
    private long bulkShed;
    private long copiesShed;
    private long refused;

    public LinkQueue(int framesMax = FramesMaxDefault, int bulkFramesMax = BulkFramesMaxDefault)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(framesMax, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(bulkFramesMax, 1);
        this.framesMax = framesMax;
        events = new FrameRing(framesMax);
        bulk = new FrameRing(Math.Min(bulkFramesMax, framesMax));
    }

    public LinkQueueCounts Counts
    {
        get
        {
            lock (gate)
            {
                var beats = (heartbeat is null ? 0 : 1) + (linkAck is null ? 0 : 1);
                return new LinkQueueCounts(
                    events.Count + bulk.Count + beats,
                    beatsReplaced,
                    bulkShed,
                    copiesShed,
                    refused
                );
            }
        }
    }

    /// <summary>Queues or refuses a frame without blocking.</summary>
    /// <returns><see cref="SendOutcome.LinkDown"/> after <see cref="Complete"/>.</returns>
    public SendOutcome Enqueue(Frame frame)
    {
        var kind = FrameClasses.Of(frame.Message);
        lock (gate)
        {
            if (isComplete)
            {
                return SendOutcome.LinkDown;
            }

            var isIn = kind switch
            {
                FrameClass.Beat => PutBeat(frame),
                FrameClass.Bulk => PutBulk(frame),
                _ => PutEvent(frame),
            };
            if (!isIn)
            {
                refused++;
                return SendOutcome.Full;
            }
        }

        (kind == FrameClass.Bulk ? bulkSignal : eventSignal).Writer.TryWrite(true);
        return SendOutcome.Queued;
    }

    /// <summary>The next beat or event; waits for one. For one caller at a time.</summary>
    /// <returns>Null: the queue is complete and this lane is empty.</returns>
    public ValueTask<Frame?> TakeAsync(CancellationToken stop) => TakeAsync(isBulk: false, stop);

    /// <summary>The next frame of bulk; waits for one. For one caller at a time.</summary>
    /// <returns>Null: the queue is complete and this lane is empty.</returns>
    public ValueTask<Frame?> TakeBulkAsync(CancellationToken stop) => TakeAsync(isBulk: true, stop);

    /// <summary>The next beat or event, if any, for transports that have their own signal for when they can send.</summary>
    public Frame? TryTake() => TryTake(isBulk: false);

    /// <summary>The next frame of bulk, if there is one.</summary>
    public Frame? TryTakeBulk() => TryTake(isBulk: true);

    /// <summary>Refuses further frames. Those already queued can still be taken.</summary>
    public void Complete()
    {
        lock (gate)
        {
            isComplete = true;
        }

        eventSignal.Writer.TryComplete();
        bulkSignal.Writer.TryComplete();
    }

    // One signal is enough, however many frames came: the pump empties its lane before it waits again.
    private static Channel<bool> Signal() =>
        Channel.CreateBounded<bool>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite, SingleReader = true }
        );

    private async ValueTask<Frame?> TakeAsync(bool isBulk, CancellationToken stop)
    {
        var signal = (isBulk ? bulkSignal : eventSignal).Reader;
        while (true)
        {
            if (TryTake(isBulk) is { } frame)
            {
                return frame;
            }

            if (!await signal.WaitToReadAsync(stop))
            {
                // A frame may have been queued between the last check and the completion.
                return TryTake(isBulk);
            }

            signal.TryRead(out _);
        }
    }

    private Frame? TryTake(bool isBulk)
    {
        lock (gate)
        {
            if (isBulk)
            {
                return bulk.Take();
            }

            if (heartbeat is { } beat)
            {
                heartbeat = null;
                return beat;
            }

            if (linkAck is { } ack)
            {
                linkAck = null;
                return ack;
            }

            return events.Take();
        }
    }

    private bool PutBeat(Frame frame)
    {
        ref var slot = ref frame.Message is Message.LinkAck ? ref linkAck : ref heartbeat;
        if (slot is not null)
        {
            beatsReplaced++;
        }

        slot = frame;
        return true;
    }

    private bool PutBulk(Frame frame)
    {
        // A newer snapshot supersedes a queued one. A transfer in progress has already left the queue, so it is not affected.
        var key = CopyKey.Of(frame.Message);
        for (var at = bulk.Count - 1; at >= 0; at--)
        {
            if (bulk[at] is { } waiting && CopyKey.Of(waiting.Message) == key)
            {
                bulk.RemoveAt(at);
                bulkShed++;
            }
        }

        if (bulk.IsFull || events.Count + bulk.Count >= framesMax)
        {
            return false;
        }

        bulk.Add(frame);
        return true;
    }

    private bool PutEvent(Frame frame)
    {
        if (events.Count + bulk.Count >= framesMax && !MakeRoom(frame))
        {
            return false;
        }

        events.Add(frame);
        return true;
    }

    private bool MakeRoom(Frame incoming)
    {
        if (bulk.Take() is not null)
        {
            bulkShed++;
            return true;
        }

        laterKeys.Clear();
        laterKeys.Add(CopyKey.Of(incoming.Message));
        var oldestCopy = -1;
        for (var at = events.Count - 1; at >= 0; at--)
        {
            if (events[at] is { } waiting && !laterKeys.Add(CopyKey.Of(waiting.Message)))
            {
                oldestCopy = at;
            }
        }

        if (oldestCopy < 0)
        {
            return false;
        }

        events.RemoveAt(oldestCopy);
        copiesShed++;
        return true;
    }
}
