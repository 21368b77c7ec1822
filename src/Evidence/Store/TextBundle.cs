using System.Buffers;
using System.IO.Compression;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>One text of a <see cref="TextBundle"/>.</summary>
public readonly record struct BundledText(string Digest, int Length)
{
    /// <summary>The attachment with this text.</summary>
    public Attachment AddTo(Attachment attachment) => attachment with { Size = Length, Sha256 = Digest };
}

/// <summary>What is stored and copied as one: a plain text, or one or two texts in a Zstandard frame.</summary>
/// <remarks>A stack trace repeats lines of its log, so it takes only a few bytes in the same frame.</remarks>
public sealed class TextBundle
{
    internal const int TextsMax = 2;

    private const int Quality = 1;

    // The window spans both texts.
    private const int WindowLog = 19;

    internal TextBundle(IReadOnlyList<BundledText> texts, ReadOnlyMemory<byte> content, bool isCompressed) =>
        (Texts, Content, IsCompressed) = (texts, content, isCompressed);

    public IReadOnlyList<BundledText> Texts { get; }

    /// <summary>The text, or the frame.</summary>
    public ReadOnlyMemory<byte> Content { get; }

    public bool IsCompressed { get; }

    /// <summary>It keeps the memory.</summary>
    public static TextBundle Plain(ReadOnlyMemory<byte> text) => new([Describe(text.Span)], text, isCompressed: false);

    /// <summary>Each text has at most <see cref="Attachment.MaxTextBytes"/>.</summary>
    /// <param name="second">Empty: there is only one.</param>
    public static TextBundle Compress(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second) =>
        new(
            second.IsEmpty ? [Describe(first)] : [Describe(first), Describe(second)],
            Encode(first, second),
            isCompressed: true
        );

    /// <summary>The same texts in a frame.</summary>
    public TextBundle Compress() => IsCompressed ? this : new(Texts, Encode(Content.Span, []), isCompressed: true);

    /// <summary>The texts in the form that every server of a cluster at this feature level can read.</summary>
    /// <exception cref="IOException">It is damaged.</exception>
    public TextBundle[] AtLevel(int featureLevel) =>
        featureLevel >= FeatureLevels.CompressedTexts ? [Compress()]
        : IsCompressed ? Unpack() ?? throw new IOException("a compressed text is damaged")
        : [this];

    /// <summary>Each text as a plain bundle, after checking it against its digest.</summary>
    /// <returns>Null: it is damaged.</returns>
    public TextBundle[]? Unpack()
    {
        var content = new byte[UnpackedLength()];
        if (!TryDecode(content))
        {
            return null;
        }

        var (plain, start) = (new TextBundle[Texts.Count], 0);
        foreach (var (at, text) in Texts.Index())
        {
            plain[at] = new([text], content.AsMemory(start, text.Length), isCompressed: false);
            start += text.Length;
        }

        return plain;
    }

    /// <summary>Whether the texts match their digests.</summary>
    public bool IsIntact()
    {
        var length = UnpackedLength();
        var buffer = ArrayPool<byte>.Shared.Rent(length);
        var isIntact = TryDecode(buffer.AsSpan(0, length));
        ArrayPool<byte>.Shared.Return(buffer);
        return isIntact;
    }

    private static BundledText Describe(ReadOnlySpan<byte> text) => new(TextStore.DigestOf(text), text.Length);

    private static byte[] Encode(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        var length = first.Length + second.Length;
        var buffer = ArrayPool<byte>.Shared.Rent(length + (int)ZstandardEncoder.GetMaxCompressedLength(length));
        first.CopyTo(buffer);
        second.CopyTo(buffer.AsSpan(first.Length));
        var room = buffer.AsSpan(length);
        var frame = ZstandardEncoder.TryCompress(buffer.AsSpan(0, length), room, out var written, Quality, WindowLog)
            ? room[..written].ToArray()
            : throw new InvalidOperationException("Zstandard could not compress a text.");
        ArrayPool<byte>.Shared.Return(buffer);
        return frame;
    }

    private int UnpackedLength() => Texts.Sum(static text => text.Length);

    private bool TryDecode(Span<byte> content)
    {
        var isWhole = IsCompressed
            ? ZstandardDecoder.TryDecompress(Content.Span, content, out var written) && written == content.Length
            : Content.Span.TryCopyTo(content);
        foreach (var text in Texts)
        {
            isWhole = isWhole && TextStore.DigestOf(content[..text.Length]) == text.Digest;
            content = content[text.Length..];
        }

        return isWhole;
    }
}
