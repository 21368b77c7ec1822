using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>One credential that the CA has issued.</summary>
/// <param name="Kind">"certificate" or "token".</param>
/// <param name="Hosts">The names that were added to a node's certificate with --host.</param>
internal sealed record Issued(string Kind, Credential Credential, string[] Hosts)
{
    /// <summary>Of a token; null: not recorded.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Lifetime { get; init; }

    /// <summary>A short token counts as expiring only in the last quarter of its lifetime.</summary>
    public TimeSpan WarnBefore() =>
        Lifetime / 4 is { } quarter && quarter < Security.Credential.WarnBefore
            ? quarter
            : Security.Credential.WarnBefore;
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    UseStringEnumConverter = true,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(List<Issued>))]
internal sealed partial class IssuedJson : JsonSerializerContext;

/// <summary>The private directory of <c>rasctl init</c>: the CA, what it has issued and revoked, the topology and the cluster key. Locked while open.</summary>
internal sealed class CaDirectory : IDisposable
{
    public const string TopologyName = "topology.json";
    public const string ClusterKeyName = "cluster.key";
    public const string KeyName = "ca.key";

    private const string IssuedName = "issued.json";
    private const string RemovedName = "removed-members.txt";

    private readonly FileStream held;

    public CaDirectory(string path)
    {
        Path = path;
        if (!File.Exists(In(TopologyName)) || !File.Exists(In(KeyName)))
        {
            throw new CredentialException(
                $"\"{path}\" is not the ca directory that rasctl init writes; name that one with --ca"
            );
        }

        SavedTopology = Topology = TopologyLoader.LoadToAsk(In(TopologyName), "restore it with rasctl topology get");
        Removed = File.Exists(In(RemovedName)) ? [.. RemovedMembers.Parse(File.ReadAllLines(In(RemovedName)))] : [];
        held = new FileStream(In(".lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
    }

    public string Path { get; }

    public Topology Topology { get; private set; }

    /// <summary>What the directory held when it was opened.</summary>
    public Topology SavedTopology { get; }

    /// <summary>The members that earlier topologies had, as far as this directory has learned of them.</summary>
    public FormerNode[] Removed { get; private set; }

    public HashSet<string> Revoked => RevocationList.Read(In(PemFiles.Revocations));

    public X509Certificate2 Issuer => PemFiles.KeyPair(In(PemFiles.Authorities), In(KeyName));

    private CertificateAuthority Authority => new(Issuer, Topology.Cluster);

    /// <summary>A new CA, or the checked contents of an existing one's files.</summary>
    public static (string Certificate, string Key) NewOrImported(
        string cluster,
        string? certificatePath,
        string? keyPath
    )
    {
        if (certificatePath is null || keyPath is null)
        {
            return certificatePath == keyPath
                ? CertificateAuthority.CreateRoot(cluster)
                : throw new CredentialException("--ca-cert and --ca-key must be given together");
        }

        var issuer = PemFiles.KeyPair(certificatePath, keyPath);
        return issuer
            .Extensions.OfType<X509BasicConstraintsExtension>()
            .Any(constraints => constraints.CertificateAuthority)
            ? (ChainOf(issuer, certificatePath), PemFiles.Text(keyPath))
            : throw new CredentialException($"{certificatePath} is not a CA certificate (basicConstraints CA:TRUE)");
    }

    public string Read(string name) => PemFiles.Text(In(name));

    public List<Issued> ReadIssued()
    {
        try
        {
            return (
                File.Exists(In(IssuedName))
                    ? JsonSerializer.Deserialize(File.ReadAllText(In(IssuedName)), IssuedJson.Default.ListIssued)
                    : null
            ) ?? [];
        }
        catch (JsonException error)
        {
            throw new CredentialException(
                $"{In(IssuedName)}:{error.LineNumber + 1}: the file is damaged; restore it from a backup"
            );
        }
    }

    /// <summary>Issues by this topology from now on. Nothing is written before <see cref="SaveTopology"/>.</summary>
    /// <param name="removed">As the cluster has reported them.</param>
    public void UseTopology(Topology topology, params FormerNode[] removed)
    {
        if (topology.Cluster != Topology.Cluster)
        {
            throw new CredentialException(
                $"the cluster is named {Topology.Cluster}, not {topology.Cluster}; it cannot be renamed."
            );
        }

        FormerNode[] known =
        [
            .. removed,
            .. Removed,
            .. Topology.Nodes.Select(node => new FormerNode(node.Id, node.Name)),
        ];
        Removed = [.. known.Where(one => topology.FindNode(one.Node) is null).DistinctBy(one => one.Node)];
        Topology = topology;
    }

    public void SaveTopology()
    {
        if (Removed.Length > 0 || File.Exists(In(RemovedName)))
        {
            SetupFiles.Write(Path, RemovedName, string.Join('\n', [.. Removed.Select(RemovedMembers.Format), ""]));
        }

        SetupFiles.Write(Path, TopologyName, TopologyFile.WriteShort(Topology));
    }

    /// <summary>The node certificates that are neither revoked nor expired, by node and oldest first.</summary>
    public ILookup<string, Credential> ValidNodeCertificates()
    {
        var revoked = Revoked;
        return ReadIssued()
            .Select(one => one.Credential)
            .Where(one =>
                one.Role == AccessRole.Node && !revoked.Contains(one.Serial) && one.Expires > DateTimeOffset.UtcNow
            )
            .ToLookup(one => one.Name);
    }

    /// <summary>Issues a certificate as STEM.crt and STEM.key, with the CA file and revocation list beside them.</summary>
    /// <param name="extraHosts">Null: those of the holder's previous certificate.</param>
    public void IssueCertificate(
        string directory,
        AccessRole role,
        string name,
        TimeSpan lifetime,
        string[]? extraHosts = null
    )
    {
        extraHosts ??= ReadIssued()
            .LastOrDefault(old => old.Credential.Name == name && old.Credential.Role == role)
            ?.Hosts
            ?? [];
        var authority = Authority;
        var credential = authority.NewCredential(role, name, lifetime);
        var addresses = Topology.FindNode(name)?.Dies.Select(die => die.Grpc.Host) ?? [];
        var (certificate, key) = authority.SignCertificate(
            credential,
            [.. addresses, .. extraHosts, "localhost", "127.0.0.1", "::1"]
        );
        new TrustStore(Path, Topology.Cluster).Verify(X509Certificate2.CreateFromPem(certificate));
        Record(new("certificate", credential, extraHosts));
        CopyTrustTo(directory);
        var stem = role == AccessRole.Node ? "node" : "client";
        SetupFiles.Write(directory, $"{stem}.key", key);
        SetupFiles.Write(directory, $"{stem}.crt", certificate);
    }

    public string IssueToken(AccessRole role, string name, TimeSpan lifetime, JoinScope? scope = null)
    {
        var credential = Authority.NewCredential(role, name, lifetime) with { Scope = scope };
        var token = Authority.SignToken(credential);
        if (token.Length > TrustStore.JoinTokenCharsMax)
        {
            throw new CredentialException(
                $"the token would have {token.Length} characters, and the limit is {TrustStore.JoinTokenCharsMax}; use ranges or globs, such as cn[001-500] or cn*"
            );
        }

        Record(new("token", credential, []) { Lifetime = lifetime });
        return token;
    }

    public void Revoke(IEnumerable<string> serials) =>
        SetupFiles.Write(Path, PemFiles.Revocations, Authority.SignRevocations([.. Revoked.Union(serials)]));

    /// <summary>Signs with a new CA from now on, and keeps trusting the earlier ones.</summary>
    public void AddAuthority((string Certificate, string Key) authority)
    {
        if (X509Certificate2.CreateFromPem(authority.Certificate).Equals(Issuer))
        {
            throw new CredentialException("--ca-cert is the current CA; give the certificate of the new one");
        }

        SetupFiles.Write(Path, PemFiles.Authorities, authority.Certificate + Read(PemFiles.Authorities));
        SetupFiles.Write(Path, KeyName, authority.Key);
        Revoke([]);
    }

    /// <summary>Whether a certificate stays valid once the earlier CAs are dropped. Two CAs may have the same name.</summary>
    public bool SurvivesRotation(X509Certificate2 certificate)
    {
        var kept = new X509Certificate2Collection();
        kept.ImportFromPem(ChainOf(Issuer, In(PemFiles.Authorities)));
        using var chain = new X509Chain { ChainPolicy = TrustStore.ChainPolicy(kept) };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        return chain.Build(certificate)
            && chain.ChainElements.Skip(1).All(element => kept.Contains(element.Certificate));
    }

    /// <returns>False: there were none, apart from the issuers of the current CA.</returns>
    public bool DropEarlierAuthorities()
    {
        var path = In(PemFiles.Authorities);
        var before = PemFiles.Certificates(path).Distinct().Count();
        SetupFiles.Write(Path, PemFiles.Authorities, ChainOf(Issuer, path));
        return PemFiles.Certificates(path).Count < before;
    }

    public void CopyTrustTo(string directory)
    {
        SetupFiles.Write(directory, PemFiles.Authorities, Read(PemFiles.Authorities));
        SetupFiles.Write(directory, PemFiles.Revocations, Read(PemFiles.Revocations));
    }

    public void Dispose() => held.Dispose();

    private static string ChainOf(X509Certificate2 issuer, string path)
    {
        using var chain = new X509Chain { ChainPolicy = TrustStore.ChainPolicy(PemFiles.Certificates(path)) };
        return chain.Build(issuer)
            ? string.Concat(chain.ChainElements.Select(element => element.Certificate.ExportCertificatePem() + "\n"))
            : throw new CredentialException(
                $"{path}: {chain.ChainStatus[0].StatusInformation}; expected a current CA certificate with its issuers up to the root"
            );
    }

    private void Record(Issued issued) =>
        SetupFiles.Write(
            Path,
            IssuedName,
            JsonSerializer.Serialize([.. ReadIssued(), issued], IssuedJson.Default.ListIssued) + "\n"
        );

    private string In(string name) => System.IO.Path.Combine(Path, name);
}
