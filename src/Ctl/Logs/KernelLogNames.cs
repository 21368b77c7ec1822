namespace ClusterRas.Ctl.Logs;

/// <summary>The log events of netconsole and pstore.</summary>
internal static class KernelLogNames
{
    private const string Group = "Kernel logs";

    public static IReadOnlyList<LogName> All { get; } =
    [
        new("netconsole.listening", Group, "This node receives other nodes' kernel messages.", ""),
        new(
            "netconsole.listen_failed",
            Group,
            "The netconsole port cannot be used. rasd retries every 5 seconds.",
            "Find its owner with ss -ulpn, or choose another port in netconsole_receivers."
        ),
        new(
            "netconsole.unknown_node",
            Group,
            "A netconsole option names a node that the topology lacks.",
            "Correct netconsole_receivers or netconsole_addresses, and restart rasd."
        ),
        new("netconsole.sending", Group, "rasd has created or updated a netconsole target in this kernel.", ""),
        new(
            "netconsole.setup_failed",
            Group,
            "A receiver may not get this kernel's messages. What the kernel refuses is retried every 5 minutes.",
            "Check that configfs is mounted and the receiver is up. dmesg says if the interface lacks netpoll."
        ),
        new(
            "pstore.unreadable",
            Group,
            "A pstore record or directory could not be read; the others are still collected.",
            "rasd must run as root. An .enc.z record is damaged, or was compressed by another kernel's algorithm."
        ),
    ];
}
