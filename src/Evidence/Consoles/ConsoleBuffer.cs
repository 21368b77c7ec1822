using System.Text;

namespace ClusterRas.Evidence.Consoles;

/// <summary>The newest lines of one console, for live readers. Thread-safe; a slow reader misses lines and delays nobody.</summary>
public sealed class ConsoleBuffer
{
    /// <summary>Bytes kept.</summary>
    public const int Capacity = 32 * 1024;

    private readonly Lock gate = new();
    private readonly byte[] bytes = new byte[Capacity];

    // Random, so that a cursor from another buffer or process reads as a gap. JavaScript can represent it.
    private long start = Random.Shared.NextInt64(1, 1L << 52);
    private int length;

    /// <summary>Why no new lines can arrive; empty: they can.</summary>
    public string Problem { get; internal set; } = "";

    /// <summary>The log file or server that feeds it.</summary>
    public string Location { get; internal set; } = "";

    /// <summary>The lines after a cursor; all of them for cursor 0.</summary>
    public (string Text, long Cursor, bool HasGap) Read(long cursor)
    {
        lock (gate)
        {
            var isKnown = cursor >= start && cursor <= start + length;
            var from = isKnown ? (int)(cursor - start) : 0;
            return (Encoding.UTF8.GetString(bytes, from, length - from), start + length, cursor != 0 && !isKnown);
        }
    }

    internal void Append(ReadOnlySpan<char> line)
    {
        line = line[..Math.Min(line.Length, Capacity / 4)];
        var size = Encoding.UTF8.GetByteCount(line) + 1;
        lock (gate)
        {
            if (length + size > Capacity)
            {
                // Drop whole lines, and enough of them that copying is rare.
                var drop = Math.Min(length, Math.Max(length + size - Capacity, Capacity / 8));
                drop += bytes.AsSpan(drop - 1).IndexOf((byte)'\n');
                bytes.AsSpan(drop..length).CopyTo(bytes);
                (start, length) = (start + drop, length - drop);
            }

            length += Encoding.UTF8.GetBytes(line, bytes.AsSpan(length));
            bytes[length++] = (byte)'\n';
        }
    }
}
