using System.Text;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>The newest lines of a stream. Two tails fit into one attachment. Not thread-safe.</summary>
internal sealed class LogTail
{
    private const int MaxLines = 2000;
    private const int MaxBytes = 120 * 1024;

    private readonly Queue<(string Text, long? Arrived)> lines = new();
    private int bytes;

    /// <summary>Lines that newer ones have pushed out.</summary>
    public long Dropped { get; private set; }

    /// <summary>Lines added so far.</summary>
    public long Position => Dropped + lines.Count;

    /// <param name="arrived">A timestamp; null: the line's age is unknown.</param>
    public void Add(string text, long? arrived)
    {
        lines.Enqueue((text, arrived));
        bytes += Encoding.UTF8.GetByteCount(text) + 1;
        while (lines.Count > MaxLines || bytes > MaxBytes)
        {
            bytes -= Encoding.UTF8.GetByteCount(lines.Dequeue().Text) + 1;
            Dropped++;
        }
    }

    public IEnumerable<(string Text, long? Arrived)> From(long position) =>
        lines.Skip((int)Math.Max(0, position - Dropped));

    public string TextFrom(long position) => string.Concat(From(position).Select(static line => line.Text + "\n"));
}
