using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace ClusterRas.Security;

/// <summary>The contents of a node's TLS directory at one moment.</summary>
public sealed record NodeCertificate(
    string Directory,
    TrustStore Trust,
    X509Certificate2 Certificate,
    Credential Credential
)
{
    /// <summary>The certificate's file name.</summary>
    public const string CertificateFile = "node.crt";

    /// <summary>The key's file name.</summary>
    public const string KeyFile = "node.key";

    /// <summary>For handshakes. It names the CAs, so that browsers do not offer unrelated client certificates.</summary>
    public SslStreamCertificateContext Context { get; } =
        SslStreamCertificateContext.Create(
            Certificate,
            Trust.Authorities,
            offline: true,
            SslCertificateTrust.CreateForX509Collection(Trust.Authorities, sendTrustInHandshake: true)
        );

    /// <summary>See <see cref="TrustStore.Fingerprint"/>.</summary>
    public UInt128 Fingerprint { get; } = TrustStore.Fingerprint(Certificate);

    /// <summary>Reads and checks the files. Dates are not checked: a node whose clock is wrong at boot must still start.</summary>
    /// <exception cref="CredentialException">The files are unreadable, do not fit together, or are another node's.</exception>
    public static NodeCertificate Load(string directory, string cluster, string? node)
    {
        var trust = new TrustStore(directory, cluster);
        var path = Path.Combine(directory, CertificateFile);
        var certificate = PemFiles.KeyPair(path, Path.Combine(directory, KeyFile));
        try
        {
            var credential = trust.VerifyIssuer(certificate);
            credential.RequireNode(node);
            return new(directory, trust, certificate, credential);
        }
        catch (CredentialException error)
        {
            throw new CredentialException($"{path}: {error.Message}; install this node's bundle from rasctl init");
        }
    }
}
