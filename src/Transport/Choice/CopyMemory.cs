using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>Filters out the duplicates of a frame that was sent over several transports of a link.</summary>
/// <remarks>
/// A duplicate has the same process, sequence number and content. The process matters because a restarted peer numbers its frames from the
/// start and may resend the same reports. A frame that has been forgotten is delivered twice, which receivers tolerate. Not thread-safe.
/// </remarks>
internal sealed class CopyMemory
{
    /// <summary>
    /// How many sequence numbers one transport may lag behind another. A stalled one delivers its full queue of duplicates late.
    /// </summary>
    private const int RememberedMax = 32 * LinkQueue.FramesMaxDefault;

    // A hash of each frame, indexed by sequence number. It is allocated lazily, because most links never carry a report.
    private readonly Lazy<int[]> known = new(static () => new int[RememberedMax]);

    /// <summary>Reports and their answers go over every open transport, because a kernel may be waiting for them.</summary>
    public static bool GoesOverAll(Message message) =>
        message switch
        {
            Message.Reporting or Message.Answering or Message.Releasing => true,
            Message.Relayed relayed => GoesOverAll(relayed.Inner),
            _ => false,
        };

    public bool IsNew(Frame frame)
    {
        // Set the low bit, because zero marks an unused slot.
        var copy = HashCode.Combine(frame.Process, frame.Sequence, CopyKey.Of(frame.Message)) | 1;
        ref var place = ref known.Value[frame.Sequence % RememberedMax];
        var isNew = place != copy;
        place = copy;
        return isNew;
    }
}
