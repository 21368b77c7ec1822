using System.Formats.Asn1;
using System.Security.Cryptography;

namespace ClusterRas.Security;

/// <summary>Reads the serial numbers of X.509 revocation lists (RFC 5280, 5.1), which .NET can write but not enumerate.</summary>
/// <remarks>The file is local configuration, like the CA file, so its signature and dates are not checked.</remarks>
public static class RevocationList
{
    /// <summary>The serial numbers in all lists of a PEM file; none if there is no such file.</summary>
    public static HashSet<string> Read(string path)
    {
        HashSet<string> serials = [];
        if (!Path.Exists(path))
        {
            return serials;
        }

        var text = PemFiles.Text(path).AsSpan();
        var (expected, read) = (text.Count("-----BEGIN"), 0);
        try
        {
            for (
                ;
                PemEncoding.TryFind(text, out var pem) && text[pem.Label] is "X509 CRL";
                text = text[pem.Location.End..], read++
            )
            {
                Add(Convert.FromBase64String(text[pem.Base64Data].ToString()), serials);
            }
        }
        catch (AsnContentException)
        {
            read = 0;
        }

        return read > 0 && read == expected
            ? serials
            : throw new CredentialException(
                $"{path} is damaged or no revocation list; expected PEM blocks (BEGIN X509 CRL)"
            );
    }

    private static void Add(byte[] der, HashSet<string> serials)
    {
        // The list's sequences are the signature algorithm, the issuer and, if there are any, the entries.
        var list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        for (var sequences = 0; list.HasData; list.ReadEncodedValue())
        {
            if (list.PeekTag() == Asn1Tag.Sequence && ++sequences == 3)
            {
                for (var entries = list.ReadSequence(); entries.HasData; )
                {
                    serials.Add(Convert.ToHexStringLower(entries.ReadSequence().ReadIntegerBytes().Span));
                }

                return;
            }
        }
    }
}
