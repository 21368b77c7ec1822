using ClusterRas.Fabric;
using ClusterRas.Options;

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
    public string DevicePath => Under("dev/sentry_msg_helper");

    public static SentryOptions Read(OptionValues values) =>
        new(
            values.Get(CoreOptions.Sentry),
            Path.GetFullPath(values.Get(CoreOptions.SentryRoot)),
            values.Get(CoreOptions.XalarmClient) ?? values.Get(CoreOptions.Xalarm),
            values.IsSet(CoreOptions.XalarmClient)
        );

    /// <summary>The jetty that rasd opens on a node with these options.</summary>
    public static JettyId? JettyOf(NodeOptions node, Topology topology) =>
        topology.Ub.JettyForRasd(
            node.Sentry.ManagesDrivers
                || node.Devices.Contains(node.Sentry.DevicePath)
                || Directory.Exists(node.Sentry.Under("proc/sentry_urma_comm"))
        );

    public string Under(string path) => Path.Combine(Root, path);
}
