using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ClusterRas.Fabric;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace ClusterRas.Security;

/// <summary>Verifies certificates and tokens against a directory's CA file and revocation list. Never uses the network or the system's CAs.</summary>
public sealed class TrustStore
{
    /// <summary>The longest token that is parsed. A join token carries its names and networks.</summary>
    public const int JoinTokenCharsMax = 8192;

    /// <summary>How far the clock of the machine that made a token may be ahead.</summary>
    private static readonly TimeSpan IssuerAheadMax = TimeSpan.FromMinutes(5);

    private const int JoinTokensKept = 64;

    private readonly string? cluster;
    private readonly HashSet<string> listed;
    private readonly Lazy<TokenValidationParameters> tokens;

    // By their SHA-256. A whole site shares one, whose signature need not be verified for each node.
    private readonly ConcurrentDictionary<string, (Credential Credential, long IssuedUnixMs)> joinTokens = [];

    /// <summary>Reads the files.</summary>
    /// <param name="cluster">The cluster that credentials must name; null: any.</param>
    public TrustStore(string directory, string? cluster)
        : this(directory, PemFiles.Authorities, cluster) { }

    /// <summary>The same for a CA file of another name.</summary>
    public TrustStore(string directory, string authorities, string? cluster)
    {
        this.cluster = cluster;
        Authorities = PemFiles.Certificates(Path.Combine(directory, authorities));
        listed = RevocationList.Read(Path.Combine(directory, PemFiles.Revocations));
        tokens = new(() =>
            new TokenValidationParameters
            {
                IssuerSigningKeys = [.. Authorities.Select(PublicKeyOf).OfType<SecurityKey>()],
                ValidIssuer = CertificateAuthority.TokenIssuer,
                ValidAudience = cluster,
                ClockSkew = TimeSpan.Zero,
            }
        );
    }

    private TrustStore(TrustStore other) =>
        (cluster, listed, tokens, Authorities, Revocations) = (
            other.cluster,
            other.listed,
            other.tokens,
            other.Authorities,
            other.Revocations
        );

    /// <summary>The serial numbers in the revocation list.</summary>
    public IReadOnlySet<string> Listed => listed;

    /// <summary>A store that refuses these as well as the revocation list.</summary>
    public TrustStore Revoking(RevocationSet revocations) => new(this) { Revocations = revocations };

    /// <summary>A store that accepts certificates of these CAs too, but not their tokens.</summary>
    public TrustStore Trusting(X509Certificate2Collection more) =>
        new(this) { Authorities = [.. Authorities, .. more] };

    /// <summary>The CA certificates.</summary>
    public X509Certificate2Collection Authorities { get; private init; }

    /// <summary>What it refuses besides the revocation list.</summary>
    public RevocationSet Revocations { get; private init; } = RevocationSet.Empty;

    /// <summary>The first half of a certificate's SHA-256 hash.</summary>
    public static UInt128 Fingerprint(X509Certificate2 certificate) =>
        System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(SHA256.HashData(certificate.RawDataMemory.Span));

    /// <summary>The chain policy for a handshake or a check.</summary>
    public X509ChainPolicy ChainPolicy() => ChainPolicy(Authorities);

    /// <summary>A policy that trusts only these CAs.</summary>
    public static X509ChainPolicy ChainPolicy(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    /// <summary>Checks a certificate's chain, cluster, dates and revocation.</summary>
    /// <exception cref="CredentialException">It is not valid.</exception>
    public Credential Verify(X509Certificate2 certificate) => RequireCurrent(certificate, VerifyIssuer(certificate));

    /// <summary>The same without the chain, for a certificate that is known by its <see cref="Fingerprint"/>.</summary>
    /// <exception cref="CredentialException">It is not valid.</exception>
    public Credential VerifyWithoutIssuer(X509Certificate2 certificate) =>
        RequireCurrent(certificate, OfThisCluster(certificate));

    /// <summary>Checks only the chain and the cluster. The result expires with the first certificate of the chain that does.</summary>
    public Credential VerifyIssuer(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = ChainPolicy() };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        // Every holder acts as a client. This keeps out the web server certificates of a shared CA.
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(CertificateAuthority.ClientAuthentication));
        try
        {
            if (!chain.Build(certificate))
            {
                throw new CredentialException(
                    chain.ChainStatus.Any(status => status.Status == X509ChainStatusFlags.NotValidForUsage)
                        ? "the certificate lacks the extended key usage clientAuth"
                        : $"the certificate does not lead to a root CA in {PemFiles.Authorities}"
                );
            }

            return OfThisCluster(certificate) with
            {
                Expires = chain.ChainElements.Min(element => element.Certificate.NotAfter.ToUniversalTime()),
            };
        }
        catch (CryptographicException)
        {
            throw new CredentialException("the certificate is malformed");
        }
    }

    /// <summary>Checks a token: a JWT signed by one of the CAs.</summary>
    /// <exception cref="CredentialException">It is not valid.</exception>
    public async Task<Credential> VerifyAsync(string token)
    {
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
        if (!joinTokens.TryGetValue(digest, out var signed))
        {
            signed = await ReadAsync(token, tokens.Value);
            if (signed.Credential.Role == AccessRole.Join && joinTokens.Count < JoinTokensKept)
            {
                joinTokens[digest] = signed;
            }
        }

        var (credential, issuedUnixMs) = signed;

        // Until its date such a token would escape a revocation by name, and a restore. So it fails at its first use.
        if (
            credential.Role.EndsWithLedger()
            && issuedUnixMs > (ClusterTime.Now + IssuerAheadMax).ToUnixTimeMilliseconds()
        )
        {
            throw new CredentialException(
                $"the token of {credential.Name} is dated in the future; check the clocks here and where it was created, and create a new one"
            );
        }

        return RequireCurrentToken(credential, new(issuedUnixMs));
    }

    /// <summary>Checks the expiry and revocation of a token whose signature has been verified.</summary>
    /// <exception cref="CredentialException">It is not valid.</exception>
    public Credential RequireCurrentToken(Credential credential, IssueTime issued) =>
        Revocations.Refusal(credential, issued) is { } refusal
            ? throw new CredentialException(refusal)
            : RequireCurrent(credential, "token");

    /// <summary>What a join token says if one of the CAs has signed it, even if it has expired or is revoked. It grants nothing.</summary>
    /// <returns>Null: it is no join token of this cluster.</returns>
    public async Task<Credential?> ReadLapsedJoinTokenAsync(string token)
    {
        var anyTime = tokens.Value.Clone();
        anyTime.ValidateLifetime = false;
        try
        {
            return await ReadAsync(token, anyTime) is ({ Role: AccessRole.Join } join, _) ? join : null;
        }
        catch (CredentialException)
        {
            return null;
        }
    }

    private async Task<(Credential Credential, long IssuedUnixMs)> ReadAsync(
        string token,
        TokenValidationParameters rules
    )
    {
        var handler = new JsonWebTokenHandler { MaximumTokenSizeInBytes = JoinTokenCharsMax };
        var result = await handler.ValidateTokenAsync(token, rules);
        if (
            result is { IsValid: true, SecurityToken: JsonWebToken jwt }
            && jwt.TryGetPayloadValue("role", out string? name)
            && AccessRoles.Parse(name) is { } role and not AccessRole.Node
            && Credential.IsName(jwt.Subject)
        )
        {
            var credential = new Credential(cluster!, role, jwt.Subject, jwt.Id, jwt.ValidTo)
            {
                Scope = role == AccessRole.Join ? ScopeOf(jwt) : null,
            };
            return (credential, jwt.TryGetPayloadValue(CertificateAuthority.IssuedClaim, out long issued) ? issued : 0);
        }

        throw new CredentialException(
            result.Exception is SecurityTokenExpiredException expired
                ? $"the token expired at {expired.Expires:u}"
                : "the token is incomplete or was not issued for this cluster"
        );
    }

    private static JoinScope ScopeOf(JsonWebToken jwt)
    {
        var isDynamic = jwt.TryGetPayloadValue("dynamic_addresses", out bool allowed) && allowed;
        var seconds = isDynamic && jwt.TryGetPayloadValue("expire_after", out long given) ? given : 0;
        return new(ListOf(jwt, "names"), ListOf(jwt, "networks"))
        {
            DynamicAddresses = isDynamic,
            ExpireAfterSeconds = Math.Clamp(seconds, 0, JoinScope.ExpireAfterSecondsMax),
        };
    }

    // Required, so that a limit in another format does not read as no limit.
    private static string[] ListOf(JsonWebToken jwt, string claim) =>
        jwt.TryGetPayloadValue(claim, out object? value) && value is string text
            ? text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            : throw new CredentialException($"a join token needs the claim \"{claim}\", as one string");

    private Credential OfThisCluster(X509Certificate2 certificate)
    {
        var credential = Credential.Of(certificate);
        return cluster is null || credential.Cluster == cluster
            ? credential
            : throw new CredentialException($"the certificate is for cluster {credential.Cluster}, not {cluster}");
    }

    private Credential RequireCurrent(X509Certificate2 certificate, Credential credential) =>
        certificate.NotBefore.ToUniversalTime() > DateTime.UtcNow
            ? throw new CredentialException(
                $"the certificate of {credential.Name} is not valid before {certificate.NotBefore.ToUniversalTime():u}; check the clock"
            )
            : RequireCurrent(credential, "certificate");

    private Credential RequireCurrent(Credential credential, string kind) =>
        listed.Contains(credential.Serial) || Revocations.Serials.Contains(credential.Serial)
            ? throw new CredentialException($"the {kind} of {credential.Name} is revoked")
        : credential.Expires < DateTimeOffset.UtcNow
            ? throw new CredentialException($"the {kind} of {credential.Name} expired at {credential.Expires:u}")
        : credential;

    private static SecurityKey? PublicKeyOf(X509Certificate2 authority) =>
        authority.GetECDsaPublicKey() is { } ecdsa ? new ECDsaSecurityKey(ecdsa)
        : authority.GetRSAPublicKey() is { } rsa ? new RsaSecurityKey(rsa)
        : null;
}
