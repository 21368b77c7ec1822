using ClusterRas.Files;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Node.Sources;

/// <summary>Writes the acks for records that came from a FIFO, either to another FIFO or to the end of a file.</summary>
/// <remarks>
/// An ack FIFO stays open until its last reader leaves, so that a reader does not see EOF after each ack. Closing it then discards unread
/// acks.
/// </remarks>
internal sealed class FifoAcks(string path) : IDisposable
{
    private SafeFileHandle? open;

    public static string PathOf(string records) => records + ".ack";

    /// <summary>Writes one answer whole or not at all.</summary>
    public AckResult Write(byte[] ack)
    {
        var wasOpen = open is not null;
        var result = TryWrite(ack, out var isUnread);
        return wasOpen && isUnread ? TryWrite(ack, out _) : result;
    }

    /// <summary>Closes the FIFO if it has no reader, so that the next reader does not get stale acks.</summary>
    public void CloseIfUnread()
    {
        if (open is not null && LibC.HasNoReader(open))
        {
            Dispose();
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        open?.Dispose();
        open = null;
    }

    private AckResult TryWrite(byte[] ack, out bool isUnread)
    {
        isUnread = false;
        if (open is null)
        {
            // Without O_NONBLOCK a FIFO without a reader would hold this thread until one comes.
            const int flags =
                LibC.WriteOnly | LibC.NonBlocking | LibC.Append | LibC.NoControllingTerminal | LibC.CloseOnExec;
            open = LibC.Open(path, flags, out var why);
            if (open is null)
            {
                return why == Errno.NoSuchDeviceOrAddress ? Gone() : Failed($"open {path}: {LibC.Describe(why)}");
            }
        }

        var count = LibC.Write(open, ack, out var errno);
        isUnread = errno == Errno.BrokenPipe;
        if (errno == Errno.TryAgain)
        {
            return Failed($"{path} is full; its reader is not keeping up");
        }

        // Reopen a regular file for each ack, because it may be rotated or truncated. Also reopen a FIFO after an error.
        if (errno != Errno.None || FileIdentity.Of(open, out _) is not { Type: FileType.Fifo })
        {
            Dispose();
        }

        if (isUnread)
        {
            return Gone();
        }

        if (errno != Errno.None)
        {
            return Failed($"write {path}: {LibC.Describe(errno)}");
        }

        // An 88-byte write to a FIFO is atomic, but a write to a file on a full disk can be partial.
        return count == ack.Length
            ? new AckResult(ReleaseOutcome.Acked, "")
            : Failed($"wrote only {count} of {ack.Length} bytes to {path}");
    }

    private AckResult Gone() => Failed($"no process is reading {path}");

    private static AckResult Failed(string reason) => new(ReleaseOutcome.Failed, reason);
}
