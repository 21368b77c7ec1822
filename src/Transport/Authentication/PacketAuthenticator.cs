using System.Buffers.Binary;
using System.Collections;
using System.Security.Cryptography;

namespace ClusterRas.Transport;

/// <summary>The result of checking a packet.</summary>
public enum PacketCheck
{
    /// <summary>From the peer, and new.</summary>
    Accepted,

    /// <summary>Not signed with a key of this link.</summary>
    Forged,

    /// <summary>Replayed, or sent before the peer had heard this process. Normal for the first packet after a start.</summary>
    Stale,
}

/// <summary>Signs and verifies the packets of one end of a link. Replay protection needs neither clocks nor stored state.</summary>
/// <remarks>
/// The trailer has four little-endian 64-bit numbers: the sender's random epoch, its counter, its challenge, and the last challenge it saw.
/// HMAC-SHA256 of everything before, cut to 16 bytes, follows. Within an epoch each counter is accepted once. A new epoch is accepted only
/// with the receiver's current challenge, which then changes, so packets from before a restart of either end stay invalid.
/// </remarks>
public sealed class PacketAuthenticator
{
    /// <summary>What <see cref="Sign"/> appends.</summary>
    public const int TrailerBytes = 48;

    private const int MacBytes = 16;
    private const int Window = 2048;

    private readonly Lock gate = new();
    private readonly byte[] sendKey;
    private readonly byte[][] receiveKeys;
    private readonly BitArray seen = new(Window);
    private readonly ulong epoch = Nonce();
    private ulong challenge = Nonce();
    private ulong sent;
    private ulong peerEpoch;
    private ulong peerChallenge;
    private ulong highest;
    private (ulong Counter, ulong Challenge) epochStart;

    internal PacketAuthenticator(byte[] sendKey, byte[][] receiveKeys) =>
        (this.sendKey, this.receiveKeys) = (sendKey, receiveKeys);

    /// <summary>Appends the trailer to the first <paramref name="length"/> bytes, and returns the new length.</summary>
    public int Sign(Span<byte> buffer, int length)
    {
        var packet = buffer[..(length + TrailerBytes)];
        var trailer = packet[length..];
        lock (gate)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(trailer, epoch);
            BinaryPrimitives.WriteUInt64LittleEndian(trailer[8..], ++sent);
            BinaryPrimitives.WriteUInt64LittleEndian(trailer[16..], challenge);
            BinaryPrimitives.WriteUInt64LittleEndian(trailer[24..], peerChallenge);
        }

        Span<byte> mac = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(sendKey, packet[..^MacBytes], mac);
        mac[..MacBytes].CopyTo(packet[^MacBytes..]);
        return packet.Length;
    }

    /// <summary>Checks a packet with its trailer.</summary>
    public PacketCheck Verify(ReadOnlySpan<byte> packet)
    {
        if (packet.Length < TrailerBytes || !HasValidMac(packet))
        {
            return PacketCheck.Forged;
        }

        var trailer = packet[^TrailerBytes..];
        var from = BinaryPrimitives.ReadUInt64LittleEndian(trailer);
        var counter = BinaryPrimitives.ReadUInt64LittleEndian(trailer[8..]);
        var echo = BinaryPrimitives.ReadUInt64LittleEndian(trailer[24..]);
        lock (gate)
        {
            // A packet that was overtaken by the epoch's first must carry the same proof of freshness.
            if (
                from == peerEpoch
                && ((counter < epochStart.Counter && echo != epochStart.Challenge) || !TryCount(counter))
            )
            {
                return PacketCheck.Stale;
            }

            peerChallenge = BinaryPrimitives.ReadUInt64LittleEndian(trailer[16..]);
            if (from != peerEpoch)
            {
                if (echo != challenge)
                {
                    return PacketCheck.Stale;
                }

                (peerEpoch, epochStart, highest, challenge) = (from, (counter, echo), counter, Nonce());
                seen.SetAll(false);
                seen[(int)(counter % Window)] = true;
            }

            return PacketCheck.Accepted;
        }
    }

    private bool TryCount(ulong counter)
    {
        if (counter > highest)
        {
            for (var back = 0UL; back < Math.Min(counter - highest, Window); back++)
            {
                seen[(int)((counter - back) % Window)] = false;
            }

            highest = counter;
        }

        if (highest - counter >= Window || seen[(int)(counter % Window)])
        {
            return false;
        }

        seen[(int)(counter % Window)] = true;
        return true;
    }

    private bool HasValidMac(ReadOnlySpan<byte> packet)
    {
        Span<byte> mac = stackalloc byte[HMACSHA256.HashSizeInBytes];
        foreach (var key in receiveKeys)
        {
            HMACSHA256.HashData(key, packet[..^MacBytes], mac);
            if (CryptographicOperations.FixedTimeEquals(mac[..MacBytes], packet[^MacBytes..]))
            {
                return true;
            }
        }

        return false;
    }

    private static ulong Nonce() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) | 1;
}
