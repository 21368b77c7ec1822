using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>What a BMC said while its node was running.</summary>
/// <param name="Position">Null: the log was not read.</param>
internal sealed record BmcReading(BmcTarget Bmc, BootId Boot, Instant At, bool IsOn, string Guid, SelPosition? Position)
{
    /// <summary>The fatal records since the previous reading of this boot.</summary>
    public IReadOnlyList<Condition> Faults { get; init; } = [];

    /// <summary>When its last part was read.</summary>
    public Instant ReadUntil { get; init; } = At;
}
