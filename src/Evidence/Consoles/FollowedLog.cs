using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Evidence.Consoles;

/// <summary>Follows one path through renames, truncation and deletion.</summary>
internal sealed class FollowedLog(NodeId node, string path, ConsoleOutput output, EvidenceCounters counters)
    : IDisposable
{
    private const int FlushAfterPolls = 4;

    // Read again with each poll: if it differs, the file was truncated, even if it has grown back since.
    private readonly byte[] lastRead = new byte[64];
    private int lastReadLength;
    private LineSplitter? splitter;
    private SafeFileHandle? handle;
    private ulong inode;
    private long offset;
    private int idlePolls;
    private bool isBacklog = true;

    private LineSplitter Lines => splitter ??= new(line => output.Append(node, line, isBacklog));

    /// <summary>Passes on what is new. If more than the buffer is new, the older part is skipped.</summary>
    /// <returns>Whether a file is open.</returns>
    public bool Poll(byte[] buffer)
    {
        try
        {
            if (!Read(buffer))
            {
                Reopen(buffer);
            }

            return handle is not null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Dispose();
            output.Fail(node, path, error.Message);
            throw new IOException(error.Message, error);
        }
    }

    public void Dispose()
    {
        splitter?.Flush();
        handle?.Dispose();
        (handle, isBacklog) = (null, true);
    }

    private void Reopen(byte[] buffer)
    {
        // After a rotation, conmand writes to the old file until it gets SIGHUP, and then marks the new one.
        if (LogFile.At(path) is not { } file)
        {
            // If the directory is yet to be mounted, its files will be old.
            isBacklog &= !Directory.Exists(Path.GetDirectoryName(path));
        }
        else if (handle is null || (file.Inode != inode && file.Size > 0))
        {
            Read(buffer);
            Lines.Flush();
            handle?.Dispose();
            handle = LogFile.Open(path, out file);
            (inode, lastReadLength) = (file.Inode, 0);
            offset = isBacklog ? Math.Max(0, file.Size - ConsoleBuffer.Capacity) : 0;
            output.Open(node, path);
            Read(buffer);
            isBacklog = false;
        }

        if (++idlePolls == FlushAfterPolls)
        {
            splitter?.Flush();
        }
    }

    private bool Read(byte[] buffer)
    {
        if (handle is null)
        {
            return false;
        }

        var bytes = buffer.AsSpan(0, RandomAccess.Read(handle, buffer, offset - lastReadLength));
        if (!bytes.StartsWith(lastRead.AsSpan(0, lastReadLength)))
        {
            Lines.Flush();
            (offset, lastReadLength) = (0, 0);
            return Read(buffer);
        }

        if (
            bytes.Length == buffer.Length
            && RandomAccess.GetLength(handle) - buffer.Length - offset is > 0 and var skipped
        )
        {
            Lines.Flush();
            counters.Add(AttachmentSources.Conman, "skipped_bytes", skipped);
            output.Append(node, $"[clusterras: skipped {skipped} bytes]", isBacklog);
            (offset, lastReadLength) = (offset + skipped, 0);
            bytes = buffer.AsSpan(0, RandomAccess.Read(handle, buffer, offset));
        }

        var added = bytes[lastReadLength..];
        if (added.IsEmpty)
        {
            return false;
        }

        Lines.Write(added);
        (offset, lastReadLength, idlePolls) = (offset + added.Length, Math.Min(bytes.Length, lastRead.Length), 0);
        bytes[^lastReadLength..].CopyTo(lastRead);
        return true;
    }
}
