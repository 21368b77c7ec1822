using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ClusterRas.Master.Http;

/// <summary>The contents of a client's TLS files at one moment. Comparing two detects a rotation.</summary>
internal sealed record ClientTls(HttpClientSettings Settings, string? Ca, string? Certificate, string? Key)
{
    public static ClientTls Read(HttpClientSettings settings) =>
        new(settings, settings.Ca?.Read(), settings.Certificate?.Read(), settings.Key?.Read());

    public override string ToString() => nameof(ClientTls);

    public SslClientAuthenticationOptions ToOptions()
    {
        var options = new SslClientAuthenticationOptions();
        if (Ca is not null)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(Parse(Ca, Settings.Ca));
        }

        if (Certificate is not null)
        {
            var chain = Parse(Certificate, Settings.Certificate);
            try
            {
                options.ClientCertificateContext = SslStreamCertificateContext.Create(
                    X509Certificate2.CreateFromPem(Certificate, Key ?? Certificate),
                    chain,
                    offline: true
                );
            }
            catch (Exception error) when (error is CryptographicException or ArgumentException or NotSupportedException)
            {
                throw new HttpRequestException(
                    $"{Settings.Key ?? Settings.Certificate} has no unencrypted RSA or ECDSA PEM key that matches {Settings.Certificate}"
                );
            }
        }

        if (Settings.InsecureSkipVerify)
        {
#pragma warning disable CA5359 // The operator set insecure_skip_verify.
            options.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359
        }

        return options;
    }

    private static X509Certificate2Collection Parse(string pem, Secret? source)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            throw new HttpRequestException($"{source} contains a damaged certificate");
        }

        return certificates.Count > 0
            ? certificates
            : throw new HttpRequestException($"{source} contains no PEM certificate");
    }
}
