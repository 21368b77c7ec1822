namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of the etcd back end.</summary>
internal static class EtcdLogNames
{
    public static IReadOnlyList<LogName> All { get; } =
    [
        new(
            "etcd.unavailable",
            "etcd",
            "A request failed at every endpoint, or etcd's log does not continue this node's. rasd keeps trying.",
            "Expected briefly while etcd elects a leader. Otherwise: rasctl status, etcdctl endpoint health."
        ),
        new("etcd.available", "etcd", "No request to etcd is failing any more.", ""),
    ];
}
