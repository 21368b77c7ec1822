using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Reassembles and decrypts the log of one panic. Not thread-safe.</summary>
internal sealed class PanicLog(UInt128 eventId, int length, byte[] bootKey) : IDisposable
{
    private const int BlockLength = 16;

    private static readonly SearchValues<byte> PrintableAscii = SearchValues.Create([
        .. "\n\t"u8,
        .. Enumerable.Range(' ', 95).Select(static code => (byte)code),
    ]);

    private readonly bool[] isHere = new bool[LogPiece.CountOf(length)];
    private readonly NativeBuffer encrypted = new(LogPiece.CountOf(length) * LogPiece.Length);

    /// <summary>How many pieces it lacks.</summary>
    public int Missing => isHere.AsSpan().Count(false);

    /// <summary>How many pieces the kernel sent.</summary>
    public int Count => isHere.Length;

    /// <summary>Takes the datagram of a piece. False: it is none, is a copy, or belongs to another log.</summary>
    public bool Add(ReadOnlySpan<byte> datagram)
    {
        if (
            LogPiece.Parse(datagram) is not { } piece
            || (piece.Event.Nonce, piece.LogLength) != (eventId, length)
            || isHere[piece.Index]
            || !KernelDatagram.TryReadBody(datagram, out var body)
        )
        {
            return false;
        }

        body.CopyTo(encrypted.Span[(piece.Index * LogPiece.Length)..]);
        return isHere[piece.Index] = true;
    }

    /// <summary>Writes the whole lines that have come as UTF-8, with a line in place of each gap.</summary>
    /// <returns>Where in the text the part after the last gap starts.</returns>
    public int Read(ArrayBufferWriter<byte> text)
    {
        using var plain = Decrypt();
        var (done, afterLastGap) = (0, 0);
        foreach (var (start, end) in Runs())
        {
            // A cut line could name the wrong function.
            var run = plain.Span[start..end];
            var skipped = start == 0 ? 0 : run.IndexOf((byte)'\n') + 1;
            var lines = run[skipped..(end == length ? run.Length : run.LastIndexOf((byte)'\n') + 1)];
            if (!lines.IsEmpty)
            {
                MarkGap(start + skipped);
                WritePrintable(lines, text);
                done += lines.Length;
            }
        }

        MarkGap(length);
        return afterLastGap;

        void MarkGap(int until)
        {
            if (until > done)
            {
                Encoding.UTF8.GetBytes(FormattableString.Invariant($"** {until - done} bytes lost **\n"), text);
                (done, afterLastGap) = (until, text.WrittenCount);
            }
        }
    }

    public void Dispose() => encrypted.Dispose();

    /// <summary>Replaces control characters and invalid UTF-8.</summary>
    private static void WritePrintable(ReadOnlySpan<byte> bytes, ArrayBufferWriter<byte> text)
    {
        while (bytes.IndexOfAnyExcept(PrintableAscii) is >= 0 and var at)
        {
            text.Write(bytes[..at]);
            var isValid = Rune.DecodeFromUtf8(bytes[at..], out var letter, out var count) == OperationStatus.Done;
            text.Write(isValid && !Rune.IsControl(letter) ? bytes.Slice(at, count) : "\uFFFD"u8);
            bytes = bytes[(at + count)..];
        }

        text.Write(bytes);
    }

    private IEnumerable<(int Start, int End)> Runs()
    {
        for (var first = 0; first < Count; first++)
        {
            var count = isHere.Skip(first).TakeWhile(here => here).Count();
            if (count > 0)
            {
                yield return (first * LogPiece.Length, Math.Min(length, (first + count) * LogPiece.Length));
                first += count;
            }
        }
    }

    /// <summary>AES-256-CTR. The counter block is the first 12 bytes of the event id and the block's number.</summary>
    private NativeBuffer Decrypt()
    {
        var buffer = new NativeBuffer(encrypted.Span.Length);
        var plain = buffer.Span;
        for (var at = 0; at < plain.Length; at += BlockLength)
        {
            BinaryPrimitives.WriteUInt128BigEndian(plain[at..], (eventId >> 32 << 32) | (uint)(at / BlockLength));
        }

        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(bootKey, "clusterras log key 1"u8);
        aes.EncryptEcb(plain, plain, PaddingMode.None);
        var stream = MemoryMarshal.Cast<byte, Vector<byte>>(plain);
        var pieces = MemoryMarshal.Cast<byte, Vector<byte>>(encrypted.Span);
        for (var at = 0; at < stream.Length; at++)
        {
            stream[at] ^= pieces[at];
        }

        GC.KeepAlive(encrypted);
        return buffer;
    }
}
