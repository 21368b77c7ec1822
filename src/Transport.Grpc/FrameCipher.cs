using System.Buffers.Binary;
using System.Security.Cryptography;
using Grpc.Core;

namespace ClusterRas.Transport.Grpc;

/// <summary>Encrypts or decrypts the frames that one end of a connection sends as datagrams, with AES-256-GCM. Thread-safe.</summary>
/// <remarks>The receiving end makes a new key for each connection, and sends it in the headers of the frame stream. So a counter is a
/// safe nonce. A sealed frame is the nonce, the ciphertext and the tag. The datagram's signature protects against replays.</remarks>
internal sealed class FrameCipher : IDisposable
{
    public const int OverheadBytes = NonceBytes + TagBytes;

    private const string Header = "clusterras-datagram-key-bin";
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly Lock gate = new();
    private AesGcm? aes;
    private ulong sealedCount;

    private FrameCipher(byte[] key) => aes = new(key, TagBytes);

    /// <summary>Headers with a new key, which invite the peer to send frames as datagrams.</summary>
    public static Metadata NewOffer() => new() { { Header, RandomNumberGenerator.GetBytes(KeyBytes) } };

    /// <returns>Null if the headers have no key.</returns>
    public static FrameCipher? Of(Metadata headers) =>
        headers.GetValueBytes(Header) is { Length: KeyBytes } key ? new(key) : null;

    /// <param name="into">Longer than the frame by <see cref="OverheadBytes"/>.</param>
    /// <returns>False if the connection has ended.</returns>
    public bool TrySeal(ReadOnlySpan<byte> frame, Span<byte> into)
    {
        lock (gate)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(into, ++sealedCount);
            into[sizeof(ulong)..NonceBytes].Clear();
            aes?.Encrypt(into[..NonceBytes], frame, into[NonceBytes..^TagBytes], into[^TagBytes..]);
            return aes is not null;
        }
    }

    /// <param name="frame">Shorter than the bytes by <see cref="OverheadBytes"/>.</param>
    /// <returns>False if the bytes were not sealed with this key, or the connection has ended.</returns>
    public bool TryOpen(ReadOnlySpan<byte> bytes, Span<byte> frame)
    {
        lock (gate)
        {
            try
            {
                aes?.Decrypt(bytes[..NonceBytes], bytes[NonceBytes..^TagBytes], bytes[^TagBytes..], frame);
                return aes is not null;
            }
            catch (AuthenticationTagMismatchException)
            {
                return false;
            }
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            aes?.Dispose();
            aes = null;
        }
    }
}
