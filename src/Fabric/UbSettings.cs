using System.Collections.Immutable;

namespace ClusterRas.Fabric;

/// <summary>What a map says about the UnifiedBus beside addresses; all of it may be left out.</summary>
/// <param name="Jetty">Of all nodes. Null: no URMA is planned.</param>
/// <param name="Timeouts">Of all nodes that have none of their own.</param>
/// <param name="Gaps">Pairs that are not to be linked, in order, each once.</param>
public sealed record UbSettings(JettyId? Jetty, BlockingTimeouts Timeouts, ImmutableArray<LinkGap> Gaps)
{
    /// <summary>Nothing said.</summary>
    public static readonly UbSettings None = new(null, default, []);

    /// <summary>The jetty that rasd opens on all nodes; null: see <see cref="JettyForRasd"/>.</summary>
    public JettyId? RasdJetty { get; init; }

    /// <summary>The jetty that rasd opens. An id has one owner per device, and <see cref="Jetty"/> is the kernel's.</summary>
    /// <param name="hasDrivers">The node runs the sysSentry drivers. Without them rasd stands in for the kernel, on the kernel's id.</param>
    public JettyId? JettyForRasd(bool hasDrivers) =>
        RasdJetty
        ?? (hasDrivers && Jetty is { Value: var id } ? new JettyId(id == JettyId.Max ? id - 1 : id + 1) : Jetty);
}
