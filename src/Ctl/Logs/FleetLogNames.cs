namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of the fleet summary's publisher.</summary>
internal static class FleetLogNames
{
    private const string Group = "Fleet";

    public static IReadOnlyList<LogName> All { get; } =
    [
        new(
            "fleet.publish_failed",
            Group,
            "The master cannot write its summary to etcd, so the fleet will show this cluster as stale. It retries.",
            "Check etcd's health, and that this user may write under PREFIX/fleet/CLUSTER/."
        ),
        new("fleet.publish_resumed", Group, "The summary in etcd is current again.", ""),
    ];
}
