namespace ClusterRas.Storage.Archive;

/// <summary>A boot with its outages.</summary>
/// <param name="End">The node's next boot or its removal; <see cref="long.MaxValue"/>: neither has come.</param>
/// <param name="Ending">The first outage that took the node down.</param>
/// <param name="Outages">Of <see cref="NodeHistory.Outages"/>.</param>
public readonly record struct BootSpan(BootRow Boot, long End, OutageRow? Ending, Range Outages)
{
    public long Start => Math.Min(Boot.StartUnixMs, End);

    public long UpUntil => Math.Clamp(Ending?.StartUnixMs ?? End, Start, End);

    /// <summary>From an outage to the node's next boot; null: it has not come back.</summary>
    public long? RecoveryMs(OutageRow outage) =>
        End == long.MaxValue || Boot.RemovedUnixMs is not null ? null : Math.Max(0, End - outage.StartUnixMs);
}

/// <summary>One node's boots and outages, from some boot on.</summary>
public sealed class NodeHistory
{
    /// <summary>By id.</summary>
    public List<BootRow> Boots { get; } = [];

    /// <summary>By boot.</summary>
    public List<OutageRow> Outages { get; } = [];

    /// <summary>Newest first. The spans do not overlap, even if the master's clock has jumped.</summary>
    public IEnumerable<BootSpan> Spans()
    {
        var (next, first) = (long.MaxValue, Outages.Count);
        for (var at = Boots.Count - 1; at >= 0; at--)
        {
            var (boot, last) = (Boots[at], first);
            OutageRow? ending = null;
            for (; first > 0 && Outages[first - 1].BootRowId >= boot.Id; first--)
            {
                if (Outages[first - 1] is { EndsBoot: true } outage && !(ending?.StartUnixMs < outage.StartUnixMs))
                {
                    ending = outage;
                }
            }

            yield return new(boot, Math.Min(next, boot.RemovedUnixMs ?? next), ending, first..last);
            next = Math.Min(next, boot.StartUnixMs);
        }
    }
}
