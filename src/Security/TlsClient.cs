using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace ClusterRas.Security;

/// <summary>The client side of TLS to a node, which is verified by its cluster and node name rather than by its address.</summary>
public static class TlsClient
{
    /// <summary>Runs the handshake for gRPC. Disposes the stream if it fails.</summary>
    /// <param name="own">The client certificate; null with a token.</param>
    /// <param name="node">The expected node; null: any node of the cluster.</param>
    /// <returns>The server's credential; null: it did not answer with TLS.</returns>
    /// <exception cref="CredentialException">The server's certificate is not acceptable.</exception>
    public static Task<Credential?> HandshakeAsync(
        SslStream stream,
        TrustStore trust,
        SslStreamCertificateContext? own,
        string? node,
        CancellationToken stop
    ) => HandshakeAsync(stream, trust, trust.Verify, own, node, stop);

    /// <summary>The same with the caller's own check of the server's certificate.</summary>
    /// <param name="verify">Throws a <see cref="CredentialException"/> to refuse it.</param>
    public static async Task<Credential?> HandshakeAsync(
        SslStream stream,
        TrustStore trust,
        Func<X509Certificate2, Credential> verify,
        SslStreamCertificateContext? own,
        string? node,
        CancellationToken stop
    )
    {
        Credential? server = null;
        string? refusal = null;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = node ?? "",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            AllowTlsResume = false,
            ClientCertificateContext = own,
            CertificateChainPolicy = trust.ChainPolicy(),
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                certificate is X509Certificate2 shown && Accepts(shown),
        };
        try
        {
            await stream.AuthenticateAsClientAsync(options, stop);
            return server;
        }
        catch (Exception error)
        {
            await stream.DisposeAsync();
            if (error is not (AuthenticationException or IOException))
            {
                throw;
            }

            return refusal is null ? null : throw new CredentialException($"the server is not trusted: {refusal}");
        }

        bool Accepts(X509Certificate2 certificate)
        {
            try
            {
                server = verify(certificate);
                server.RequireNode(node);
            }
            catch (CredentialException error)
            {
                refusal = error.Message;
            }

            return refusal is null;
        }
    }
}
