namespace ClusterRas.Evidence.Conditions;

/// <param name="Positions">By type, the last log record that <paramref name="Conditions"/> accounts for.</param>
public sealed record SavedConditions(UInt128 Boot, Dictionary<string, long> Positions, SavedCondition[] Conditions);

public sealed record SavedCondition(Fault Fault, long Count, long Confirmed, long SeenAt)
{
    /// <summary>See <see cref="OpenFaults"/>; null: release 0.3.0 wrote the file.</summary>
    public Dictionary<string, long>? Open { get; init; }

    public int ShownRank { get; init; }

    /// <summary>Null: release 0.5.0 or an earlier one wrote the file.</summary>
    public Receipt[]? Receipts { get; init; }
}
