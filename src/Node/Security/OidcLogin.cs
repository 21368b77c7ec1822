using System.Globalization;
using System.Security.Claims;
using System.Text.Encodings.Web;
using ClusterRas.Security;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterRas.Node.Security;

/// <summary>This server has none of the provider's keys, so another server may accept the token.</summary>
internal sealed class OidcUnavailableException()
    : IOException("this server cannot reach the sign-on provider; use another server, or a token of the cluster");

/// <summary>Identifies the holder of a token from the OpenID Connect provider.</summary>
/// <remarks>It calls the JWT bearer handler itself, because ASP.NET's authentication middleware knows neither our certificates nor our limits.</remarks>
internal sealed class OidcLogin : IDisposable
{
    /// <summary>A token lists its holder's groups, so it can be long. This fits a request's headers, also inside a ticket.</summary>
    public const int TokenCharsMax = 16384;

    private const string Scheme = JwtBearerDefaults.AuthenticationScheme;

    /// <summary>How far the provider's clock may be ahead.</summary>
    private static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);

    private readonly OidcSettings settings;
    private readonly OidcKeys keys;
    private readonly string cluster;
    private readonly OptionsMonitor<JwtBearerOptions> bearer;

    public OidcLogin(OidcSettings settings, OidcKeys keys, string cluster)
    {
        (this.settings, this.keys, this.cluster) = (settings, keys, cluster);
        var factory = new OptionsFactory<JwtBearerOptions>(
            [new ConfigureNamedOptions<JwtBearerOptions>(Scheme, Configure)],
            []
        );
        bearer = new(factory, [], new OptionsCache<JwtBearerOptions>());
    }

    /// <summary>Whether this is a JWT from anybody but the cluster's CA, or too long to be one of its tokens. Nothing is verified.</summary>
    public static bool IsForeign(string token) =>
        token.Length > TokenCharsMax || Peek(token) is { Issuer: not CertificateAuthority.TokenIssuer };

    /// <exception cref="CredentialException">It is not valid, or its holder has no role.</exception>
    /// <exception cref="OidcUnavailableException">It cannot be checked.</exception>
    public async Task<Credential> VerifyAsync(string token, TrustStore trust)
    {
        if (token.Length > TokenCharsMax)
        {
            throw new CredentialException(
                $"the token is too long: it has {token.Length} characters, and the limit is {TokenCharsMax}; have the provider list fewer groups"
            );
        }

        if (Peek(token) is not { } unverified || unverified.Issuer != settings.Issuer)
        {
            throw new CredentialException($"the token was issued neither for this cluster nor by {settings.Issuer}");
        }

        var (user, failure) = await AuthenticateAsync(token);
        if (keys.Current.Count == 0 || failure is SecurityTokenInvalidSignatureException)
        {
            await keys.RefreshAsync();
            (user, failure) =
                keys.Current.Count > 0 ? await AuthenticateAsync(token) : throw new OidcUnavailableException();
        }

        if (user is null)
        {
            throw new CredentialException(Reason(failure));
        }

        var name = NameOf(user);
        var credential = new Credential(cluster, RoleOf(user, name), name, $"oidc {name}", unverified.ValidTo);
        return trust.RequireCurrentToken(credential, IssueTimeOf(user));
    }

    public void Dispose() => bearer.Dispose();

    private static JsonWebToken? Peek(string token)
    {
        try
        {
            return token.Length <= TokenCharsMax ? new(token) : null;
        }
        catch (Exception error) when (error is ArgumentException or FormatException)
        {
            return null;
        }
    }

    /// <summary>It starts early enough that a token from before a revocation never passes for a later one.</summary>
    private static IssueTime IssueTimeOf(ClaimsPrincipal user)
    {
        if (!double.TryParse(Values(user, "iat").FirstOrDefault(), CultureInfo.InvariantCulture, out var seconds))
        {
            throw new CredentialException("the token needs the claim \"iat\", the time at which it was issued");
        }

        var earliest = (seconds * 1000) - ClockSkew.TotalMilliseconds;
        return earliest <= DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()
            ? new((long)earliest, (long)(seconds * 1000) + 999)
            : throw new CredentialException("the token is not valid yet; check the clocks");
    }

    // FindAll would ignore the case of a claim's name.
    private static IEnumerable<string> Values(ClaimsPrincipal user, string claim) =>
        user.Claims.Where(one => one.Type == claim).Select(static one => one.Value);

    private void Configure(JwtBearerOptions options)
    {
        options.MapInboundClaims = false;
        options.SaveToken = false;
        options.TokenValidationParameters = new()
        {
            ValidIssuer = settings.Issuer,
            ValidAudiences = settings.Audiences,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            IssuerSigningKeyResolver = (_, _, _, _) => keys.Current,
            ValidAlgorithms = ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"],

            // The trust store checks the expiry without it.
            ClockSkew = ClockSkew,
        };
    }

    private async Task<(ClaimsPrincipal? User, Exception? Failure)> AuthenticateAsync(string token)
    {
        var context = new DefaultHttpContext();
        context.Request.Headers.Authorization = $"Bearer {token}";
        var handler = new JwtBearerHandler(bearer, NullLoggerFactory.Instance, UrlEncoder.Default);
        await handler.InitializeAsync(new(Scheme, null, typeof(JwtBearerHandler)), context);
        var result = await handler.AuthenticateAsync();
        return (result.Principal, result.Failure);
    }

    private string Reason(Exception? failure) =>
        failure switch
        {
            SecurityTokenExpiredException expired => $"the token expired at {expired.Expires:u}",
            SecurityTokenNotYetValidException => "the token is not valid yet; check the clocks",
            SecurityTokenInvalidAudienceException => "the token is for another audience than those in oidc_audiences",
            SecurityTokenInvalidSignatureException => $"the token is not signed by a key of {settings.Issuer}",
            _ => "the token is malformed or incomplete",
        };

    private string NameOf(ClaimsPrincipal user)
    {
        if (Values(user, settings.NameClaim).ToList() is not [var name] || !Credential.IsName(name))
        {
            throw new CredentialException(
                $"the token needs the claim \"{settings.NameClaim}\" with 1 to 64 printable characters; see oidc_name_claim"
            );
        }

        var isUnverified = Values(user, "email_verified").Contains("false", StringComparer.OrdinalIgnoreCase);
        return settings.NameClaim == "email" && isUnverified
            ? throw new CredentialException($"the provider has not verified the address {name}")
            : name;
    }

    private AccessRole RoleOf(ClaimsPrincipal user, string name)
    {
        var groups = Values(user, settings.GroupsClaim).ToList();
        var roles = groups.Where(settings.Roles.ContainsKey).Select(group => settings.Roles[group]).ToList();
        return roles.Count > 0
            ? roles.Max()
            : throw new CredentialException(
                groups.Count == 0
                    ? $"the token of {name} lists no groups in the claim \"{settings.GroupsClaim}\""
                    : $"{name} is in no group that oidc_roles gives a role"
            );
    }
}
