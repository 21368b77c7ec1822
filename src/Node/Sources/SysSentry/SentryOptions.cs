using ClusterRas.Fabric;

namespace ClusterRas.Node.Sources;

/// <summary>Which parts of sysSentry's user space this node replaces.</summary>
/// <param name="ManagesDrivers">Load and arm the drivers, and take over the monitor's duties.</param>
/// <param name="Root">The directory that holds proc, sys, dev, sbin and usr.</param>
/// <param name="XalarmDirectory">Where the xalarm sockets are; null: xalarm is off.</param>
/// <param name="IsXalarmClient">The sockets belong to an existing xalarmd.</param>
internal sealed record SentryOptions(
    bool ManagesDrivers = false,
    string Root = "/",
    string? XalarmDirectory = null,
    bool IsXalarmClient = false
)
{
    // A socket path has at most 107 bytes.
    private const int DirectoryBytesMax = 90;

    public string DevicePath => Under("dev/sentry_msg_helper");

    public static SentryOptions Read(RawOptions raw, List<string> problems)
    {
        var isClient = raw.Text("xalarm_client") is not null;
        if (isClient && raw.Text("xalarm") is not null)
        {
            problems.Add(
                $"{raw.NameOf("xalarm")} and {raw.NameOf("xalarm_client")} exclude each other; keep the first to replace xalarmd, or the second to use it"
            );
        }

        var name = isClient ? "xalarm_client" : "xalarm";
        var directory = raw.Text(name);
        if (directory is not null && System.Text.Encoding.UTF8.GetByteCount(directory) is 0 or > DirectoryBytesMax)
        {
            problems.Add(
                $"{raw.NameOf(name)}: expected a directory path of 1 to {DirectoryBytesMax} bytes, such as /run/xalarm"
            );
        }

        var root = raw.Text("sentry_root") ?? "/";
        if (!Directory.Exists(root))
        {
            problems.Add($"{raw.NameOf("sentry_root")}: {Spelling.Shown(root)} is not a directory");
            return new();
        }

        return new(raw.IsOn("sentry"), Path.GetFullPath(root), directory, isClient);
    }

    /// <summary>The jetty that rasd opens on a node with these options.</summary>
    public static JettyId? JettyOf(NodeOptions node, Topology topology) =>
        topology.Ub.JettyForRasd(
            node.Sentry.ManagesDrivers
                || node.Devices.Contains(node.Sentry.DevicePath)
                || Directory.Exists(node.Sentry.Under("proc/sentry_urma_comm"))
        );

    public string Under(string path) => Path.Combine(Root, path);
}
