using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Splits bytes into lines without terminal escapes or control characters, in constant memory. Not thread-safe.</summary>
/// <param name="onLine">Called once per line, empty ones included. The span is only valid during the call.</param>
public sealed partial class LineSplitter(Action<ReadOnlySpan<char>> onLine)
{
    /// <summary>The rest of a longer line is dropped.</summary>
    public const int MaxLineBytes = 8192;

    private static readonly SearchValues<byte> Plain = SearchValues.Create([
        (byte)'\t',
        .. Enumerable.Range(' ', 95).Except(['^']).Select(static code => (byte)code),
    ]);

    private byte[] pending = [];
    private char[] decoded = [];
    private int length;
    private bool isCut;
    private bool hasLineFeeds;
    private bool isAfterReturn;

    /// <summary>A lone CR ends a line too, as in a saved log. In a file with line feeds, one inside a user's message does not.</summary>
    public bool SplitsAtCarriageReturn { get; init; }

    /// <summary>Lines that were cut.</summary>
    public long LongLines { get; private set; }

    /// <summary>Lines with invalid UTF-8, or control characters other than terminal escapes.</summary>
    public long NoisyLines { get; private set; }

    // CSI, OSC and two-character sequences. conman's sanitize option writes ESC as "^[".
    [GeneratedRegex(@"(?:\e|\^\[)\[[0-?]*[ -/]*[@-~]|\e\][^\a\e]*\a|\e[ -/]*[0-Z\\-~]|[\r\uFEFF\u200B]|(?:\^M)+$")]
    private static partial Regex Escapes { get; }

    /// <summary>Splits a whole text.</summary>
    public static void Split(ReadOnlySpan<byte> bytes, Action<ReadOnlySpan<char>> onLine)
    {
        var splitter = new LineSplitter(onLine);
        splitter.Write(bytes);
        splitter.Flush();
    }

    /// <summary>Takes the next bytes, which may end anywhere.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        while ((bytes = EmitPlainLines(bytes)).IndexOf((byte)'\n') is >= 0 and var end)
        {
            hasLineFeeds = true;
            Take(bytes[..end]);
            Emit();
            bytes = bytes[(end + 1)..];
        }

        Take(bytes);
    }

    /// <summary>Delivers a last line that has no line break.</summary>
    public void Flush()
    {
        if (length > 0)
        {
            Emit();
        }
    }

    // Nearly every line is printable ASCII, and then one search both checks it and finds its end.
    private ReadOnlySpan<byte> EmitPlainLines(ReadOnlySpan<byte> bytes)
    {
        while (length == 0 && bytes.IndexOfAnyExcept(Plain) is >= 0 and var end && end <= decoded.Length)
        {
            var last = bytes[end] == '\r' ? end + 1 : end;
            if (last == bytes.Length || bytes[last] != '\n')
            {
                break;
            }

            (hasLineFeeds, isAfterReturn) = (true, false);
            Ascii.ToUtf16(bytes[..end], decoded, out _);
            onLine(decoded.AsSpan(0, end));
            bytes = bytes[(last + 1)..];
        }

        return bytes;
    }

    private void Take(ReadOnlySpan<byte> bytes)
    {
        while (SplitsAtCarriageReturn)
        {
            // Telnet and UTF-16 put a NUL after a CR.
            if (isAfterReturn && (bytes = bytes.TrimStart("\r\0"u8)) is [_, ..])
            {
                isAfterReturn = false;
                if (length > 0 && !(hasLineFeeds && MayBeFromUser()))
                {
                    Emit();
                }
            }

            if (bytes.IndexOf((byte)'\r') is not (>= 0 and var end))
            {
                break;
            }

            Keep(bytes[..end]);
            bytes = bytes[(end + 1)..];
            isAfterReturn = true;
        }

        Keep(bytes);
    }

    private bool MayBeFromUser()
    {
        var start = decoded.AsSpan(0, Encoding.Latin1.GetChars(pending.AsSpan(0, Math.Min(length, 256)), decoded));
        return LinePrefix.Parse(start).MayBeFromUser;
    }

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        var count = Math.Min(bytes.Length, MaxLineBytes - length);
        if (length + count > pending.Length)
        {
            Array.Resize(ref pending, Math.Min(MaxLineBytes, 2 * (length + count)));
            decoded = new char[pending.Length];
        }

        bytes[..count].CopyTo(pending.AsSpan(length));
        length += count;
        isCut |= count < bytes.Length;
    }

    private void Emit()
    {
        var bytes = pending.AsSpan(0, length).TrimEnd((byte)'\r');
        LongLines += isCut ? 1 : 0;
        (length, isCut, isAfterReturn) = (0, false, false);
        var isPlain = !bytes.ContainsAnyExcept(Plain);
        var line = decoded.AsSpan(0, Encoding.UTF8.GetChars(bytes, decoded));
        onLine(isPlain ? line : Clean(line));
    }

    private ReadOnlySpan<char> Clean(ReadOnlySpan<char> line)
    {
        var text = Escapes.Replace(line.ToString(), "");
        var count = 0;
        foreach (var letter in text)
        {
            if (letter == '\t' || !(char.IsControl(letter) || letter == '\uFFFD'))
            {
                decoded[count++] = letter is '\u00A0' or (>= '\u2000' and <= '\u200A') or '\u202F' ? ' ' : letter;
            }
        }

        NoisyLines += count < text.Length ? 1 : 0;
        return decoded.AsSpan(0, count);
    }
}
