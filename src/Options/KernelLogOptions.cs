using System.Collections.Immutable;
using System.Net;

namespace ClusterRas.Options;

/// <summary>The node options of the kernel log classifier, netconsole and pstore.</summary>
public static class KernelLogOptions
{
    /// <summary>The kernel's records, then those that systemd-pstore has moved away.</summary>
    public static ImmutableArray<string> PstoreDefault { get; } = ["/sys/fs/pstore", "/var/lib/systemd/pstore"];

    internal static readonly ValueOption<string?> KernelLogRules = new NodeOption(
        "kernel_log_rules",
        "--kernel-log-rules FILE",
        "site rules that add a known-issue note to crashes, or set and change conditions; the same on every node",
        "the path of a file of kernel log rules",
        "none",
        "\"/etc/clusterras/kernel-log-rules.json\"",
        "logs that a node without the rules collects get no note"
    ).AsOptional(NodeOptionKind.Path);

    internal static readonly ListOption<(string Node, int Port)> NetconsoleReceivers = new NodeOption(
        "netconsole_receivers",
        "--netconsole-receiver NODE[:PORT]",
        "a node that receives kernel messages over UDP, which is unauthenticated; the same on every node",
        $"a list of up to {NetconsoleSettings.MaxReceivers} distinct node names, each with an optional :PORT (default {NetconsoleSettings.PortDefault})",
        "none",
        "[\"n01\", \"n02\"]",
        "with a single receiver, nobody receives that node's own crash"
    ).AsList(
        NodeOptionKind.Texts,
        NetconsoleSettings.ParseReceiver,
        distinctBy: receiver => receiver.Node.ToUpperInvariant(),
        NetconsoleSettings.MaxReceivers
    );

    internal static readonly ValueOption<bool> NetconsoleSend = Declare.Switch(
        "netconsole_send",
        "--netconsole-send",
        "configure this kernel's netconsole to send to the receivers",
        "the receivers get nothing unless netconsole is configured in another way"
    );

    internal static readonly ListOption<(string Node, IPAddress Address)> NetconsoleAddresses = new NodeOption(
        "netconsole_addresses",
        "--netconsole-address NODE=ADDRESS",
        "a further source address of a node's netconsole",
        "a list of NODE=ADDRESS with distinct IP addresses",
        "the addresses in the topology",
        "[\"n03=192.168.0.3\"]",
        "datagrams from other addresses are counted and dropped"
    ).AsList(NodeOptionKind.Texts, NetconsoleSettings.ParseAddress, distinctBy: source => source.Address);

    internal static readonly ListOption<string> PstoreDirs = new NodeOption(
        "pstore_dirs",
        "--pstore-dir DIR",
        "a directory that the pstore source reads",
        "a list of paths, each once",
        string.Join(" and ", PstoreDefault),
        "[\"/host/sys/fs/pstore\"]",
        "the log of the previous boot is not found"
    ).AsList(NodeOptionKind.Paths);

    /// <summary>All of them, in the order of the file.</summary>
    public static ImmutableArray<NodeOption> All { get; } =
    [KernelLogRules, NetconsoleReceivers, NetconsoleSend, NetconsoleAddresses, PstoreDirs];
}
