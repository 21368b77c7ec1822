using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Agents;

/// <summary>What an agent's credential says.</summary>
/// <param name="Joined">The entry of the boot that it was issued in. A server that lacks this entry is behind.</param>
internal sealed record AgentIdentity(NodeId Node, string Name, LogIndex Joined, DateTimeOffset Expires);

/// <summary>Issues and verifies the bearer credentials of agents. Servers store none of them.</summary>
/// <remarks>The signature covers the cluster's id and the node's name, because a new or restored cluster reuses node ids.</remarks>
internal static class AgentCredentials
{
    public const string Prefix = "agent.";

    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(30);
    public static readonly TimeSpan RenewAfter = Lifetime / 3;

    private const int CharsMax = 256;

    /// <summary>None: the log is empty.</summary>
    public static ClusterId ClusterOf(ClusterState state) =>
        (state.BootstrapEntry?.Payload as EntryPayload.Bootstrapped)?.Cluster ?? default;

    public static string Issue(AgentIdentity agent, ClusterId cluster, ImmutableArray<byte> clusterKey)
    {
        var claims = FormattableString.Invariant(
            $"{Prefix}{agent.Node.Value}.{agent.Name}.{agent.Joined.Value}.{agent.Expires.ToUnixTimeSeconds()}"
        );
        return $"{claims}.{Sign(claims, cluster, clusterKey)}";
    }

    /// <summary>Checks the signature and the expiry, but not whether the node is still an agent.</summary>
    /// <exception cref="CredentialException">It is not valid.</exception>
    public static AgentIdentity Verify(string text, ClusterId cluster, ImmutableArray<ImmutableArray<byte>> clusterKeys)
    {
        if (
            !IsSigned(text, cluster, clusterKeys)
            || text.Split('.') is not [_, var node, var name, var joined, var expires, _]
        )
        {
            throw new CredentialException("the agent credential is incomplete or was not issued by this cluster");
        }

        var agent = new AgentIdentity(
            new NodeId(int.Parse(node, CultureInfo.InvariantCulture)),
            name,
            new LogIndex(long.Parse(joined, CultureInfo.InvariantCulture)),
            DateTimeOffset.FromUnixTimeSeconds(long.Parse(expires, CultureInfo.InvariantCulture))
        );
        return agent.Expires < DateTimeOffset.UtcNow
            ? throw new CredentialException($"the agent credential of {name} expired at {agent.Expires:u}")
            : agent;
    }

    /// <summary>Whether that cluster has issued it, even if it has expired.</summary>
    public static bool IsSigned(string text, ClusterId cluster, ImmutableArray<ImmutableArray<byte>> clusterKeys) =>
        text.Length <= CharsMax
        && text.LastIndexOf('.') is > 0 and var dot
        && clusterKeys.Any(key =>
            CryptographicOperations.FixedTimeEquals(
                Encoding.UTF8.GetBytes(Sign(text[..dot], cluster, key)),
                Encoding.UTF8.GetBytes(text[(dot + 1)..])
            )
        );

    private static string Sign(string claims, ClusterId cluster, ImmutableArray<byte> clusterKey) =>
        Convert.ToHexStringLower(
            HMACSHA256.HashData(
                clusterKey.AsSpan(),
                Encoding.UTF8.GetBytes(
                    FormattableString.Invariant($"clusterras agent credential 1 {cluster.Value:x32} {claims}")
                )
            )
        );
}
