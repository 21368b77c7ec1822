using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>A console session is the user's token, encrypted under the cluster key: valid on every node, but useless for the gRPC API.</summary>
/// <remarks>Browsers send cookies to every port of a host, so the cookie must not be the token itself.</remarks>
internal sealed class SessionTickets(NodeOptions options)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeaderBytes = NonceBytes + TagBytes;

    private readonly byte[] key = HMACSHA256.HashData(
        options.ClusterKeys[0].AsSpan(),
        "clusterras console session 1"u8
    );

    public string Create(string token)
    {
        var plain = Encoding.UTF8.GetBytes(token);
        var ticket = new byte[HeaderBytes + plain.Length].AsSpan();
        RandomNumberGenerator.Fill(ticket[..NonceBytes]);
        using var aes = new AesGcm(key, TagBytes);
        aes.Encrypt(ticket[..NonceBytes], plain, ticket[HeaderBytes..], ticket[NonceBytes..HeaderBytes]);
        return Base64Url.EncodeToString(ticket);
    }

    /// <summary>The token in a ticket; null: it is not one of this cluster's.</summary>
    public string? Open(string? text)
    {
        if (
            text is not { Length: < 2 * TrustStore.TokenCharsMax }
            || !Base64Url.IsValid(text, out var length)
            || length < HeaderBytes
        )
        {
            return null;
        }

        try
        {
            var ticket = Base64Url.DecodeFromChars(text).AsSpan();
            var plain = new byte[ticket.Length - HeaderBytes];
            using var aes = new AesGcm(key, TagBytes);
            aes.Decrypt(ticket[..NonceBytes], ticket[HeaderBytes..], ticket[NonceBytes..HeaderBytes], plain);
            return Encoding.UTF8.GetString(plain);
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            return null;
        }
    }
}
