using System.Net.Security;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Asking;

/// <summary>What rasctl connects to a secured cluster with: the CA file, and a certificate or a token.</summary>
internal sealed class ClientCredentials
{
    public const string CertificateFile = "client.crt";
    public const string KeyFile = "client.key";
    public const string Advice =
        "name a credentials directory with --credentials, or run this as root on the node itself";

    private readonly TrustStore trust;
    private readonly SslStreamCertificateContext? certificate;
    private readonly string? token;

    /// <param name="cluster">From the topology; null: there is none.</param>
    /// <exception cref="CredentialException">The files cannot be used.</exception>
    public ClientCredentials(string directory, string? cluster, Surroundings surroundings)
    {
        token = (
            surroundings.TokenVariable is { Length: > 0 } given ? given
            : File.Exists(In("token")) ? PemFiles.Text(In("token"))
            : null
        )?.Trim();
        if (token is not null)
        {
            trust = token.AsSpan().ContainsAnyExceptInRange('!', '~')
                ? throw new CredentialException("the token is not one line as printed by rasctl token create")
                : new TrustStore(directory, cluster);
            TokenAdvice = surroundings.TokenVariable is { Length: > 0 }
                ? "rasctl used the token in $CLUSTERRAS_TOKEN; replace it, or unset it and name a certificate's directory with --credentials"
                : $"rasctl used the token in {Text.Printable.Of(In("token"))}; replace it, or name a certificate's directory with --credentials";
            return;
        }

        var pair = File.Exists(In(NodeCertificate.CertificateFile))
            ? PemFiles.KeyPair(In(NodeCertificate.CertificateFile), In(NodeCertificate.KeyFile))
            : PemFiles.KeyPair(In(CertificateFile), In(KeyFile));
        var own = Credential.Of(pair);
        trust = new TrustStore(directory, cluster ?? own.Cluster);
        certificate = SslStreamCertificateContext.Create(pair, trust.Authorities, offline: true);
        Node = own.Role == AccessRole.Node ? own.Name : null;
        if (own.Expires > DateTimeOffset.UtcNow && own.Expires - DateTimeOffset.UtcNow < Credential.WarnBefore)
        {
            surroundings.Note($"the certificate in {directory} expires at {own.Expires:u}; renew it with rasctl pki");
        }

        string In(string name) => Path.Combine(directory, name);
    }

    /// <summary>The one node that accepts this certificate; null: all do.</summary>
    public string? Node { get; }

    /// <summary>What to suggest when a server refuses the token; null: these are a certificate.</summary>
    public string? TokenAdvice { get; }

    /// <summary>The directory of a topology file if it is a client bundle, or the TLS directory of the rasd.json there; null: no TLS.</summary>
    public static string? DirectoryBeside(string topologyPath)
    {
        var directory = Path.GetDirectoryName(topologyPath) ?? "";
        if (File.Exists(Path.Combine(directory, CertificateFile)))
        {
            return directory;
        }

        var path = Path.Combine(directory, Path.GetFileName(NodeFile.PathDefault));
        return new OptionValues([CoreOptions.Tls], new(IsAgent: false, path)).Get(CoreOptions.Tls);
    }

    /// <summary>Makes a handler use TLS and these credentials. It never falls back to plaintext.</summary>
    /// <param name="node">The expected node; null: any of the cluster.</param>
    public HttpMessageHandler Secure(SocketsHttpHandler handler, string? node)
    {
        var connect = handler.ConnectCallback!;
        handler.ConnectCallback = async (context, stop) =>
        {
            var tls = new SslStream(await connect(context, stop));
            return await TlsClient.HandshakeAsync(tls, trust, certificate, node, stop) is null
                ? throw new CredentialException(
                    "the TLS handshake failed; if that node has no TLS yet, use --credentials none"
                )
                : tls;
        };
        return token is null ? handler : new BearerHandler(token) { InnerHandler = handler };
    }

    private sealed class BearerHandler(string token) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            request.Headers.Authorization = new("Bearer", token);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
