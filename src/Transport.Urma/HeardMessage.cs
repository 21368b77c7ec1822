using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Transport.Urma;

/// <summary>The 40 bytes of a kernel, as they came on a jetty of this node. Instants are by <see cref="MonotonicClock"/>.</summary>
/// <param name="From">Whose it is by the adapter's word.</param>
/// <param name="Since">It came then or later.</param>
/// <param name="PortOpenedAt">Copies that were said before that have reached nobody on this DIE.</param>
public readonly record struct HeardMessage(Die Die, Eid From, NodeMessage Message, Instant Since, Instant PortOpenedAt);
