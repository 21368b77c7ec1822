using System.Security.Cryptography;
using ClusterRas.Protocol;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Evidence.Store;

/// <summary>Where a bundle is in a pack.</summary>
internal sealed record PackedBundle(IReadOnlyList<BundledText> Texts, int Offset, int Length, bool IsCompressed);

/// <summary>A file of many texts, which costs one write and one fsync. It is never changed.</summary>
/// <remarks>Format 1 has plain texts, and format 2 has Zstandard frames. docs/internals/formats.md describes both.</remarks>
public static class TextPack
{
    internal const string Prefix = "pack-";

    /// <summary>What a text adds to a pack's index, at most.</summary>
    public const int RowLengthMax = LengthAt + (2 * sizeof(int));

    private const byte PlainFormat = 1;
    private const byte CompressedFormat = 2;
    private const int TextsMax = 1 << 16;
    private const int HeaderLength = 12;
    private const int LengthAt = SHA256.HashSizeInBytes;
    private const int FrameLengthAt = LengthAt + sizeof(int);

    // Text that cannot be compressed grows slightly.
    private const int FrameLengthMax = (TextBundle.TextsMax + 1) * Attachment.MaxTextBytes;

    private static ReadOnlySpan<byte> Magic => "RASPACK"u8;

    /// <summary>The content of a pack. It has format 1 unless a bundle is compressed.</summary>
    public static byte[] Build(IReadOnlyCollection<TextBundle> bundles)
    {
        var isCompressed = bundles.Any(static bundle => bundle.IsCompressed);
        bundles = isCompressed ? [.. bundles.Select(static bundle => bundle.Compress())] : bundles;
        var (count, rowLength) = (bundles.Sum(static bundle => bundle.Texts.Count), RowLength(isCompressed));
        var (row, offset) = (HeaderLength, HeaderLength + (count * rowLength));
        var content = new byte[offset + bundles.Sum(static bundle => bundle.Content.Length)];
        Magic.CopyTo(content);
        content[Magic.Length] = isCompressed ? CompressedFormat : PlainFormat;
        WriteInt32BigEndian(content.AsSpan(Magic.Length + 1), count);
        foreach (var bundle in bundles)
        {
            if (isCompressed)
            {
                WriteInt32BigEndian(content.AsSpan(row + FrameLengthAt), bundle.Content.Length);
            }

            foreach (var text in bundle.Texts)
            {
                Convert.FromHexString(text.Digest).CopyTo(content, row);
                WriteInt32BigEndian(content.AsSpan(row + LengthAt), text.Length);
                row += rowLength;
            }

            bundle.Content.CopyTo(content.AsMemory(offset));
            offset += bundle.Content.Length;
        }

        return content;
    }

    /// <summary>The bundles of a pack that is in memory, which they keep. Null: some of it is damaged.</summary>
    public static List<TextBundle>? Parse(ReadOnlyMemory<byte> pack)
    {
        var places = ReadIndex(pack.Span, pack.Length);
        var bundles = places.ConvertAll(place => new TextBundle(
            place.Texts,
            pack.Slice(place.Offset, place.Length),
            place.IsCompressed
        ));
        var isWhole =
            places is [.., var last]
            && last.Offset + last.Length == pack.Length
            && places.Sum(static place => place.Texts.Count) == CountOf(pack.Span);
        return isWhole && bundles.TrueForAll(static bundle => bundle.IsIntact()) ? bundles : null;
    }

    internal static string NameOf(ReadOnlySpan<byte> pack) => Prefix + TextStore.DigestOf(pack[..IndexLength(pack)]);

    /// <summary>The bundles that the file lists. Of a damaged file, those that are within it; their content is not checked.</summary>
    internal static List<PackedBundle> ReadIndex(string path)
    {
        using var file = File.OpenHandle(path);
        var header = new byte[HeaderLength];
        var index = new byte[IndexLength(header.AsSpan(0, RandomAccess.Read(file, header, 0)))];
        var fileLength = (int)Math.Min(RandomAccess.GetLength(file), int.MaxValue);
        return ReadIndex(index.AsSpan(0, RandomAccess.Read(file, index, 0)), fileLength);
    }

    /// <param name="start">The pack, at least to the end of its index.</param>
    internal static List<PackedBundle> ReadIndex(ReadOnlySpan<byte> start, int packLength)
    {
        var (places, offset) = (new List<PackedBundle>(), IndexLength(start));
        if (offset == 0 || offset > start.Length)
        {
            return places;
        }

        var isCompressed = start[Magic.Length] == CompressedFormat;
        var rows = start[HeaderLength..offset];
        while (!rows.IsEmpty)
        {
            var length = ReadInt32BigEndian(rows[(isCompressed ? FrameLengthAt : LengthAt)..]);
            var texts = TakeTexts(ref rows, isCompressed);
            if (
                length is < 0 or > FrameLengthMax
                || (long)offset + length > packLength
                || texts.Count > TextBundle.TextsMax
                || texts.Exists(static text => text.Length is < 0 or > Attachment.MaxTextBytes)
            )
            {
                break;
            }

            places.Add(new(texts, offset, length, isCompressed));
            offset += length;
        }

        return places;
    }

    /// <summary>Its texts as plain bundles. Null: it is damaged.</summary>
    internal static TextBundle[]? Read(string path, PackedBundle place)
    {
        using var file = File.OpenHandle(path);
        var content = new byte[place.Length];
        var isWhole = RandomAccess.Read(file, content, place.Offset) == content.Length;
        return isWhole ? new TextBundle(place.Texts, content, place.IsCompressed).Unpack() : null;
    }

    private static int CountOf(ReadOnlySpan<byte> header) => ReadInt32BigEndian(header[(Magic.Length + 1)..]);

    private static int RowLength(bool isCompressed) => isCompressed ? RowLengthMax : FrameLengthAt;

    /// <summary>With the header. Zero: it is no pack.</summary>
    private static int IndexLength(ReadOnlySpan<byte> start) =>
        start.Length >= HeaderLength
        && start.StartsWith(Magic)
        && start[Magic.Length] is PlainFormat or CompressedFormat
        && CountOf(start) is > 0 and <= TextsMax and var count
            ? HeaderLength + (count * RowLength(start[Magic.Length] == CompressedFormat))
            : 0;

    /// <summary>Takes the rows of one bundle. A row without a frame of its own continues the one before it.</summary>
    private static List<BundledText> TakeTexts(ref ReadOnlySpan<byte> rows, bool isCompressed)
    {
        var texts = new List<BundledText>(TextBundle.TextsMax);
        do
        {
            texts.Add(new(Convert.ToHexStringLower(rows[..LengthAt]), ReadInt32BigEndian(rows[LengthAt..])));
            rows = rows[RowLength(isCompressed)..];
        } while (isCompressed && !rows.IsEmpty && ReadInt32BigEndian(rows[FrameLengthAt..]) == 0);

        return texts;
    }
}
