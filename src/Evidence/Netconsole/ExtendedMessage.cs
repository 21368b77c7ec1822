using System.Globalization;
using System.Text;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Evidence.Netconsole;

/// <summary>One record of extended netconsole, assembled from its fragments.</summary>
internal sealed class ExtendedMessage(LinePrefix header, string caller, int length, long arrivedMs)
{
    // The kernel escapes NUL, so a zero byte is one that has not arrived.
    private readonly byte[] body = new byte[length];

    public long Microseconds { get; } = header.Microseconds ?? 0;

    public long ArrivedMs => arrivedMs;

    public int Length => body.Length;

    public bool IsComplete => !body.AsSpan().Contains((byte)0);

    /// <returns>False: it already had these bytes.</returns>
    public bool Add(int offset, ReadOnlySpan<byte> fragment)
    {
        var isNew = fragment.IsEmpty || !body.AsSpan(offset).StartsWith(fragment);
        fragment.CopyTo(body.AsSpan(offset));
        return isNew;
    }

    /// <summary>Writes it as a serial console would, but marks what user space wrote with its priority.</summary>
    public void WriteTo(LineSplitter lines)
    {
        var priority = header.Priority >= 8 ? $"<{header.Priority}>" : "";
        var by = caller.Length > 0 ? $"[{caller, 6}]" : "";
        var prefix = Encoding.ASCII.GetBytes(
            $"{priority}[{Microseconds / 1_000_000, 5}.{Microseconds % 1_000_000:D6}]{by} "
        );

        // The first real line break starts the dictionary.
        var text = Unescape(body.AsSpan(0, Array.IndexOf(body, (byte)'\n') is >= 0 and var end ? end : body.Length));
        foreach (var line in text.Split((byte)'\n'))
        {
            lines.Write(prefix);
            lines.Write(text[line]);
            lines.Flush();
        }
    }

    private static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> text)
    {
        var plain = new byte[text.Length];
        var count = 0;
        for (var at = 0; at < text.Length; at++)
        {
            if (
                text[at..] is [(byte)'\\', (byte)'x', _, _, ..]
                && byte.TryParse(
                    text.Slice(at + 2, 2),
                    NumberStyles.AllowHexSpecifier,
                    CultureInfo.InvariantCulture,
                    out var code
                )
            )
            {
                plain[count++] = code;
                at += 3;
            }
            else if (text[at] != 0)
            {
                plain[count++] = text[at];
            }
        }

        return plain.AsSpan(0, count);
    }
}
