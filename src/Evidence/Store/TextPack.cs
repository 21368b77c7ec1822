using System.Buffers.Binary;
using System.Security.Cryptography;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>Where a text is in a pack.</summary>
internal readonly record struct PackedText(string Digest, int Offset, int Length);

/// <summary>A file of many texts, which costs one write and one fsync. It is never changed.</summary>
/// <remarks>Format 1, big-endian: "RASPACK", byte 1, the number of texts (4 bytes), each text's SHA-256 and length (4 bytes), then the texts.</remarks>
internal static class TextPack
{
    public const string Prefix = "pack-";

    private const int TextsMax = 1 << 16;
    private const int HeaderLength = 12;
    private const int RowLength = SHA256.HashSizeInBytes + sizeof(int);

    private static ReadOnlySpan<byte> Magic => "RASPACK\u0001"u8;

    /// <summary>The file's name and content, and where each text is.</summary>
    public static (string Name, byte[] Content, PackedText[] Texts) Build(
        IReadOnlyCollection<KeyValuePair<string, byte[]>> texts
    )
    {
        var indexLength = HeaderLength + (texts.Count * RowLength);
        var content = new byte[indexLength + texts.Sum(static text => text.Value.Length)];
        Magic.CopyTo(content);
        BinaryPrimitives.WriteInt32BigEndian(content.AsSpan(Magic.Length), texts.Count);
        var places = new List<PackedText>();
        var offset = indexLength;
        foreach (var (digest, text) in texts)
        {
            var row = content.AsSpan(HeaderLength + (places.Count * RowLength));
            Convert.FromHexString(digest).CopyTo(row);
            BinaryPrimitives.WriteInt32BigEndian(row[SHA256.HashSizeInBytes..], text.Length);
            text.CopyTo(content, offset);
            places.Add(new(digest, offset, text.Length));
            offset += text.Length;
        }

        return (Prefix + TextStore.DigestOf(content.AsSpan(0, indexLength)), content, [.. places]);
    }

    /// <summary>The texts that the file lists. Of a damaged file, those that are within it; their content is not checked.</summary>
    public static List<PackedText> ReadIndex(string path)
    {
        using var file = File.OpenHandle(path);
        var (header, fileLength) = (new byte[HeaderLength], Math.Min(RandomAccess.GetLength(file), int.MaxValue));
        var isPack = RandomAccess.Read(file, header, 0) == HeaderLength && header.StartsWith(Magic);
        var count = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(Magic.Length));
        var rows = new byte[isPack && count is > 0 and <= TextsMax ? count * RowLength : 0];
        var places = new List<PackedText>();
        if (RandomAccess.Read(file, rows, HeaderLength) < rows.Length)
        {
            return places;
        }

        var offset = HeaderLength + rows.Length;
        foreach (var row in rows.Chunk(RowLength))
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(row.AsSpan(SHA256.HashSizeInBytes));
            if (length is < 0 or > Attachment.MaxTextBytes || (long)offset + length > fileLength)
            {
                break;
            }

            places.Add(new(Convert.ToHexStringLower(row, 0, SHA256.HashSizeInBytes), offset, length));
            offset += length;
        }

        return places;
    }

    /// <summary>Null: it is damaged.</summary>
    public static byte[]? Read(string path, PackedText place)
    {
        using var file = File.OpenHandle(path);
        var text = new byte[place.Length];
        var isWhole = RandomAccess.Read(file, text, place.Offset) == text.Length;
        return isWhole && TextStore.DigestOf(text) == place.Digest ? text : null;
    }
}
