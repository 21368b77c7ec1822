using System.Text;
using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>Keeps <c>servers</c> in the agents' bundle in step with the topology.</summary>
internal static class AgentBundleServers
{
    private const string FileName = "agent.json";

    /// <summary>Replaces a list that came from the earlier topology. One that the operator wrote stays, like the rest of the file.</summary>
    /// <returns>What the operator has to do; null: nothing.</returns>
    public static string? Update(string bundle, Topology before, Topology after)
    {
        var (old, wanted) = (AddressesOf(before), AddressesOf(after));
        if (after.Tuning[ClusterOption.AgentPort] == 0 || old.SequenceEqual(wanted))
        {
            return null;
        }

        var list = $"[{string.Join(", ", wanted.Select(static address => $"\"{address}\""))}]";
        var path = Path.Combine(bundle, FileName);
        var bytes = File.Exists(path) ? Encoding.UTF8.GetBytes(PemFiles.Text(path)) : [];
        var named = new OptionValues([AgentFile.Servers], new(IsAgent: true, path)).Get(AgentFile.Servers);
        if (named.IsDefaultOrEmpty || !named.All(old.Contains) || FindList(bytes) is not var (start, end))
        {
            return $"the servers are now {list}; check servers in the {FileName} of the agents and of their image";
        }

        var text = Encoding.UTF8.GetString(bytes, 0, start) + list + Encoding.UTF8.GetString(bytes.AsSpan(end));
        SetupFiles.Write(bundle, FileName, text);
        return $"{path} has the servers' new addresses; copy it to the agents' image. Running agents follow the servers";
    }

    private static List<HostPort> AddressesOf(Topology topology) =>
        [.. topology.Nodes.Select(static node => node.Dies[0].Grpc)];

    /// <summary>Where the list is in the file; null: it has none, or is malformed.</summary>
    private static (int Start, int End)? FindList(byte[] bytes)
    {
        var reader = new Utf8JsonReader(
            bytes,
            new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip }
        );
        try
        {
            while (reader.Read())
            {
                if (
                    reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 }
                    && reader.ValueTextEquals("servers")
                )
                {
                    reader.Read();
                    var start = (int)reader.TokenStartIndex;
                    reader.Skip();
                    return (start, (int)reader.BytesConsumed);
                }
            }
        }
        catch (JsonException)
        {
            // The operator is told to check the file.
        }

        return null;
    }
}
