using ClusterRas.Storage.History;

namespace ClusterRas.Node.Stats;

/// <summary>A boot with its outages.</summary>
/// <param name="End">The node's next boot or its removal; <see cref="long.MaxValue"/>: neither has come.</param>
/// <param name="Ending">The first outage that took the node down.</param>
/// <param name="Outages">Of <see cref="NodeHistory.Outages"/>.</param>
internal readonly record struct BootSpan(BootRow Boot, long End, OutageRow? Ending, Range Outages)
{
    public long Start => Math.Min(Boot.StartUnixMs, End);

    public long UpUntil => Math.Clamp(Ending?.StartUnixMs ?? End, Start, End);

    /// <summary>From an outage to the node's next boot; null: it has not come back.</summary>
    public long? RecoveryMs(OutageRow outage) =>
        End == long.MaxValue || Boot.RemovedUnixMs is not null ? null : Math.Max(0, End - outage.StartUnixMs);
}

/// <summary>One node's rows. They are structs, because the garbage collector's pauses grow with the number of objects.</summary>
internal sealed class NodeHistory
{
    /// <summary>By id.</summary>
    public List<BootRow> Boots { get; } = [];

    /// <summary>By boot.</summary>
    public List<OutageRow> Outages { get; } = [];

    public int Rows => Boots.Count + Outages.Count;

    /// <summary>Drops the oldest boots with their outages. The current boot stays, with its newest outages.</summary>
    public void KeepNewest(int rowsMax)
    {
        var (boots, outages) = (0, 0);
        foreach (var span in Spans())
        {
            var ofBoot = span.Outages.GetOffsetAndLength(Outages.Count).Length;
            if (boots > 0 && boots + outages + 1 + ofBoot > rowsMax)
            {
                break;
            }

            boots++;
            outages += Math.Min(ofBoot, rowsMax - 1);
        }

        Boots.RemoveRange(0, Boots.Count - boots);
        Outages.RemoveRange(0, Outages.Count - outages);
    }

    public void Put(BootRow row)
    {
        var at = Boots.FindLastIndex(known => known.Id <= row.Id);
        if (at >= 0 && Boots[at].Id == row.Id)
        {
            Boots[at] = row;
        }
        else
        {
            Boots.Insert(at + 1, row);
        }
    }

    public void Add(OutageRow row) =>
        Outages.Insert(Outages.FindLastIndex(known => known.BootRowId <= row.BootRowId) + 1, row);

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
