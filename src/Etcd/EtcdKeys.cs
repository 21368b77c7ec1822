using Etcdserverpb;
using Google.Protobuf;

namespace ClusterRas.Etcd;

/// <summary>The key layout under the configured prefix (docs/internals/formats.md).</summary>
public static class EtcdKeys
{
    /// <summary>The directory of one cluster's election and log.</summary>
    public static string Cluster(string prefix, string cluster) => $"{prefix}/clusters/{cluster}/";

    /// <summary>The directory of the clusters' summaries.</summary>
    public static string Fleet(string prefix) => $"{prefix}/fleet/";

    /// <summary>A request for all keys in a directory, which ends with a slash.</summary>
    public static RangeRequest Under(string directory) =>
        new() { Key = ByteString.CopyFromUtf8(directory), RangeEnd = ByteString.CopyFromUtf8(directory[..^1] + '0') };
}
