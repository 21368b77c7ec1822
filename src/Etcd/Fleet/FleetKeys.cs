using Etcdserverpb;
using Google.Protobuf;

namespace ClusterRas.Etcd.Fleet;

/// <summary>One cluster's keys in the fleet directory (docs/internals/formats.md).</summary>
internal sealed class FleetKeys(string prefix, string cluster)
{
    public string Directory { get; } = $"{EtcdKeys.Fleet(prefix)}{cluster}/";

    public ByteString Summary => ByteString.CopyFromUtf8(Directory + "summary");

    public ByteString Seen => ByteString.CopyFromUtf8(Directory + "seen");

    public ByteString Live => ByteString.CopyFromUtf8(Directory + "live");

    /// <summary>A key that does not exist has revision 0.</summary>
    public static Compare HasRevision(ByteString key, long revision) =>
        new()
        {
            Key = key,
            Target = Compare.Types.CompareTarget.Mod,
            ModRevision = revision,
        };
}
