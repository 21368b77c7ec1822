using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Security;

namespace ClusterRas.Node.Tests;

/// <summary>What makes an agent's join cheap for a server gives up no check.</summary>
public sealed class CheapJoinTests : IDisposable
{
    private const int P256 = 23;
    private const int P384 = 24;
    private const int P521 = 25;
    private const int X25519 = 29;
    private const int X25519MlKem768 = 0x11ec;

    private readonly Scratch scratch = new();
    private readonly CertificateAuthority authority;
    private readonly TrustStore trust;

    public CheapJoinTests()
    {
        var (certificate, key) = CertificateAuthority.CreateRoot("site");
        File.WriteAllText(scratch.Path("ca.crt"), certificate);
        (authority, trust) = (
            new(X509Certificate2.CreateFromPem(certificate, key), "site"),
            new(scratch.Path(""), "site")
        );
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => scratch.Dispose();

    [Theory]
    [InlineData("P-256:X25519:P-384:P-521", P384, P521, P256, X25519)]
    [InlineData("P-256:P-384", P384, P256)]
    [InlineData(null, X25519, P384, P256)]
    [InlineData(null, P384, P521)]
    [InlineData(null, X25519MlKem768, P384, X25519)]
    [InlineData(null, P384, X25519MlKem768, X25519)]
    [InlineData(null)]
    public void CheapGroups_GoFirst_OnlyAmongTheHostsClassicalOnes(string? expected, params int[] offered) =>
        KeyExchange.CheapFirst(offered).ShouldBe(expected);

    [Fact]
    public void PreferredGroups_AreTheHostsOwn_InAnOrderThatNeedsNoChange()
    {
        var ofHost = KeyExchange.Offered();

        KeyExchange.PreferCheapGroups();

        var offered = KeyExchange.Offered();
        offered.ShouldNotBeEmpty();
        offered.ShouldBe(ofHost, ignoreOrder: true);
        KeyExchange.CheapFirst(offered).ShouldBeNull();
    }

    [Theory]
    [InlineData(SslProtocols.None)]
    [InlineData(SslProtocols.Tls12)]
    public async Task ServerThatKeepsItsContext_ResumesNoSession(SslProtocols protocols)
    {
        var (pem, key) = authority.SignCertificate(
            authority.NewCredential(AccessRole.Node, "s1", TimeSpan.FromDays(1)),
            ["s1"]
        );
        using var certificate = X509Certificate2.CreateFromPem(pem, key);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
            AllowTlsResume = ServerContexts.CanBeKept,
            EnabledSslProtocols = protocols,
        };
        var client = new SslClientAuthenticationOptions
        {
            TargetHost = "s1",
            CertificateChainPolicy = trust.ChainPolicy(),
        };
        var sent = new List<long>();
        for (var connection = 0; connection < 2; connection++)
        {
            using var tcp = new TcpClient();
            await tcp.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Stop);
            await using var counted = new CountingStream(await listener.AcceptSocketAsync(Stop));
            await using var near = new SslStream(tcp.GetStream());
            await using var far = new SslStream(counted);
            await Task.WhenAll(
                near.AuthenticateAsClientAsync(client, Stop),
                far.AuthenticateAsServerAsync(server, Stop)
            );

            // A client takes its tickets with the first data.
            await far.WriteAsync(new byte[1], Stop);
            await near.ReadExactlyAsync(new byte[1], Stop);
            sent.Add(counted.Written);
        }

        // A resumed handshake would lack the certificate. Signatures vary by a few bytes.
        sent[1].ShouldBeInRange(sent[0] - 16, sent[0] + 16);
    }

    [Fact]
    public async Task JoinTokenThatWasAccepted_IsStillCheckedForAlterationsAndRevocation()
    {
        var credential = authority.NewCredential(AccessRole.Join, "image", TimeSpan.FromDays(1)) with
        {
            Scope = new([], []),
        };
        var token = authority.SignToken(credential);
        (await trust.VerifyAsync(token)).Serial.ShouldBe(credential.Serial);
        (await trust.VerifyAsync(token)).Serial.ShouldBe(credential.Serial);

        await Should.ThrowAsync<CredentialException>(trust.VerifyAsync(token[..^8] + "AAAAAAAA"));
        await Should.ThrowAsync<CredentialException>(
            trust.Revoking(new() { Serials = [credential.Serial] }).VerifyAsync(token)
        );
    }

    private sealed class CountingStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public long Written { get; private set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Written += buffer.Length;
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
