using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Storage.Archive;

/// <summary>Derives the rows behind the statistics: boots from entries, and outages from incidents.</summary>
internal sealed class HistoryRecorder(HistoryTables tables, NodeTable nodes)
{
    private const int CauseLengthMax = 200;

    // 2020. An earlier time comes from a master whose clock was not set yet.
    private const long PlausibleFromUnixMs = 1_577_836_800_000;

    public static bool IsPlausible(long? unixMs) => unixMs >= PlausibleFromUnixMs;

    /// <param name="newest">The latest time of any entry so far.</param>
    public void Record(Entry entry, long newest)
    {
        if (entry.UnixMs is not { } given)
        {
            return;
        }

        var (index, time) = (entry.Index.Value, IsPlausible(given) ? given : newest);
        switch (entry.Payload)
        {
            case EntryPayload.Joined joined:
                tables.Put(Running(joined.Node, joined.Boot.Id) with { Changed = index });
                break;
            case EntryPayload.BootDescribed boot:
                tables.Describe(Running(boot.Node, boot.Boot) with { Details = boot.Details, Changed = index });
                break;
            case EntryPayload.AgentsRemoved removed:
                Remove(removed.Nodes);
                break;
            case EntryPayload.TopologyChanged changed:
                Remove(changed.Former.Select(static former => former.Node));
                break;
            default:
                break;
        }

        BootRow Running(NodeId node, BootId boot) =>
            First(tables.BootsOf(node, index)) switch
            {
                { RemovedUnixMs: null } last when last.Boot == boot => last,
                { } removed when removed.Boot == boot => new(index, node, boot, time, null, removed.Details),
                _ => new(index, node, boot, time, null, null),
            };

        void Remove(IEnumerable<NodeId> removed)
        {
            foreach (var node in removed)
            {
                if (First(tables.BootsOf(node, index)) is { RemovedUnixMs: null } last)
                {
                    tables.Put(last with { RemovedUnixMs = time, Changed = index });
                }
            }
        }
    }

    /// <summary>The first call for an incident decides whether it was in maintenance.</summary>
    /// <param name="changed">The latest entry that changed it.</param>
    public void Record(Incident incident, long changed, long newest)
    {
        if (incident.IsDrill || incident.Kind.IsOnlyNoted() || incident.OpenedUnixMs is not { } start)
        {
            return;
        }

        var id = incident.Id.Index.Value;
        var known = tables.FindOutage(id);
        start = IsPlausible(start) ? start : known?.StartUnixMs ?? newest;
        var inMaintenance = known?.InMaintenance ?? nodes.IsInMaintenance(incident.Victim, start);
        var (boot, diagnosis) = (BootOf(incident, start, changed), Diagnosis.Of(incident));

        // A report's age can reach back to just before the boot joined, which may be before the history begins.
        start = Math.Clamp(boot.StartUnixMs, start, start + TimeSpan.MillisecondsPerMinute);
        tables.Put(
            new OutageRow(
                id,
                incident.Victim,
                boot.Id,
                boot.Boot != incident.Boot.Id,
                start,
                KindOf(incident, inMaintenance),
                inMaintenance,
                diagnosis.Signature,
                string.Concat(diagnosis.Cause.EnumerateRunes().Take(CauseLengthMax))
            )
            {
                LostJobs = Casualties.Of(incident)?.NewCount ?? 0,
                Changed = changed,
            },
            known
        );
    }

    private static BootRow? First(IEnumerable<BootRow> boots) =>
        boots.Select(static boot => (BootRow?)boot).FirstOrDefault();

    private static OutageKind KindOf(Incident incident, bool inMaintenance) =>
        incident switch
        {
            _ when incident.IsFailure(inMaintenance) => incident.IsCrash() ? OutageKind.Panic : OutageKind.Unresponsive,
            _ when incident.IsDowntime() => OutageKind.Planned,
            { Kind: EventKind.Silent } => OutageKind.Interruption,
            _ => OutageKind.FalseAlarm,
        };

    private BootRow BootOf(Incident incident, long start, long asOf)
    {
        var (boots, boot) = (tables.BootsOf(incident.Victim, asOf), incident.Boot.Id);
        var same = boot == default ? null : First(boots.Where(row => row.Boot == boot));

        // A node that has booted since is not down in its present boot, whatever the report's time.
        var earlier = boots.Skip(incident.Closed == CloseReason.Rebooted ? 1 : 0);
        if ((same ?? First(earlier.Where(row => row.StartUnixMs <= start))) is { } found)
        {
            return found;
        }

        var id = incident.Id.Index.Value;
        var unseen = new BootRow(-id, incident.Victim, boot, start, null, null) { Changed = asOf };
        tables.Put(unseen);
        return unseen;
    }
}
