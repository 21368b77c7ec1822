namespace ClusterRas.E2e.Fixture;

/// <summary>Cluster-wide settings. Consecutive scenarios with equal settings share a cluster.</summary>
/// <param name="WindowMs">How long the kernel waits for an ack.</param>
/// <param name="Handler">Give the peers a required panic handler; see <see cref="HeldHandler" />.</param>
internal sealed record ClusterSpec(int WindowMs = 30_000, bool Handler = false);
