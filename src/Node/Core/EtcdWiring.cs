using ClusterRas.Codec;
using ClusterRas.Etcd;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Creates a core's etcd back end and logs its state.</summary>
internal static partial class EtcdWiring
{
    public static EtcdLogCodec Codec { get; } =
        new(EntryCodec.Encode, EntryCodec.Decode, SnapshotCodec.Encode, SnapshotCodec.Decode);

    /// <summary>Null with the embedded Raft.</summary>
    /// <param name="cluster">The cluster of the node's ledger.</param>
    public static EtcdBackend? Create(NodeOptions options, ClusterId cluster, Action<Input> post)
    {
        if (options.Etcd is not { } settings)
        {
            return null;
        }

        var isMarked = false;
        return new EtcdBackend(settings, options.Topology.Cluster, options.Protocol, Codec)
        {
            Post = news =>
            {
                // Not at the start: a node that was pointed at etcd before the migration can still go back.
                if (
                    !isMarked
                    && news is StoreEvent.Loaded { Head: { } head }
                    && (cluster.IsNone || cluster == head.Cluster)
                )
                {
                    isMarked = EtcdMarker.TryWrite(options);
                }

                post(new Input.FromStore(news));
            },
        };
    }

    /// <summary group="etcd">A request failed at every endpoint, or etcd's log does not continue this node's. rasd
    /// keeps trying.</summary>
    /// <remarks>Expected briefly while etcd elects a leader. Otherwise: rasctl status, etcdctl endpoint
    /// health.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "etcd.unavailable", Message = "Cannot use etcd: {Reason}")]
    public static partial void EtcdUnavailable(this ILogger log, string reason);

    /// <summary group="etcd">No request to etcd is failing any more.</summary>
    [LoggerMessage(Level = LogLevel.Information, EventName = "etcd.available", Message = "etcd is usable again")]
    public static partial void EtcdAvailable(this ILogger log);
}
