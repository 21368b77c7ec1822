using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterRas.Security;

namespace ClusterRas.Agent;

/// <summary>What <see cref="ServerTrust"/> keeps in the data directory.</summary>
/// <param name="FirstBoot">The boot that first wrote the file.</param>
/// <param name="Authorities">The servers' CA certificates, as PEM.</param>
internal sealed record StoredTrust(string Name, UInt128 FirstBoot, string Authorities);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(StoredTrust))]
internal sealed partial class StoredTrustJson : JsonSerializerContext;

/// <summary>Decides whether a certificate is a server's, so that a running agent follows a CA rotation. Thread-safe.</summary>
/// <remarks>It accepts the CAs of the CA file, those that a server has named since, and a certificate that a signed heartbeat reply vouches for.</remarks>
internal sealed class ServerTrust
{
    private readonly ServerContact contact;
    private volatile StoredTrust stored;
    private volatile X509Certificate2Collection learned = [];
    private volatile bool isFileOutdated;
    private volatile bool isBehind;

    public ServerTrust(string directory, string name, UInt128 boot, ServerContact contact, ILogger log)
    {
        (File, this.contact) = (new(directory, "agent-trust.json", log), contact);
        stored = File.Read(bytes => Load(bytes, name)) ?? new(name, boot, "");
        HasSurvivedABoot = stored.FirstBoot != boot;
    }

    public DataFile File { get; }

    /// <summary>The data directory has outlasted a reboot, so the next boot does not depend on the files of an image.</summary>
    public bool HasSurvivedABoot { get; }

    /// <summary>The CA file alone did not verify the last server.</summary>
    public bool IsFileOutdated => isFileOutdated;

    /// <summary>A server's CA is not known yet, and should be learned before the next boot.</summary>
    public bool IsBehind => isBehind;

    /// <param name="file">The CA file and revocation list.</param>
    /// <exception cref="CredentialException">The certificate is not acceptable.</exception>
    public Credential Verify(TrustStore file, X509Certificate2 certificate)
    {
        var isInFile = IsIssuedBy(file, certificate);
        var trust = isInFile ? file : file.Trusting(learned);
        var isVouched =
            !isInFile && !IsIssuedBy(trust, certificate) && contact.Vouches(TrustStore.Fingerprint(certificate));
        var server = isVouched ? trust.VerifyWithoutIssuer(certificate) : trust.Verify(certificate);
        (isFileOutdated, isBehind) = (!isInFile, isVouched);
        return server;
    }

    /// <summary>Takes a server's CAs in place of those learned before.</summary>
    /// <exception cref="CryptographicException">They are malformed.</exception>
    public void Learn(string authorities)
    {
        isBehind = false;
        if (authorities != stored.Authorities)
        {
            learned = Parse(authorities);
            stored = stored with { Authorities = authorities };
            Save();
        }
    }

    public void Save() => File.Write(JsonSerializer.SerializeToUtf8Bytes(stored, StoredTrustJson.Default.StoredTrust));

    private static bool IsIssuedBy(TrustStore trust, X509Certificate2 certificate)
    {
        try
        {
            trust.VerifyIssuer(certificate);
            return true;
        }
        catch (CredentialException)
        {
            return false;
        }
    }

    private static X509Certificate2Collection Parse(string pem)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(pem);
        return authorities;
    }

    private StoredTrust? Load(byte[] bytes, string name)
    {
        // An image may have been made from another machine's disk.
        if (
            JsonSerializer.Deserialize(bytes, StoredTrustJson.Default.StoredTrust) is not { } found
            || found.Name != name
        )
        {
            return null;
        }

        learned = Parse(found.Authorities);
        return found;
    }
}
