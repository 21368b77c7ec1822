using System.Text;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>Cuts what a collector found to the limits of the log and the store.</summary>
public static class AttachmentBounds
{
    private const int MaxLabelBytes = 64;

    /// <summary>An attachment that reads back from the log unchanged.</summary>
    public static Attachment Fit(Attachment found) =>
        found with
        {
            Type = Head(found.Type, MaxLabelBytes),
            Source = Head(found.Source, MaxLabelBytes),
            State = Head(found.State, MaxLabelBytes),
            Signature = Head(found.Signature, MaxLabelBytes),
            Name = Head(found.Name),
            Summary = Head(found.Summary),
            Location = Head(found.Location),
            Cause = Head(found.Cause),
            Note = Head(found.Note),
            Size = Math.Max(0, found.Size),
            Sha256 = TextStore.IsDigest(found.Sha256) ? found.Sha256 : "",
            UnixMs = Math.Clamp(found.UnixMs, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()),
        };

    /// <summary>The start of a text, as valid Unicode.</summary>
    public static string Head(string text, int maxBytes = Attachment.MaxFieldBytes)
    {
        if (text.Length <= maxBytes && Ascii.IsValid(text))
        {
            return text;
        }

        var bytes = new byte[maxBytes];
        System.Text.Unicode.Utf8.FromUtf16(text, bytes, out _, out var length);
        return Encoding.UTF8.GetString(bytes, 0, length);
    }

    /// <summary>The end of a text in UTF-8, from the start of a line if one is near.</summary>
    public static byte[] Tail(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return bytes.Length <= Attachment.MaxTextBytes ? bytes : Tail(bytes).ToArray();
    }

    /// <inheritdoc cref="Tail(string)"/>
    public static ReadOnlySpan<byte> Tail(ReadOnlySpan<byte> text)
    {
        if (text.Length <= Attachment.MaxTextBytes)
        {
            return text;
        }

        var tail = text[^Attachment.MaxTextBytes..];
        var lineEnd = tail[..4096].IndexOf((byte)'\n');
        return tail[(lineEnd >= 0 ? lineEnd + 1 : tail.IndexOfAnyExceptInRange((byte)0x80, (byte)0xbf))..];
    }
}
