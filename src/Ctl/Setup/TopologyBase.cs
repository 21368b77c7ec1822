using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Setup;

/// <summary>The file FILE.base, which lists the digests of the topologies that FILE was made from, oldest first, and the cluster's removed members.</summary>
/// <remarks>It is a separate file because rasd rejects unknown members in a topology, and JSON tools reject comments.</remarks>
internal static class TopologyBase
{
    /// <summary>Notes that the file was made from these topologies, of which some may be unapplied.</summary>
    public static void Record(string topologyPath, IEnumerable<string> digests, IEnumerable<FormerNode> removed)
    {
        if (!OutputStream.IsAt(topologyPath))
        {
            OutputFile.Write(
                PathOf(topologyPath),
                string.Join('\n', [.. digests, .. removed.Select(RemovedMembers.Format), ""]),
                mayReplace: true
            );
        }
    }

    /// <summary>Empty if there is no record.</summary>
    /// <exception cref="RefusedException">The record is unreadable or damaged.</exception>
    public static (string[] Digests, FormerNode[] Removed) Read(string topologyPath)
    {
        var path = PathOf(topologyPath);
        if (!File.Exists(path))
        {
            return ([], []);
        }

        var advice = "delete it, or fetch the topology again with rasctl topology get -o FILE";
        if (InputFile.Refusal(path, out var bytes) is not null)
        {
            throw RefusedException.Usage($"{path} cannot be read; {advice}.");
        }

        var lines = new StreamReader(new MemoryStream(bytes))
            .ReadToEnd()
            .Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries);
        var digests = Array.FindAll(lines, static line => RemovedMembers.Parse(line) is null);
        return digests.All(line => line.Length == 2 * TopologyDigest.Length && line.All(char.IsAsciiHexDigitLower))
            ? (digests, [.. RemovedMembers.Parse(lines)])
            : throw RefusedException.Usage($"{path} is not a list of topology digests; {advice}.");
    }

    /// <summary>Call once the file is applied, or replaced by one of unknown origin.</summary>
    public static void Forget(string topologyPath)
    {
        try
        {
            File.Delete(PathOf(topologyPath));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A read-only copy of the bundle.
        }
    }

    private static string PathOf(string topologyPath) => topologyPath + ".base";
}
