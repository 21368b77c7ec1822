namespace ClusterRas.E2e.Fixture;

/// <summary>Cluster-wide settings. Consecutive scenarios with equal settings share a cluster.</summary>
/// <param name="WindowMs">How long the kernel waits for an ack.</param>
/// <param name="Handler">Give the peers a required panic handler; see <see cref="HeldHandler" />.</param>
internal sealed record ClusterSpec(int WindowMs = 30_000, bool Handler = false)
{
    /// <summary>More flags for the rasd of a peer, by node number.</summary>
    public Func<Cluster, int, string[]>? PeerOptions { get; init; }

    /// <summary>Runs when the switch and the cluster's directory exist, before any node starts.</summary>
    public Func<Cluster, Task>? SetupAsync { get; init; }
}
