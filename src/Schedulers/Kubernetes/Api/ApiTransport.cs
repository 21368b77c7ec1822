using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ClusterRas.Schedulers;

/// <summary>Sets up the connection to an API server. With HTTP/2, one carries all requests and the watch.</summary>
internal static class ApiTransport
{
    // Without pings, a watch on a connection that has been cut would just be quiet.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <exception cref="SchedulerException">A certificate, key or proxy is invalid.</exception>
    public static HttpMessageInvoker Create(ApiEndpoint endpoint, ApiCredential credential)
    {
        try
        {
            var (tls, proxy) = (TlsOf(endpoint, credential), ProxyOf(endpoint));
            return new(
                new SocketsHttpHandler
                {
                    SslOptions = tls,
                    UseProxy = proxy is not null,
                    Proxy = proxy,
                    AllowAutoRedirect = false,
                    UseCookies = false,
                    ActivityHeadersPropagator = null,
                    ConnectTimeout = Patience,
                    KeepAlivePingDelay = Patience,
                    KeepAlivePingTimeout = Patience,
                }
            );
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new SchedulerException($"a certificate or key of the kubeconfig is invalid: {error.Message}");
        }
    }

    private static WebProxy? ProxyOf(ApiEndpoint endpoint)
    {
        if (endpoint.Proxy is null)
        {
            return null;
        }

        if (
            !Uri.TryCreate(endpoint.Proxy, UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https" or "socks5")
        )
        {
            throw new SchedulerException("the proxy must be an http, https or socks5 URL");
        }

        var login = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        return new(new Uri($"{url.Scheme}://{url.Authority}"))
        {
            Credentials = url.UserInfo.Length > 0 ? new NetworkCredential(login[0], login.ElementAtOrDefault(1)) : null,
        };
    }

    private static SslClientAuthenticationOptions TlsOf(ApiEndpoint endpoint, ApiCredential credential)
    {
        var tls = new SslClientAuthenticationOptions();
        if (credential.Certificate is { } pem)
        {
            var own = X509Certificate2.CreateFromPem(pem, credential.Key);
            tls.ClientCertificateContext = SslStreamCertificateContext.Create(
                own,
                [.. Read(pem).Skip(1)],
                offline: true
            );
        }

        var authorities = endpoint.Authorities is null ? [] : Read(endpoint.Authorities);
        if (authorities.Count > 0)
        {
            tls.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            };
            tls.CertificateChainPolicy.CustomTrustStore.AddRange(authorities);
        }

        tls.RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            errors == SslPolicyErrors.None
            || endpoint.SkipsVerification
            || (errors == SslPolicyErrors.RemoteCertificateChainErrors && Reaches(chain!, authorities));
        return tls;
    }

    // .NET trusts only roots, but a cluster's CA is often an intermediate one of the site's.
    private static bool Reaches(X509Chain chain, X509Certificate2Collection authorities) =>
        chain.ChainStatus.All(static one =>
            one.Status is X509ChainStatusFlags.PartialChain or X509ChainStatusFlags.UntrustedRoot
        )
        && chain.ChainElements.Any(link =>
            authorities.Any(one => one.RawDataMemory.Span.SequenceEqual(link.Certificate.RawDataMemory.Span))
        );

    private static X509Certificate2Collection Read(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return certificates.Count > 0 ? certificates : throw new CryptographicException("expected a PEM certificate");
    }
}
