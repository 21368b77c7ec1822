using System.Net.Security;
using System.Security.Authentication;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Security;

/// <summary>The order in which this process offers key exchange groups. A server normally takes the client's first.</summary>
/// <remarks>P-384 costs a server several times the rest of a handshake, and thousands of agents connect at once after a reboot.</remarks>
public static class KeyExchange
{
    private const int GroupsExtension = 10;

    private static readonly Lazy<bool> IsReordered = new(() =>
        CheapFirst(Offered()) is { } groups && OpenSsl.TryOfferGroups(groups)
    );

    /// <summary>From now on, offers X25519 or P-256 first if the host's policy has one of them. No group is added or left out.</summary>
    public static void PreferCheapGroups() => _ = IsReordered.Value;

    /// <summary>The groups that a new connection offers, by their numbers in TLS. OpenSSL has no call that lists them.</summary>
    public static int[] Offered()
    {
        using var sent = new MemoryStream();
        try
        {
            using var tls = new SslStream(sent, leaveInnerStreamOpen: true);
            tls.AuthenticateAsClient(new SslClientAuthenticationOptions { TargetHost = "" });
        }
        catch (Exception error) when (error is IOException or AuthenticationException)
        {
            // Nobody answers the ClientHello.
        }

        return sent.Length > 0 ? GroupsIn(sent.ToArray()) : [];
    }

    /// <summary>The groups as OpenSSL's list, with the cheap ones first.</summary>
    /// <returns>Null: the order stays. So it does with a post-quantum or unknown group, which must not lose its place.</returns>
    public static string? CheapFirst(int[] groups) =>
        groups is [var first, ..]
        && !IsCheap(first)
        && groups.Any(IsCheap)
        && groups.All(static group => NameOf(group) is not null)
            ? string.Join(':', groups.OrderBy(static group => !IsCheap(group)).Select(NameOf))
            : null;

    private static bool IsCheap(int group) => NameOf(group) is "X25519" or "P-256";

    private static string? NameOf(int group) =>
        group switch
        {
            23 => "P-256",
            24 => "P-384",
            25 => "P-521",
            29 => "X25519",
            30 => "X448",
            256 => "ffdhe2048",
            257 => "ffdhe3072",
            258 => "ffdhe4096",
            259 => "ffdhe6144",
            260 => "ffdhe8192",
            _ => null,
        };

    /// <summary>Reads this process's own ClientHello (RFC 8446, section 4.1.2).</summary>
    private static int[] GroupsIn(ReadOnlySpan<byte> record)
    {
        const int sessionIdAt = 43;
        const byte handshake = 0x16;
        if (record[0] != handshake)
        {
            return [];
        }

        // After the session id come the cipher suites, the compression methods and the length of the extensions.
        var rest = record[sessionIdAt..(5 + ReadUInt16BigEndian(record[3..]))];
        rest = rest[(1 + rest[0])..];
        rest = rest[(2 + ReadUInt16BigEndian(rest))..];
        rest = rest[(1 + rest[0] + 2)..];
        while (rest.Length >= 4 && 4 + ReadUInt16BigEndian(rest[2..]) is var length && length <= rest.Length)
        {
            if (ReadUInt16BigEndian(rest) == GroupsExtension)
            {
                return [.. rest[6..length].ToArray().Chunk(2).Select(static id => (int)ReadUInt16BigEndian(id))];
            }

            rest = rest[length..];
        }

        return [];
    }
}
