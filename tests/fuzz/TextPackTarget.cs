using ClusterRas.Evidence.Store;

namespace ClusterRas.Fuzz;

/// <summary>Any bytes list only bundles that lie within them, and yield only texts that match their digests.</summary>
internal static class TextPackTarget
{
    public static IEnumerable<byte[]> Seeds() =>
        [
            TextPack.Build([TextBundle.Plain("abc"u8.ToArray()), TextBundle.Plain("x"u8.ToArray())]),
            TextPack.Build([TextBundle.Compress(new byte[5000], "a trace\n"u8), TextBundle.Compress("x"u8, [])]),
        ];

    public static void Run(byte[] input)
    {
        foreach (var place in TextPack.ReadIndex(input, input.Length))
        {
            var bundle = new TextBundle(place.Texts, input.AsMemory(place.Offset, place.Length), place.IsCompressed);
            if (bundle.Unpack()?.Any(text => TextStore.DigestOf(text.Content.Span) != text.Texts[0].Digest) == true)
            {
                throw new InvalidOperationException("a text does not match its digest");
            }
        }

        if (TextPack.Parse(input) is { } bundles && !TextPack.Build(bundles).SequenceEqual(input))
        {
            throw new InvalidOperationException("a pack changes when it is written again");
        }
    }
}
