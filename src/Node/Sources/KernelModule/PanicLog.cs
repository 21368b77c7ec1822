using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Reassembles and decrypts the log of one panic. Not thread-safe.</summary>
internal sealed class PanicLog(UInt128 eventId, int length, byte[] bootKey)
{
    private const int BlockLength = 16;

    private readonly byte[]?[] pieces = new byte[(length + LogPiece.Length - 1) / LogPiece.Length][];

    /// <summary>Of the whole log, in bytes.</summary>
    public int Length => length;

    /// <summary>How many pieces have not come.</summary>
    public int Missing => pieces.Count(piece => piece is null);

    /// <summary>How many pieces the kernel sent.</summary>
    public int Count => pieces.Length;

    /// <summary>False: it is a copy, or belongs to a log of another length.</summary>
    public bool Add(LogPiece piece)
    {
        if (piece.LogLength != length || pieces[piece.Index] is not null)
        {
            return false;
        }

        pieces[piece.Index] = piece.Bytes;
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

    private static char[] Printable(ReadOnlySpan<byte> bytes)
    {
        var letters = new char[Encoding.UTF8.GetCharCount(bytes)];
        Encoding.UTF8.GetChars(bytes, letters);
        foreach (ref var letter in letters.AsSpan())
        {
            letter = char.IsControl(letter) && letter is not ('\n' or '\t') ? '\uFFFD' : letter;
        }

        return letters;
    }

    private IEnumerable<(int Start, int End)> Runs()
    {
        for (var first = 0; first < pieces.Length; first++)
        {
            var count = pieces.Skip(first).TakeWhile(piece => piece is not null).Count();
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
        var counters = new byte[pieces.Length * LogPiece.Length];
        for (var at = 0; at < counters.Length; at += BlockLength)
        {
            BinaryPrimitives.WriteUInt128BigEndian(
                counters.AsSpan(at),
                (eventId >> 32 << 32) | (uint)(at / BlockLength)
            );
        }

        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(bootKey, "clusterras log key 1"u8);
        var plain = aes.EncryptEcb(counters, PaddingMode.None);
        foreach (var (index, piece) in pieces.Index())
        {
            for (var at = 0; at < piece?.Length; at++)
            {
                plain[(index * LogPiece.Length) + at] ^= piece[at];
            }
        }

        return plain;
    }
}
