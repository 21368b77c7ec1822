using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace ClusterRas.Options;

/// <summary>The Unix socket on which an agent answers rasctl. See proto/clusterras/v1/agent_control.proto.</summary>
public static class AgentSocket
{
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    /// <summary>An abstract address, which works on a full or read-only disk too. The data directory tells agents of one machine apart.</summary>
    public static UnixDomainSocketEndPoint Of(string dataFolder)
    {
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(dataFolder));
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(path));
        return new($"\0clusterras-agent-{Convert.ToHexStringLower(digest, 0, 8)}");
    }

    /// <summary>The other end runs as root or as this process's user. Such an address has no permissions, so both ends check this.</summary>
    public static bool IsTrusted(Socket connection)
    {
        Span<byte> credentials = stackalloc byte[12];
        connection.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        var user = BitConverter.ToUInt32(credentials[4..]);
        return user == 0 || user == EffectiveUser();
    }

    private static uint EffectiveUser()
    {
        var line = File.ReadLines("/proc/self/status").First(one => one.StartsWith("Uid:", StringComparison.Ordinal));
        return uint.Parse(line.Split('\t')[2], CultureInfo.InvariantCulture);
    }
}
