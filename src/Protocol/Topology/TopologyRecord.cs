using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The newest topology change in the log. That entry also holds everything that is needed about earlier topologies.</summary>
public sealed record TopologyRecord
{
    /// <summary>How many digests of earlier topologies are kept. Peers recognize each other by them, so a node that has missed more
    /// changes must be started with the newest file.</summary>
    public const int AncestorsMax = 64;

    /// <summary>The longest topology text, in UTF-16 characters. 32 nodes take about 12,000.</summary>
    public const int TextLengthMax = 128 * 1024;

    public static readonly TopologyRecord Empty = new();

    /// <summary>Null if the topology has never changed, in which case each node runs with its file.</summary>
    public Entry? Newest { get; init; }

    public EntryPayload.TopologyChanged? Change => Newest?.Payload as EntryPayload.TopologyChanged;

    /// <summary>How many topology changes have been applied.</summary>
    public long Version => Change?.Version ?? 0;

    /// <summary>The node was in an earlier topology, but is not in the newest.</summary>
    public bool IsFormer(NodeId node) => Change?.Former.Any(former => former.Node == node) ?? false;

    public TopologyRecord Apply(Entry entry) =>
        entry.Payload is EntryPayload.TopologyChanged change && change.Version > Version
            ? this with
            {
                Newest = entry,
            }
            : this;
}
