using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using ClusterRas.Node.Security;
using ClusterRas.Security;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterRas.Node.Tests;

public sealed class SingleSignOnTests : TimeProvider, IDisposable
{
    private const string Issuer = "https://login.test/ops";

    private static readonly RsaSecurityKey First = new(RSA.Create(2048)) { KeyId = "first" };
    private static readonly RsaSecurityKey Second = new(RSA.Create(2048)) { KeyId = "second" };

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("sso");
    private readonly Provider provider = new();
    private readonly OidcKeys keys;
    private readonly OidcLogin login;
    private readonly TrustStore trust;
    private long ticks;

    public SingleSignOnTests()
    {
        File.WriteAllText(Path.Combine(folder.FullName, "ca.crt"), CertificateAuthority.CreateRoot("lab").Certificate);
        trust = new(folder.FullName, "lab");
        keys = new(Issuer, provider, this, NullLogger.Instance);
        var roles = ImmutableDictionary<string, AccessRole>
            .Empty.Add("staff", AccessRole.Viewer)
            .Add("oncall", AccessRole.Operator);
        login = new(new(Issuer, ["console", "cli"], roles), keys, "lab");
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => ticks;

    public void Dispose()
    {
        login.Dispose();
        keys.Dispose();
        provider.Dispose();
        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("{}", AccessRole.Operator)]
    [InlineData("""{"groups":"staff","aud":["other","cli"]}""", AccessRole.Viewer)]
    public async Task Token_NamesThePerson_WithTheHighestRoleOfTheirGroups(string changes, AccessRole role)
    {
        var credential = await login.VerifyAsync(Token(changes), trust);

        (credential.Name, credential.Role).ShouldBe(("ada@example.org", role));
    }

    [Theory]
    [InlineData("""{"exp":1700000000,"iat":1600000000}""", "expired at 2023")]
    [InlineData("""{"exp":null}""", "incomplete")]
    [InlineData("""{"nbf":4000000000,"exp":4100000000}""", "not valid yet")]
    [InlineData("""{"iat":4000000000}""", "not valid yet")]
    [InlineData("""{"iat":null}""", "the claim \"iat\"")]
    [InlineData("""{"aud":"wiki"}""", "another audience")]
    [InlineData("""{"aud":null}""", "another audience")]
    [InlineData("""{"iss":"https://login.test/other"}""", "neither for this cluster nor by")]
    [InlineData("""{"groups":["guests","Oncall"],"role":"admin"}""", "in no group")]
    [InlineData("""{"groups":null,"Groups":["oncall"]}""", "lists no groups")]
    [InlineData("""{"email":null}""", "oidc_name_claim")]
    [InlineData("""{"email":"ada\nroot"}""", "oidc_name_claim")]
    [InlineData("""{"email_verified":false}""", "not verified")]
    public async Task WrongClaim_IsRefused(string changes, string reason) =>
        (await RefusalAsync(Token(changes))).ShouldContain(reason);

    [Fact]
    public async Task TokenThatHasJustExpired_IsRefused() =>
        (await RefusalAsync(Token($$"""{"exp":{{DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 2}}}"""))).ShouldContain(
            "expired"
        );

    [Fact]
    public async Task WrongSignature_IsRefused_WithoutFloodingTheProvider()
    {
        var (handler, claims) = (new JsonWebTokenHandler(), Claims("{}"));
        var publicKey = new SymmetricSecurityKey(First.Rsa.ExportSubjectPublicKeyInfo()) { KeyId = First.KeyId };
        string[] forged =
        [
            handler.CreateToken(claims),
            handler.CreateToken(claims, new SigningCredentials(publicKey, "HS256")),
            Token(key: Second),
            Token(key: new(Second.Rsa) { KeyId = First.KeyId }),
        ];

        foreach (var token in forged)
        {
            (await RefusalAsync(token)).ShouldContain("not signed by a key");
        }

        provider.KeyFetches.ShouldBe(1);
    }

    [Fact]
    public async Task NewKey_WorksWithItsFirstToken_AndTheWithdrawnOneStops()
    {
        await login.VerifyAsync(Token(), trust);
        provider.Key = Second;
        ticks += OidcKeys.FetchSpacing.Ticks;

        (await login.VerifyAsync(Token(key: Second), trust)).Name.ShouldBe("ada@example.org");
        (await RefusalAsync(Token())).ShouldContain("not signed by a key");
    }

    [Theory]
    [InlineData(503, "", "HTTP 503")]
    [InlineData(200, "<html>", "no OpenID configuration")]
    [InlineData(200, """{"issuer":"https://login.test/ops"}""", "no signing keys")]
    [InlineData(200, """{"issuer":"https://login.test/ops/"}""", "calls itself")]
    [InlineData(200, """{"issuer":"https://login.test/ops","jwks_uri":"http://login.test/keys"}""", "https URL")]
    public async Task FailingProvider_IsReported_AndItsLastKeysStayInUse(int status, string body, string reason)
    {
        provider.Fault = (status, body);
        await Should.ThrowAsync<OidcUnavailableException>(() => login.VerifyAsync(Token(), trust));
        keys.Problems("n1").ShouldHaveSingleItem().Message.ShouldMatch($"refuses its tokens: .*{reason}");

        provider.Fault = null;
        ticks += OidcKeys.FetchSpacing.Ticks;
        await login.VerifyAsync(Token(), trust);
        keys.Problems("n1").ShouldBeEmpty();

        provider.Fault = (status, body);
        ticks += OidcKeys.FetchSpacing.Ticks;
        await keys.RefreshAsync();
        keys.Problems("n1").ShouldHaveSingleItem().Message.ShouldContain("uses the last ones");
        (await login.VerifyAsync(Token(), trust)).Role.ShouldBe(AccessRole.Operator);
    }

    [Fact]
    public async Task RevokedName_LosesOnlyItsEarlierTokens()
    {
        var revoking = trust.Revoking(RevocationSet.Empty.WithHolder("ada@example.org", 1_700_000_000_500));

        await Should.ThrowAsync<CredentialException>(() =>
            login.VerifyAsync(Token("""{"iat":1700000030}"""), revoking)
        );
        (await login.VerifyAsync(Token("""{"iat":1700000061}"""), revoking)).Role.ShouldBe(AccessRole.Operator);
    }

    [Fact]
    public async Task Restore_EndsEarlierTokens_ButNotOneOfTheSameSecond()
    {
        var restored = trust.Revoking(new() { TokensEndedUnixMs = 1_700_000_000_500 });

        var refusal = await Should.ThrowAsync<CredentialException>(() =>
            login.VerifyAsync(Token("""{"iat":1699999999}"""), restored)
        );
        refusal.Message.ShouldMatch("ledger was restored.*sign-on provider");
        (await login.VerifyAsync(Token("""{"iat":1700000000}"""), restored)).Role.ShouldBe(AccessRole.Operator);
    }

    [Fact]
    public async Task LongToken_IsRefusedAsSuch()
    {
        var token = Token($$"""{"groups":"{{new string('g', OidcLogin.TokenCharsMax)}}"}""");

        OidcLogin.IsForeign(token).ShouldBeTrue();
        (await RefusalAsync(token)).ShouldContain("too long");
    }

    [Fact]
    public async Task SerialRevokedOnline_StopsAToken_ButNoCertificate()
    {
        var (root, key) = CertificateAuthority.CreateRoot("lab");
        await File.WriteAllTextAsync(
            Path.Combine(folder.FullName, "ca.crt"),
            root,
            TestContext.Current.CancellationToken
        );
        using var issuer = X509Certificate2.CreateFromPem(root, key);
        var authority = new CertificateAuthority(issuer, "lab");
        var admin = authority.NewCredential(AccessRole.Admin, "ada", TimeSpan.FromDays(1));
        using var certificate = X509Certificate2.CreateFromPem(authority.SignCertificate(admin, []).Certificate);
        var revoking = new TrustStore(folder.FullName, "lab").Revoking(new() { TokenSerials = [admin.Serial] });

        revoking.Verify(certificate).Name.ShouldBe("ada");
        var refusal = await Should.ThrowAsync<CredentialException>(() =>
            revoking.VerifyAsync(authority.SignToken(admin))
        );
        refusal.Message.ShouldBe("the token of ada is revoked");
    }

    [Fact]
    public void Ticket_OpensWithEitherClusterKey_AndNoOther()
    {
        ImmutableArray<byte> Key(byte fill) => [.. Enumerable.Repeat(fill, 32)];
        var expires = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);
        var ticket = new SessionTickets([Key(1)]).Create("token", expires);

        var (token, session) = new SessionTickets([Key(2), Key(1)]).Open(ticket).ShouldNotBeNull();
        (token, session.Expires).ShouldBe(("token", expires));
        new SessionTickets([Key(2)]).Open(ticket).ShouldBeNull();
        new SessionTickets([Key(1)]).Open(ticket[..20]).ShouldBeNull();
    }

    /// <param name="changes">Claims to replace; null removes one.</param>
    private static string Claims(string changes)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var claims = new JsonObject
        {
            ["iss"] = Issuer,
            ["aud"] = "console",
            ["sub"] = "1001",
            ["iat"] = now - 10,
            ["exp"] = now + 600,
            ["email"] = "ada@example.org",
            ["groups"] = new JsonArray("staff", "oncall", "guests"),
        };
        foreach (var (name, value) in JsonNode.Parse(changes)!.AsObject())
        {
            claims.Remove(name);
            if (value is not null)
            {
                claims[name] = value.DeepClone();
            }
        }

        return claims.ToJsonString();
    }

    private static string Token(string changes = "{}", RsaSecurityKey? key = null) =>
        new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
            Claims(changes),
            new SigningCredentials(key ?? First, "RS256")
        );

    private async Task<string> RefusalAsync(string token) =>
        (await Should.ThrowAsync<CredentialException>(() => login.VerifyAsync(token, trust))).Message;

    private sealed class Provider : HttpMessageHandler
    {
        public RsaSecurityKey Key { get; set; } = First;

        public (int Status, string Body)? Fault { get; set; }

        public int KeyFetches { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            var (status, body) = Fault
                ?? request.RequestUri!.AbsoluteUri switch
                {
                    $"{Issuer}/.well-known/openid-configuration" => (
                        200,
                        $$"""{"issuer":"{{Issuer}}","jwks_uri":"{{Issuer}}/keys"}"""
                    ),
                    $"{Issuer}/keys" => (200, KeySet()),
                    _ => (404, ""),
                };
            return Task.FromResult(
                new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) }
            );
        }

        private string KeySet()
        {
            KeyFetches++;
            var modulus = Base64UrlEncoder.Encode(Key.Rsa.ExportParameters(false).Modulus);
            return $$"""{"keys":[{"kty":"RSA","use":"sig","kid":"{{Key.KeyId}}","n":"{{modulus}}","e":"AQAB"}]}""";
        }
    }
}
