using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.History;

namespace ClusterRas.Node.Stats;

/// <summary>Turns committed entries into history rows. Each entry counts once, however often the log is replayed.</summary>
/// <remarks>It has its own <see cref="IncidentBook"/>: by the time it runs, the core's may have dropped an incident.</remarks>
internal sealed class HistoryRecorder(SiteHistory history)
{
    private const int CauseBytesMax = 200;

    // 2020. An earlier time comes from a master whose clock was not set yet.
    private const long PlausibleFromUnixMs = 1_577_836_800_000;

    private readonly SortedDictionary<long, (long From, long Until)> recoveries = [];
    private IncidentBook book = IncidentBook.Empty;
    private long replayed;
    private long replayedUnixMs;
    private int incidentsAfterTrim;

    /// <summary>The cluster's <see cref="ProtocolOptions.ClosedIncidentsMax"/>.</summary>
    public int ClosedMax { get; set; } = new ProtocolOptions().ClosedIncidentsMax;

    /// <summary>The history has entries that this server's log does not, and that a recovery may have discarded.</summary>
    public bool IsAheadOfLog => history.Extent.Index > replayed;

    /// <summary>For each quorum recovery, the period whose entries may be lost: from the last one that was kept, to the recovery.</summary>
    /// <remarks>It is not stored, because every snapshot keeps the recoveries.</remarks>
    public IEnumerable<(long From, long Until)> Recoveries => recoveries.Values;

    public void Apply(IEnumerable<Entry> entries)
    {
        foreach (var entry in entries.Where(entry => entry.Index.Value > replayed))
        {
            Apply(entry);

            // Evidence can arrive long after an incident has closed.
            var kept = ClosedMax + book.Lives.Count;
            if (book.Incidents.Count > incidentsAfterTrim + kept)
            {
                var settled = FairShare.Order(book.NewestFirst().Where(IsSettled), static one => one.Victim);
                book = book.Without(settled.Skip(kept).Select(static one => one.Id));
                incidentsAfterTrim = book.Incidents.Count;
            }
        }
    }

    /// <summary>Catches up with a snapshot, and notes the time of which it may have dropped incidents.</summary>
    public void Restore(Snapshot snapshot)
    {
        if (snapshot.LastIndex.Value <= replayed)
        {
            return;
        }

        var before = history.Extent;
        (book, replayedUnixMs) = (IncidentBook.Empty, 0);
        foreach (var entry in snapshot.Entries)
        {
            Apply(entry);
        }

        replayed = snapshot.LastIndex.Value;
        var extent = history.Extent with { Index = Math.Max(history.Extent.Index, replayed) };
        var isFirst = before.Newest == 0 || before.Cluster != extent.Cluster;

        var oldestCertain = isFirst || replayed > before.Index ? OldestCertain(snapshot) : null;
        if (oldestCertain is { OpenedUnixMs: { } certain } && (isFirst || oldestCertain.Id.Index.Value > before.Index))
        {
            extent = isFirst
                ? extent with
                {
                    CompleteFrom = certain,
                }
                : extent with
                {
                    GapFrom = extent.GapFrom > 0 ? extent.GapFrom : before.Newest,
                    GapUntil = certain,
                };
        }

        history.Extent = extent;
        if (replayed > before.Index)
        {
            ResumeRunningNodes();
        }
    }

    private static OutageKind KindOf(Incident incident, bool inMaintenance) =>
        incident switch
        {
            _ when incident.IsFailure(inMaintenance) => incident.IsCrash() ? OutageKind.Panic : OutageKind.Unresponsive,
            _ when incident.IsOutage() => OutageKind.Planned,
            { Kind: EventKind.Silent } => OutageKind.Interruption,
            _ => OutageKind.FalseAlarm,
        };

    /// <summary>This recorder's own book has only outages, and the rule needs all that the snapshot holds.</summary>
    private Incident? OldestCertain(Snapshot snapshot) =>
        RetentionRule.OldestCertain(
            snapshot.Entries.Aggregate(IncidentBook.Empty, static (all, entry) => all.Apply(entry, Instant.Zero)),
            ClosedMax
        );

    /// <summary>One that an operator has closed may still turn out to be an interruption.</summary>
    private bool IsSettled(Incident incident) =>
        !incident.IsOpen
        && (incident.DismissedAt is null || book.Lives.GetValueOrDefault(incident.Victim)?.Current != incident.Life);

    /// <summary>A snapshot keeps the incident of a node that is still down. Without one, the node came back while this server was away.</summary>
    private void ResumeRunningNodes()
    {
        foreach (var node in history.Nodes.Values)
        {
            while (
                node.Spans().FirstOrDefault() is { End: long.MaxValue, Ending: { } row }
                && !book.Incidents.ContainsKey(new(new(row.Id)))
            )
            {
                history.Put(row with { Kind = OutageKind.Interruption }, node.Outages.LastIndexOf(row));
            }
        }
    }

    private void Apply(Entry entry)
    {
        replayed = entry.Index.Value;
        replayedUnixMs = Math.Max(replayedUnixMs, entry.UnixMs ?? 0);
        if (entry.Payload is EntryPayload.Recovered { Warrant.UnixMs: var recoveredAt })
        {
            recoveries.TryAdd(replayed, (Math.Min(replayedUnixMs, recoveredAt), recoveredAt));
        }

        if (entry.Payload is EntryPayload.Founded founded && founded.Cluster != history.Extent.Cluster)
        {
            history.Rewind(1);
            history.Extent = new() { Cluster = founded.Cluster };
        }
        else if (replayed <= history.Extent.Index && entry.UnixMs > history.Extent.Newest)
        {
            // After a restore or a recovery the log goes on from an earlier entry.
            history.Rewind(replayed);
            Record(book.Incidents.Keys);
        }

        IEnumerable<IncidentId>? touched = entry.Payload switch
        {
            EntryPayload.Opened opened when !opened.Kind.IsOnlyNoted() => [new(entry.Index)],
            EntryPayload.Joined joined => book.Open.GetValueOrDefault(joined.Node) ?? [],
            EntryPayload.Reported reported => [reported.Incident],
            EntryPayload.Answered answered => [answered.Incident],
            EntryPayload.Released released => [released.Incident],
            EntryPayload.Attached attached => [attached.Incident],
            EntryPayload.Closed closed => [closed.Incident],
            EntryPayload.Muted
            or EntryPayload.Unmuted
            or EntryPayload.AgentsRemoved
            or EntryPayload.FeatureLevelRaised => [],
            _ => null,
        };
        book = touched is null ? book : book.Apply(entry, Instant.Zero);
        if (replayed <= history.Extent.Index)
        {
            return;
        }

        history.Extent = history.Extent with
        {
            Index = replayed,
            Newest = Math.Max(history.Extent.Newest, entry.UnixMs ?? 0),
        };
        if (Plausible(entry.UnixMs) is { } time)
        {
            RecordBoots(entry, time);
            Record(touched ?? []);
        }
    }

    private long? Plausible(long? time) => time < PlausibleFromUnixMs ? history.Extent.Newest : time;

    private void RecordBoots(Entry entry, long time)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Joined joined:
                history.Put(Running(joined.Node, joined.Life.Boot));
                break;
            case EntryPayload.BootDescribed described:
                var row = Running(described.Node, described.Boot);
                var earlier = history.Of(row.Node).Boots.FindLast(static boot => boot.Details is not null).Details;
                history.Put(row with { Details = earlier == described.Details ? earlier : described.Details });
                break;
            case EntryPayload.AgentsRemoved removed:
                Remove(removed.Nodes);
                break;
            case EntryPayload.MapChanged changed:
                Remove(changed.Former.Select(static former => former.Node));
                break;
            default:
                break;
        }

        BootRow Running(NodeId node, BootId boot) =>
            history.Of(node).Boots is not [.., var last] || last.Boot != boot
                ? new(entry.Index.Value, node, boot, time, null, null)
            : last.RemovedUnixMs is null ? last
            : new(entry.Index.Value, node, boot, time, null, last.Details);

        void Remove(IEnumerable<NodeId> nodes)
        {
            foreach (var node in nodes)
            {
                if (history.Of(node).Boots is [.., { RemovedUnixMs: null } last])
                {
                    history.Put(last with { RemovedUnixMs = time });
                }
            }
        }
    }

    private void Record(IEnumerable<IncidentId> ids)
    {
        foreach (var incident in ids.Select(book.Incidents.GetValueOrDefault))
        {
            if (incident is { IsDrill: false } && Plausible(incident.OpenedUnixMs) is { } start)
            {
                Record(incident, start);
            }
        }
    }

    private void Record(Incident incident, long start)
    {
        var (id, node) = (incident.Id.Index.Value, history.Of(incident.Victim));
        var known = id == replayed ? -1 : node.Outages.FindLastIndex(row => row.Id == id);
        var inMaintenance =
            known >= 0 ? node.Outages[known].InMaintenance : book.NoticeRules.IsInMaintenance(incident.Victim, start);
        var (boot, diagnosis) = (BootOf(incident, start), Diagnosis.Of(incident));

        // A report's age can reach back to just before the boot joined, which may be before the history begins.
        start = Math.Clamp(boot.StartUnixMs, start, start + TimeSpan.MillisecondsPerMinute);
        history.Put(
            new OutageRow(
                id,
                incident.Victim,
                boot.Id,
                boot.Boot != incident.Life.Boot,
                start,
                KindOf(incident, inMaintenance),
                inMaintenance,
                diagnosis.Signature,
                AttachmentBounds.Head(diagnosis.Cause, CauseBytesMax)
            )
            {
                LostJobs = Casualties.Of(incident)?.NewCount ?? 0,
            },
            known
        );
    }

    private BootRow BootOf(Incident incident, long start)
    {
        var boots = history.Of(incident.Victim).Boots;
        var at = incident.Life.Boot == default ? -1 : boots.FindLastIndex(boot => boot.Boot == incident.Life.Boot);
        if (at < 0)
        {
            // A node that has booted since is not down in its present boot, whatever the report's time.
            var isPast = incident.Closed == CloseReason.Rebooted;
            at = boots.FindLastIndex(boot => boot.StartUnixMs <= start && !(isPast && boot.Id == boots[^1].Id));
        }

        if (at >= 0)
        {
            return boots[at];
        }

        var unseen = new BootRow(-incident.Id.Index.Value, incident.Victim, incident.Life.Boot, start, null, null);
        history.Put(unseen);
        return unseen;
    }
}
