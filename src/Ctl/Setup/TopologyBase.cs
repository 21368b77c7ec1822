using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Setup;

/// <summary>The file beside a topology from <c>init --add</c> that lists the digests it was built from, and last its own.</summary>
/// <remarks><c>init --add</c> works offline. With this, <c>topology apply</c> can tell that the result would undo a later change.</remarks>
internal static class TopologyBase
{
    /// <summary>Notes that <paramref name="next"/> adds nodes to <paramref name="before"/>, which may itself be unapplied.</summary>
    public static void Record(string topologyPath, Topology before, Topology next) =>
        SetupFiles.Write(
            Path.GetDirectoryName(topologyPath)!,
            Path.GetFileName(PathOf(topologyPath)),
            string.Join('\n', [.. Read(topologyPath, before) ?? [before.Digest.ToString()], next.Digest.ToString(), ""])
        );

    /// <summary>Whether the file was built from another topology than the cluster has. An edited file is the operator's own.</summary>
    public static bool IsStale(string topologyPath, Topology file, Topology live) =>
        Read(topologyPath, file) is { } digests && !digests.Contains(live.Digest.ToString());

    /// <summary>Call once the file is applied, or replaced by one of the operator's.</summary>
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

    private static string[]? Read(string topologyPath, Topology file) =>
        File.Exists(PathOf(topologyPath))
        && InputFile.Refusal(PathOf(topologyPath), out var bytes) is null
        && new StreamReader(new MemoryStream(bytes))
            .ReadToEnd()
            .Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries)
            is [.., var own] digests
        && own == file.Digest.ToString()
            ? digests
            : null;
}
