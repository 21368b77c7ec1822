using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace ClusterRas.Node.Security;

/// <summary>Adds TLS to a listener. Plaintext passes too, so that <see cref="Authenticator"/> can explain its refusal or apply <c>--insecure</c>.</summary>
internal sealed class TlsListener(CertificateWatcher certificates, CallerLimits limits)
{
    private const byte HandshakeRecord = 0x16;
    private static readonly TimeSpan AuthenticateWithin = TimeSpan.FromSeconds(10);

    public void AddTo(ListenOptions listen)
    {
        // Our clients run the handshake below their HTTP stack, which therefore sends the scheme "http".
        listen.KestrelServerOptions.AllowAlternateSchemes = true;

        ConnectionDelegate? plaintext = null;
        listen.Use(tls => connection => AcceptAsync(connection, tls, plaintext!));
        listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(HandshakeOptions()) });
        listen.Use(next => plaintext = next);
    }

    private async Task AcceptAsync(ConnectionContext connection, ConnectionDelegate tls, ConnectionDelegate plaintext)
    {
        var caller = new CallerConnection(connection);
        connection.Features.Set(caller);
        limits.Add(caller);
        using var deadline = new Timer(
            _ => CloseIfAnonymous(caller),
            null,
            AuthenticateWithin,
            Timeout.InfiniteTimeSpan
        );
        try
        {
            var first = await PeekAsync(connection).ConfigureAwait(false);
            if (first is not null && (first != HandshakeRecord || limits.TryAttempt(caller)))
            {
                await (first == HandshakeRecord ? tls : plaintext)(connection).ConfigureAwait(false);
            }
        }
        finally
        {
            limits.Remove(caller);
        }
    }

    private static void CloseIfAnonymous(CallerConnection caller)
    {
        if (caller.Owner is null)
        {
            caller.Close();
        }
    }

    private static async Task<byte?> PeekAsync(ConnectionContext connection)
    {
        try
        {
            var buffer = (await connection.Transport.Input.ReadAsync().ConfigureAwait(false)).Buffer;
            byte? first = buffer.IsEmpty ? null : buffer.FirstSpan[0];
            connection.Transport.Input.AdvanceTo(buffer.Start);
            return first;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            return null;
        }
    }

    [SuppressMessage(
        "Security",
        "CA5359",
        Justification = "Authenticator verifies the certificate for each request, and can tell the caller what is wrong with it."
    )]
    private SslServerAuthenticationOptions HandshakeOptions()
    {
        var own = certificates.Current;
        return new()
        {
            ServerCertificateContext = own.Context,
            // The server's order decides. Browsers offer both and reach the console; gRPC clients offer only HTTP/2.
            ApplicationProtocols = [SslApplicationProtocol.Http11, SslApplicationProtocol.Http2],
            AllowTlsResume = false,
            ClientCertificateRequired = true,
            CertificateChainPolicy = own.Trust.ChainPolicy(),
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
        };
    }
}
