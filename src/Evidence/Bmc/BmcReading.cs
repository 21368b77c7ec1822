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

    /// <summary>The log was seen to take records without free space, as a ring does. So it is never full.</summary>
    public bool LogWraps { get; init; }

    /// <summary>Adds the event log. If that fails, the power state, the GUID and the previous position stay.</summary>
    /// <param name="last">The last reading of this BMC, in any boot.</param>
    public async Task<BmcReading> WithLogAsync(
        IBmcReader reader,
        BmcReading? last,
        Func<Task<Instant>> clock,
        CancellationToken stop
    )
    {
        var previous = last?.Boot == Boot ? last : null;
        var wraps = last is { LogWraps: true };
        try
        {
            var position = await reader.ReadPositionAsync(stop);
            var now = await clock();
            List<SelRecord>? added = null;
            if (
                last?.Position is { } before
                && (previous is not null || before.IsFull)
                && position.HasNewsSince(before)
            )
            {
                var records = await reader.ListAsync(stop);
                wraps |= before.HasGrownWhileFull(records);
                added = previous is null ? null : before.NewOf(records, position.Clock, now - last.At, now - last.At);
            }

            // The list is newer than the position, and the node must outlive both.
            return this with
            {
                At = now,
                Position = position,
                LogWraps = wraps,
                Faults = SelCauses.ConditionsOf(added ?? [], Boot),
                ReadUntil = await clock(),
                LogError = position.Gap == "" ? null : $"{Bmc}: the event log is incomplete: {position.Gap}",
            };
        }
        catch (IOException error)
        {
            return this with
            {
                At = previous?.At ?? At,
                Position = previous?.Position,
                LogWraps = wraps,
                LogError = error.Message,
            };
        }
    }

    /// <summary>Finds out before a failure whether recovery could see a restart.</summary>
    internal async Task<BmcReading> WithRestartLogsTestedAsync(IBmcReader reader, CancellationToken stop)
    {
        try
        {
            await reader.ReadRestartLogsAsync(TimeSpan.Zero, stop);
            return this;
        }
        catch (IOException error)
        {
            return this with { LogError = LogError ?? error.Message };
        }
    }
}
