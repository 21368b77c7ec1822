using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization;

namespace ClusterRas.Security;

/// <summary>What a certificate or token says about its holder.</summary>
/// <param name="Serial">Lower-case hex digits; revocation goes by it.</param>
public sealed record Credential(string Cluster, AccessRole Role, string Name, string Serial, DateTimeOffset Expires)
{
    /// <summary>How long before its expiry a credential is reported.</summary>
    public static readonly TimeSpan WarnBefore = TimeSpan.FromDays(30);

    /// <summary>The limits of a join token; null for other credentials.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JoinScope? Scope { get; init; }

    /// <summary>Reads the subject <c>O=cluster, OU=role, CN=name</c>. Does not verify the certificate.</summary>
    public static Credential Of(X509Certificate2 certificate)
    {
        var subject = certificate
            .SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements)
            .ToLookup(part => part.GetSingleElementType().Value, part => part.GetSingleElementValue());
        return
            Single("2.5.4.10") is { } cluster
            && AccessRoles.Parse(Single("2.5.4.11")) is { } role and not AccessRole.Join
            && Single("2.5.4.3") is { } name
            ? new(
                cluster,
                role,
                name,
                Convert.ToHexStringLower(certificate.SerialNumberBytes.Span),
                certificate.NotAfter.ToUniversalTime()
            )
            : throw new CredentialException("the certificate's subject is not O=CLUSTER, OU=ROLE, CN=NAME");

        string? Single(string oid) => subject[oid].ToArray() is [{ } value] && IsName(value) ? value : null;
    }

    /// <summary>Whether this can be a holder's name: 1 to 64 characters and no control characters.</summary>
    public static bool IsName(string text) => text.Length is > 0 and <= 64 && !text.Any(char.IsControl);

    /// <summary>Throws unless it is a node's, and that of <paramref name="node"/> if one is given.</summary>
    public void RequireNode(string? node)
    {
        if (Role != AccessRole.Node || (node is not null && node != Name))
        {
            throw new CredentialException(
                $"the certificate is for {Role.Name()} {Name}, not for {(node is null ? "a node" : $"node {node}")}"
            );
        }
    }
}
