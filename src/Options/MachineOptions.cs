using System.Collections.Immutable;
using System.Net;
using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Where rasd learns that a machine was reset or is dumping: QEMU, watchdog drivers and fence_kdump_send.</summary>
public sealed record MachineOptions(
    ImmutableArray<(TopologyNode Node, string Path)> Monitors,
    ImmutableArray<IPEndPoint> FenceKdump,
    string WatchdogSysfs
)
{
    private const int FenceKdumpPort = 7410;
    private const int MaxSocketPathBytes = 107;

    internal static readonly ListOption<(string Node, string Path)> QmpOption = new NodeOption(
        "qmp",
        "--qmp NODE=SOCKET",
        "the QEMU monitor of a node that is a guest of this machine",
        "a list of NODE=SOCKET, with absolute paths of Unix sockets",
        "none",
        "[\"n01=/run/qemu/n01-ras.qmp\"]",
        "rasd retries every second while it cannot connect"
    ).AsList(NodeOptionKind.Texts, ParseMonitor);

    internal static readonly ListOption<IPEndPoint> FenceKdumpOption = new NodeOption(
        "fence_kdump",
        "--fence-kdump IP[:PORT]",
        "a local address on which to receive fence_kdump_send packets, which are unauthenticated",
        "a list of IP addresses, each with an optional port (7410); :: is every address",
        "none",
        "[\"10.0.0.1\"]",
        "rasd and the fence_kdump agent cannot share a port"
    ).AsList(
        NodeOptionKind.Texts,
        text => ParseAddress(text) ?? throw new BadValueException(expected: "IP, IP:PORT or [IPv6]:PORT"),
        distinctBy: address => address
    );

    internal static readonly ValueOption<string> WatchdogSysfsOption = new NodeOption(
        "watchdog_sysfs",
        "--watchdog-sysfs DIR",
        "the directory where watchdog drivers report that they reset this machine",
        "the path of a directory",
        "/sys/class/watchdog",
        "\"/host/sys/class/watchdog\"",
        "a watchdog reset is not recognized after the reboot"
    ).AsPath();

    /// <summary>Collects nothing.</summary>
    public static MachineOptions None { get; } = new([], [], "");

    /// <summary>Their entries in <see cref="NodeOption.All"/>.</summary>
    public static ImmutableArray<NodeOption> Declarations => [QmpOption, FenceKdumpOption, WatchdogSysfsOption];

    /// <param name="topology">Null: node names are not checked.</param>
    internal static MachineOptions Read(OptionValues values, Topology? topology)
    {
        var monitors = new List<(TopologyNode Node, string Path)>();
        foreach (var ((name, path), text) in values.Items(QmpOption))
        {
            if (
                topology?.FindHost(name) is { } node
                && !monitors.Exists(other => other.Node == node || other.Path == path)
            )
            {
                monitors.Add((node, path));
            }
            else if (topology is not null)
            {
                values.Refuse(
                    QmpOption,
                    $"has {Spelling.Shown(text.Value)}",
                    "a node of the topology, and each node and socket once",
                    text
                );
            }
        }

        return new([.. monitors], values.Get(FenceKdumpOption), values.Get(WatchdogSysfsOption));
    }

    private static (string Node, string Path) ParseMonitor(string text) =>
        text.Split('=', 2) is [{ Length: > 0 } name, ['/', ..] path]
        && Encoding.UTF8.GetByteCount(path) <= MaxSocketPathBytes
        && !path.Any(char.IsControl)
            ? (name, path)
            : throw new BadValueException(
                expected: $"NODE=SOCKET, with an absolute path of at most {MaxSocketPathBytes} bytes"
            );

    private static IPEndPoint? ParseAddress(string text) =>
        // .NET would read a lone port number as an IPv4 address.
        !IPEndPoint.TryParse(text, out var address) || (text.AsSpan().Count('.') != 3 && text.AsSpan().Count(':') < 2)
            ? null
        : address.Port != 0 ? address
        : text.AsSpan().Count(':') == 1 || text.Contains("]:", StringComparison.Ordinal) ? null
        : new IPEndPoint(address.Address, FenceKdumpPort);
}
