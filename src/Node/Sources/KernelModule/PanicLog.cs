using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Reassembles and decrypts the log of one panic. Not thread-safe.</summary>
internal sealed class PanicLog : IDisposable
{
    /// <summary>This many pieces at the end of a log hold an oops and the panic that follows it.</summary>
    public const int TailPieces = 12;

    private const int BlockLength = 16;

    private static readonly SearchValues<char> Controls = SearchValues.Create([
        .. Enumerable.Range(0, 0xa0).Select(code => (char)code).Where(char.IsControl).Except(['\n', '\t']),
    ]);

    private readonly UInt128 eventId;
    private readonly int length;
    private readonly byte[] bootKey;
    private readonly bool[] isHere;
    private readonly int firstKept;
    private readonly NativeBuffer kept;

    /// <param name="isTailOnly">There is no room for the pieces before its tail.</param>
    public PanicLog(UInt128 eventId, int length, byte[] bootKey, bool isTailOnly = false)
    {
        (this.eventId, this.length, this.bootKey) = (eventId, length, bootKey);
        isHere = new bool[(length + LogPiece.Length - 1) / LogPiece.Length];
        firstKept = isTailOnly ? Math.Max(0, Count - TailPieces) : 0;
        Missing = Count;
        kept = new(Size);
    }

    /// <summary>The memory that it takes, in bytes.</summary>
    public int Size => (Count - firstKept) * LogPiece.Length;

    /// <summary>How many pieces it lacks.</summary>
    public int Missing { get; private set; }

    /// <summary>How many of those it has no room for.</summary>
    public int Dropped => firstKept;

    /// <summary>How many pieces the kernel sent.</summary>
    public int Count => isHere.Length;

    /// <summary>False: it is a copy, is dropped, or belongs to a log of another length.</summary>
    public bool Add(LogPiece piece)
    {
        if (piece.LogLength != length || piece.Index < firstKept || isHere[piece.Index])
        {
            return false;
        }

        piece.Bytes.CopyTo(kept.Span[((piece.Index - firstKept) * LogPiece.Length)..]);
        isHere[piece.Index] = true;
        Missing--;
        return true;
    }

    /// <summary>The whole lines that have come, with a line in place of each gap; and the part after the last gap.</summary>
    public (string Text, string AfterLastGap) Read()
    {
        var plain = Decrypt();
        var text = new StringBuilder(length);
        var (done, afterLastGap) = (0, 0);
        foreach (var (start, end) in Runs())
        {
            // A cut line could name the wrong function.
            var run = plain.AsSpan(start..end);
            var skipped = start == 0 ? 0 : run.IndexOf((byte)'\n') + 1;
            var lines = run[skipped..(end == length ? run.Length : run.LastIndexOf((byte)'\n') + 1)];
            if (!lines.IsEmpty)
            {
                MarkGap(start + skipped);
                text.Append(Printable(lines));
                done += lines.Length;
            }
        }

        MarkGap(length);
        var whole = text.ToString();
        return (whole, whole[afterLastGap..]);

        void MarkGap(int until)
        {
            if (until > done)
            {
                text.Append(FormattableString.Invariant($"** {until - done} bytes lost **\n"));
                (done, afterLastGap) = (until, text.Length);
            }
        }
    }

    public void Dispose() => kept.Dispose();

    private static char[] Printable(ReadOnlySpan<byte> bytes)
    {
        var letters = new char[Encoding.UTF8.GetCharCount(bytes)];
        Encoding.UTF8.GetChars(bytes, letters);
        letters.AsSpan().ReplaceAny(Controls, '\uFFFD');
        return letters;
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
    private byte[] Decrypt()
    {
        var plain = new byte[Count * LogPiece.Length];
        for (var at = 0; at < plain.Length; at += BlockLength)
        {
            BinaryPrimitives.WriteUInt128BigEndian(plain.AsSpan(at), (eventId >> 32 << 32) | (uint)(at / BlockLength));
        }

        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(bootKey, "clusterras log key 1"u8);
        aes.EncryptEcb(plain, plain, PaddingMode.None);
        var stream = MemoryMarshal.Cast<byte, Vector<byte>>(plain.AsSpan(firstKept * LogPiece.Length));
        var encrypted = MemoryMarshal.Cast<byte, Vector<byte>>(kept.Span);
        for (var at = 0; at < stream.Length; at++)
        {
            stream[at] ^= encrypted[at];
        }

        GC.KeepAlive(kept);
        return plain;
    }
}
