using System.Threading.Channels;

namespace ClusterRas.Transport.Grpc;

/// <summary>Whether bulk is under way on one connection, and whether it moves. Its pump, its reader and who would replace it share this.</summary>
internal sealed class BulkFlow
{
    private readonly Channel<bool> receipts = Channel.CreateBounded<bool>(1);
    private long moves;
    private volatile bool isSending;
    private volatile bool isReceiving;

    /// <summary>A transfer of this end has begun, and is not over.</summary>
    public bool IsSending
    {
        get => isSending;
        set => isSending = value;
    }

    /// <param name="isMore">Its transfer goes on.</param>
    public void NotePiece(bool isMore)
    {
        isReceiving = isMore;
        Interlocked.Increment(ref moves);
    }

    public void NoteReceipt()
    {
        Interlocked.Increment(ref moves);
        receipts.Writer.TryWrite(true);
    }

    /// <summary>No receipt will come any more.</summary>
    public void End() => receipts.Writer.TryComplete();

    /// <returns>False: the connection is over.</returns>
    public async ValueTask<bool> TakeReceiptAsync() =>
        await receipts.Reader.WaitToReadAsync() && receipts.Reader.TryRead(out _);

    /// <summary>Done when no transfer is under way, or it has not moved for so long, or on <paramref name="stop"/>. Never fails.</summary>
    public async Task WhenAtRestAsync(TimeSpan stallsAfter, CancellationToken stop)
    {
        var ended = receipts.Reader.Completion;
        for (var seen = -1L; (isSending || isReceiving) && !ended.IsCompleted && !stop.IsCancellationRequested; )
        {
            var present = Interlocked.Read(ref moves);
            if (present == seen)
            {
                return;
            }

            seen = present;
            await Task.WhenAny(ended, Task.Delay(stallsAfter, stop));
        }
    }
}
