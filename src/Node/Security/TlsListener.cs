using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using ClusterRas.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace ClusterRas.Node.Security;

/// <summary>Adds TLS to a listener. Plaintext passes too, so that <see cref="Authenticator"/> can explain its refusal or apply <c>--insecure</c>.</summary>
internal sealed class TlsListener(CertificateWatcher certificates, CallerLimits limits) : IDisposable
{
    private const byte HandshakeRecord = 0x16;
    private const int HandshakesAtOnce = 16;

    private static readonly TimeSpan AuthenticateWithin = TimeSpan.FromSeconds(10);

    /// <summary>A slow client gives up its turn after this, and its handshake goes on.</summary>
    private static readonly TimeSpan TurnLasts = TimeSpan.FromMilliseconds(100);

    // Hundreds of handshakes at once would delay the peers' frames, which share the thread pool.
    private readonly SemaphoreSlim agentTurns = new(HandshakesAtOnce);
    private readonly SemaphoreSlim unknownTurns = new(HandshakesAtOnce);

    public void Dispose()
    {
        agentTurns.Dispose();
        unknownTurns.Dispose();
    }

    public void AddTo(ListenOptions listen)
    {
        // Our clients run the handshake below their HTTP stack, which therefore sends the scheme "http".
        listen.KestrelServerOptions.AllowAlternateSchemes = true;

        ConnectionDelegate? plaintext = null;
        listen.Use(tls => connection => AcceptAsync(connection, tls, plaintext!));
        listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(HandshakeOptions()) });
        listen.Use(next =>
        {
            plaintext = next;
            return connection =>
            {
                connection.Features.Get<CallerConnection>()?.Handshaken.TrySetResult();
                return next(connection);
            };
        });
    }

    private async Task AcceptAsync(ConnectionContext connection, ConnectionDelegate tls, ConnectionDelegate plaintext)
    {
        var caller = new CallerConnection(connection);
        connection.Features.Set(caller);
        if (!limits.Add(caller))
        {
            return;
        }

        using var deadline = new Timer(
            _ => CloseIfAnonymous(caller),
            null,
            AuthenticateWithin,
            Timeout.InfiniteTimeSpan
        );
        try
        {
            var first = await PeekAsync(connection);
            if (first is not null && (first != HandshakeRecord || limits.TryAttempt(caller)))
            {
                var serve =
                    first != HandshakeRecord ? plaintext(connection)
                    : caller.Group == CallerGroup.Known ? tls(connection)
                    : HandshakeInTurnAsync(connection, caller, tls);
                await serve;
            }
        }
        finally
        {
            limits.Remove(caller);
        }
    }

    private async Task HandshakeInTurnAsync(
        ConnectionContext connection,
        CallerConnection caller,
        ConnectionDelegate tls
    )
    {
        var turns = caller.Group == CallerGroup.Agent ? agentTurns : unknownTurns;
        await turns.WaitAsync();
        Task serving;
        try
        {
            serving = connection.ConnectionClosed.IsCancellationRequested ? Task.CompletedTask : tls(connection);
            Task done = Task.WhenAny(serving, caller.Handshaken.Task);
            await done.WaitAsync(TurnLasts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            turns.Release();
        }

        await serving;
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
            var buffer = (await connection.Transport.Input.ReadAsync()).Buffer;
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
            AllowTlsResume = ServerContexts.CanBeKept,
            ClientCertificateRequired = true,
            CertificateChainPolicy = own.Trust.ChainPolicy(),
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
        };
    }
}
