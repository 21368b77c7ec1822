using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>What a BMC said while its node was running.</summary>
/// <param name="At">When the position was read.</param>
/// <param name="Position">Null: the log was not read.</param>
public sealed record BmcReading(BmcTarget Bmc, BootId Boot, Instant At, bool IsOn, string Guid, SelPosition? Position)
{
    /// <summary>The fatal records since the previous reading of this boot.</summary>
    public IReadOnlyList<Condition> Faults { get; init; } = [];

    /// <summary>When its last part was read.</summary>
    public Instant ReadUntil { get; init; } = At;

    /// <summary>Why the log was not read to its end; null: it was, or it is not wanted.</summary>
    public string? LogError { get; init; }

    /// <summary>Adds the event log. If that fails, the power state, the GUID and the previous position stay.</summary>
    public async Task<BmcReading> WithLogAsync(
        IBmcReader reader,
        BmcReading? previous,
        Func<Task<Instant>> clock,
        CancellationToken stop
    )
    {
        try
        {
            var position = await reader.ReadPositionAsync(stop).ConfigureAwait(false);
            var now = await clock().ConfigureAwait(false);
            List<SelRecord>? added = null;
            if (previous?.Position is { } before && position.Last is not null && position.Last != before.Last)
            {
                var records = await reader.ListAsync(stop).ConfigureAwait(false);
                added = before.NewOf(records, position.Clock, now - previous.At, now - previous.At);
            }

            // The list is newer than the position, and the node must outlive both.
            return this with
            {
                At = now,
                Position = position,
                Faults = SelCauses.ConditionsOf(added ?? [], Boot),
                ReadUntil = await clock().ConfigureAwait(false),
                LogError = position.Gap == "" ? null : $"{Bmc}: the event log is incomplete: {position.Gap}",
            };
        }
        catch (IOException error)
        {
            return this with { At = previous?.At ?? At, Position = previous?.Position, LogError = error.Message };
        }
    }
}
