using System.Buffers.Binary;

namespace ClusterRas.E2e.Fixture;

/// <summary>
/// A tagged switch port, for hosts whose kernel has no 802.1Q support. QEMU redirects one NIC's frames through it.
/// Frames from the guest without the right tag are dropped.
/// </summary>
internal static class VlanPort
{
    public const byte Id = 42;
    private const int TagOffset = 12;

    private static ReadOnlySpan<byte> Tag => [0x81, 0x00, 0x00, Id];

    public static Task RunAsync(Stream guest, Stream network) =>
        Task.WhenAll(CopyAsync(guest, network, RemoveTag), CopyAsync(network, guest, AddTag));

    private static byte[] AddTag(byte[] frame) => [.. frame[..TagOffset], .. Tag, .. frame[TagOffset..]];

    private static byte[]? RemoveTag(byte[] frame) =>
        frame.AsSpan(TagOffset).StartsWith(Tag) ? [.. frame[..TagOffset], .. frame[(TagOffset + Tag.Length)..]] : null;

    // QEMU's stream back end puts a big-endian length before each frame.
    private static async Task CopyAsync(Stream from, Stream to, Func<byte[], byte[]?> rewrite)
    {
        var length = new byte[4];
        try
        {
            while (true)
            {
                await from.ReadExactlyAsync(length);
                var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
                await from.ReadExactlyAsync(frame);
                if (rewrite(frame) is { } rewritten)
                {
                    BinaryPrimitives.WriteInt32BigEndian(length, rewritten.Length);
                    await to.WriteAsync((byte[])[.. length, .. rewritten]);
                }
            }
        }
        catch (IOException)
        {
            // QEMU has exited.
        }
    }
}
