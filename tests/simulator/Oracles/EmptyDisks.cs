namespace ClusterRas.Simulator.Oracles;

/// <summary>B2: a disk has no log before it belongs to a cluster.</summary>
/// <remarks>Else it passes for empty, and helps to found another one.</remarks>
internal sealed class EmptyDisks : IOracle
{
    public string Name => "B2";

    public Topic Sees => Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Stored { Write: { Append.Count: > 0 } or { Snapshot: not null } }
        && chronicle.Disk(sighting.Node) is { HardState.Cluster.IsNone: true }
            ? $"{sighting.Node} takes a log, and its disk belongs to no cluster"
            : null;
}
