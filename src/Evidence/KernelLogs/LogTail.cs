using System.Text;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>The newest lines of a stream, as UTF-8 in one array. Not thread-safe.</summary>
internal sealed class LogTail
{
    /// <summary>Two tails fit into one attachment.</summary>
    public const int MaxBytes = 120 * 1024;

    // Each line follows its size, which includes this header, and its arrival time.
    private const int HeaderBytes = sizeof(int) + sizeof(long);
    private const long UnknownTime = long.MinValue;

    private byte[] bytes = [];
    private int start;
    private int end;

    /// <summary>Lines that newer ones have pushed out.</summary>
    public long Dropped { get; private set; }

    /// <summary>Lines added so far.</summary>
    public long Position { get; private set; }

    /// <summary>The last lines of a whole text, cleaned.</summary>
    public static string Of(ReadOnlySpan<byte> text)
    {
        var tail = new LogTail();
        LineSplitter.Split(text, line => tail.Add(line, arrived: null));
        return tail.TextFrom(0);
    }

    /// <param name="arrived">A timestamp; null: the line's age is unknown.</param>
    /// <param name="limit">Bytes to keep. The newest line is always kept.</param>
    public void Add(ReadOnlySpan<char> text, long? arrived, int limit = MaxBytes)
    {
        var size = HeaderBytes + Encoding.UTF8.GetByteCount(text);
        for (; start < end && end - start + size > limit; Dropped++)
        {
            start += BitConverter.ToInt32(bytes, start);
        }

        if (end + size > bytes.Length || bytes.Length > 2 * limit)
        {
            // The spare quarter makes moving the lines rare.
            var capacity = Math.Max(size, Math.Min(4 * (end - start + size), limit + limit / 4));
            var target = capacity == bytes.Length ? bytes : new byte[capacity];
            bytes.AsSpan(start..end).CopyTo(target);
            (bytes, start, end) = (target, 0, end - start);
        }

        BitConverter.TryWriteBytes(bytes.AsSpan(end), size);
        BitConverter.TryWriteBytes(bytes.AsSpan(end + sizeof(int)), arrived ?? UnknownTime);
        Encoding.UTF8.GetBytes(text, bytes.AsSpan(end + HeaderBytes));
        end += size;
        Position++;
    }

    public IEnumerable<(string Text, long? Arrived)> From(long position)
    {
        for (var (at, line) = (start, Dropped); at < end; line++)
        {
            var (size, arrived) = (BitConverter.ToInt32(bytes, at), BitConverter.ToInt64(bytes, at + sizeof(int)));
            if (line >= position)
            {
                yield return (
                    Encoding.UTF8.GetString(bytes, at + HeaderBytes, size - HeaderBytes),
                    arrived == UnknownTime ? null : arrived
                );
            }

            at += size;
        }
    }

    public string TextFrom(long position) => string.Concat(From(position).Select(static line => line.Text + "\n"));
}
