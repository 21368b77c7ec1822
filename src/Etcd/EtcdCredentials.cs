using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Etcd;

/// <summary>Reads certificates and the password. They are read for each connection and login, so they can be rotated.</summary>
public static class EtcdCredentials
{
    /// <summary>Why the configured files are unusable; null: they are usable.</summary>
    public static string? Problem(EtcdSettings settings)
    {
        try
        {
            _ = Tls(settings, "");
            _ = Password(settings);
            return null;
        }
        catch (EtcdException error)
        {
            return error.Message;
        }
    }

    internal static string Password(EtcdSettings settings) =>
        settings.PasswordFile is { } path ? Read("etcd_password_file", path) : "";

    internal static SslClientAuthenticationOptions Tls(EtcdSettings settings, string host)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
        };
        if (settings.CaFile is { } ca)
        {
            options.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            options.CertificateChainPolicy.CustomTrustStore.AddRange(Certificates("etcd_ca", ca));
        }

        if (settings is { CertificateFile: { } certificate, KeyFile: { } key })
        {
            var chain = Certificates("etcd_cert", certificate);
            try
            {
                var own = X509Certificate2.CreateFromPem(chain[0].ExportCertificatePem(), Read("etcd_key", key));
                options.ClientCertificateContext = SslStreamCertificateContext.Create(own, chain, offline: true);
            }
            catch (Exception error) when (error is CryptographicException or ArgumentException or NotSupportedException)
            {
                throw new EtcdException($"etcd_key {key} has no unencrypted PEM key that matches {certificate}");
            }
        }

        return options;
    }

    private static X509Certificate2Collection Certificates(string option, string path)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(Read(option, path));
        }
        catch (CryptographicException)
        {
            throw new EtcdException($"{option} {path} contains a damaged certificate");
        }

        return certificates.Count > 0
            ? certificates
            : throw new EtcdException($"{option} {path} contains no PEM certificate");
    }

    private static string Read(string option, string path)
    {
        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            throw new EtcdException($"{option} {path} cannot be read: {refusal}");
        }

        using var reader = new StreamReader(new MemoryStream(bytes));
        return reader.ReadToEnd().Trim() is { Length: > 0 } text
            ? text
            : throw new EtcdException($"{option} {path} is empty");
    }
}
