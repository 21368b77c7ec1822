namespace ClusterRas.Fabric;

public sealed record TopologyReadOptions
{
    /// <summary>Most nodes to accept, up to 32; ids stay below it. Null: 16 if the topology has eids, else 32.</summary>
    public int? Limit { get; init; }

    /// <summary><see cref="Limit"/> as it applies to a topology with eids.</summary>
    public int NodeCountMax
    {
        get => Limit ?? Limits.NodeCountDefaultMax;
        init => Limit = value;
    }
}
