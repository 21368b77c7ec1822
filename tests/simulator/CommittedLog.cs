using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator;

/// <summary>One incident, as the committed log tells it.</summary>
internal sealed class LoggedIncident(Entry entry, EntryPayload.Opened opened)
{
    public Entry Entry => entry;

    public EntryPayload.Opened Opened => opened;

    public IncidentId Id => new(entry.Index);

    public bool IsDrill => opened.Report is { IsDrill: true };

    /// <summary>The kinds that it has been, and the entries that said so.</summary>
    public List<(EventKind Kind, LogIndex Since)> Kinds { get; } = [(opened.Kind, entry.Index)];

    /// <summary>The handlers whose kind had come by an entry.</summary>
    public IEnumerable<HandlerDeclaration> CalledBy(LogIndex index) =>
        opened.Handlers.Where(handler =>
            Kinds.Exists(one => one.Since.CompareTo(index) <= 0 && handler.Kinds.Contains(one.Kind))
        );

    /// <summary>The committed verdict of the handlers; null: none.</summary>
    public EntryPayload.Answered? Answered { get; set; }

    /// <summary>The life that has registered since with the tag that it is about; null: none has.</summary>
    public BootIdentity? Adopted { get; set; }

    /// <summary>Why and where it ended; null: open.</summary>
    public (CloseReason Reason, LogIndex Index)? Closed { get; set; }

    /// <summary>An operator has closed it, and the log says that its victim lived on.</summary>
    public bool IsOutlived { get; set; }

    /// <summary>It says that its victim's life ends, or may. What was only noted is never closed here, since its handlers are owed all the same.</summary>
    public bool IsOpenAndFatal => Closed is null && (opened.Kind.IsFatal() || opened.Kind == EventKind.PowerOff);
}

/// <summary>The committed entries of the cluster, each as it was first said to be committed.</summary>
internal sealed class CommittedLog
{
    /// <summary>Of one incident. As the design has it, and not as the core does.</summary>
    public const int ReportsStoredMax = 64;

    private readonly SortedList<long, (Entry Entry, TimeSpan At)> entries = [];
    private readonly List<Entry> skipping = [];
    private readonly List<Entry> fresh = [];
    private readonly HashSet<Term> terms = [];
    private readonly Dictionary<IncidentId, HashSet<LogIndex>> evidence = [];
    private readonly Dictionary<IncidentId, LoggedIncident> incidents = [];
    private readonly Dictionary<ReportId, (IncidentId Incident, LogIndex Index)> reports = [];
    private readonly Dictionary<NodeId, (BootIdentity Current, BootIdentity? Previous)> boots = [];

    private readonly HashSet<Voter> lost = [];
    private readonly HashSet<IncidentId> forgotten = [];
    private readonly Dictionary<ReportId, HashSet<IncidentId>> earlier = [];
    private readonly HashSet<(ReportId Report, IncidentId Incident)> stoodFor = [];

    /// <summary>An entry of this term is committed.</summary>
    public bool HasTerm(Term term) => terms.Contains(term);

    /// <summary>Committed for the first time by the last sighting.</summary>
    public IReadOnlyList<Entry> Fresh => fresh;

    /// <summary>The highest committed index.</summary>
    public LogIndex Last => new(entries.Count > 0 ? entries.GetKeyAtIndex(entries.Count - 1) : 0);

    /// <summary>The voters as of the last committed entry; empty: not founded.</summary>
    public EquatableArray<Voter> Voters { get; private set; }

    public IReadOnlyCollection<LoggedIncident> Incidents => incidents.Values;

    /// <summary>This disk was declared lost (B4): it has no vote.</summary>
    public bool IsLost(Voter voter) => lost.Contains(voter);

    /// <summary>How many of a group have to vote for a node that stands: of two whose other disk is lost, itself alone.</summary>
    public int VotesWanted(EquatableArray<Voter> group, NodeId node) =>
        group.Count == 2 && IsLost(group[group[0].Node == node ? 1 : 0]) ? 1 : (group.Count / 2) + 1;

    /// <summary>The committed entry at this index; null: none known.</summary>
    public Entry? Find(LogIndex index) => entries.GetValueOrDefault(index.Value).Entry;

    /// <summary>How many entries are after one committed index and up to another.</summary>
    public long CountBetween(LogIndex after, LogIndex last) =>
        last.Value
        - after.Value
        - skipping
            .Where(entry => entry.Index.Value > after.Value && entry.Index.Value <= last.Value)
            .Sum(static entry => entry.Skipped);

    /// <summary>The incident; null: none with this id is committed.</summary>
    public LoggedIncident? Find(IncidentId incident) => incidents.GetValueOrDefault(incident);

    /// <summary>Where a word stands in the log; null: it is not committed.</summary>
    public (IncidentId Incident, LogIndex Index)? Find(ReportId reportId) =>
        reports.TryGetValue(reportId, out var place) ? place : null;

    /// <summary>True if the incident stores the word, or is full and stands for words that it does not store.</summary>
    public bool Covers(ReportId reportId, IncidentId? incident) =>
        incident is { } id
        && (
            Find(reportId)?.Incident == id
            || WasRetold(reportId, id)
            || ((Find(reportId) is null || IsForgotten(reportId)) && Find(id) is not null && IsFull(id))
        );

    /// <summary>Somebody has said something about it, committed or not.</summary>
    public bool HasReports(IncidentId incident) => evidence.ContainsKey(incident);

    /// <summary>It stores no more words; those that come are answered all the same.</summary>
    public bool IsFull(IncidentId incident) =>
        evidence.TryGetValue(incident, out var reports) && reports.Count >= ReportsStoredMax;

    /// <summary>It was closed, and some node keeps it no more: a word of it that is said again is a new one there (S12).</summary>
    public bool IsForgotten(IncidentId incident) => forgotten.Contains(incident);

    /// <summary>The same of an incident that has this word, or had it before the word was told anew.</summary>
    public bool IsForgotten(ReportId reportId) =>
        earlier.ContainsKey(reportId) || (Find(reportId) is { } place && IsForgotten(place.Incident));

    /// <summary>This incident had the word before it was forgotten, or stood for it when it was full, and another one has it by now.</summary>
    public bool WasRetold(ReportId reportId, IncidentId? from) =>
        from is { } incident
        && (
            (earlier.TryGetValue(reportId, out var before) && before.Contains(incident))
            || (stoodFor.Contains((reportId, incident)) && Find(reportId) is { } place && place.Incident != incident)
        );

    /// <summary>A master answers a word. What it has not stored, the next one folds by what he knows of the victim's lives (F3).</summary>
    public void TakeAnswer(ReportId reportId, IncidentId incident)
    {
        if (Find(reportId) is null && Covers(reportId, incident))
        {
            stoodFor.Add((reportId, incident));
        }
    }

    /// <summary>A node keeps no more than this of the log so far.</summary>
    public void TakeSnapshot(Snapshot snapshot)
    {
        var kept = snapshot.Entries.Select(entry => entry.Index).ToHashSet();
        forgotten.UnionWith(
            incidents.Keys.Where(one => one.Index.CompareTo(snapshot.LastIndex) <= 0 && !kept.Contains(one.Index))
        );
    }

    /// <summary>A node appends these, which need not be committed: a master counts them when it says "full".</summary>
    public void TakeAppended(EquatableArray<Entry> appended)
    {
        foreach (var entry in appended)
        {
            if (entry.Payload is EntryPayload.Reported or EntryPayload.Opened { Report: not null })
            {
                var incident = (entry.Payload as EntryPayload.Reported)?.Incident ?? new IncidentId(entry.Index);
                if (!evidence.TryGetValue(incident, out var reports))
                {
                    evidence.Add(incident, reports = []);
                }

                reports.Add(entry.Index);
            }
        }
    }

    /// <summary>The last index that was committed up to a time.</summary>
    public LogIndex LastAt(TimeSpan time)
    {
        var last = entries.Count;
        while (last > 0 && entries.GetValueAtIndex(last - 1).At > time)
        {
            last--;
        }

        return new LogIndex(last > 0 ? entries.GetKeyAtIndex(last - 1) : 0);
    }

    /// <summary>Committed entries from an index on.</summary>
    public IEnumerable<Entry> From(LogIndex index)
    {
        for (var at = Math.Max(0, entries.IndexOfKey(index.Value)); at < entries.Count; at++)
        {
            if (entries.GetValueAtIndex(at).Entry is var entry && entry.Index.Value >= index.Value)
            {
                yield return entry;
            }
        }
    }

    /// <summary>Committed entries up to an index, and with it.</summary>
    public IEnumerable<Entry> UpTo(LogIndex last) => From(default).TakeWhile(entry => entry.Index.CompareTo(last) <= 0);

    /// <summary>The handlers that are declared as of an entry, by name.</summary>
    public SortedDictionary<string, HandlerDeclaration> HandlersAt(LogIndex last)
    {
        var declared = new SortedDictionary<string, HandlerDeclaration>(StringComparer.Ordinal);
        foreach (var entry in UpTo(last))
        {
            if (entry.Payload is EntryPayload.HandlerDeclared { Handler: var handler })
            {
                declared[handler.Name] = handler;
            }
            else if (entry.Payload is EntryPayload.HandlerDropped dropped)
            {
                declared.Remove(dropped.Name);
            }
        }

        return declared;
    }

    /// <summary>What is committed of an incident's words, and where.</summary>
    public IEnumerable<(LogIndex Index, EventReport Reports)> ReportsOf(IncidentId incident)
    {
        foreach (var entry in From(incident.Index))
        {
            if (entry.Payload is EntryPayload.Opened { Report: { } first } && entry.Index == incident.Index)
            {
                yield return (entry.Index, first);
            }
            else if (entry.Payload is EntryPayload.Reported reported && reported.Incident == incident)
            {
                yield return (entry.Index, reported.Report);
            }
        }
    }

    public void BeginSighting() => fresh.Clear();

    public void Take(TimeSpan at, EquatableArray<Entry> committed)
    {
        foreach (var entry in committed)
        {
            if (entries.TryAdd(entry.Index.Value, (entry, at)))
            {
                if (entry.Skipped > 0)
                {
                    skipping.Add(entry);
                }

                fresh.Add(entry);
                terms.Add(entry.Term);
                Correlate(entry);
            }
        }
    }

    private void Correlate(Entry entry)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Bootstrapped bootstrapped:
                Voters = bootstrapped.Voters;
                break;
            case EntryPayload.GroupChanged changed:
                Voters = changed.Voters;
                break;
            case EntryPayload.Recovered recovered:
                Voters = [recovered.Survivor];
                break;
            case EntryPayload.DiskLost disk:
                lost.Add(new Voter(disk.Node, disk.Old));
                break;
            case EntryPayload.Opened opened:
                var incident = new LoggedIncident(entry, opened);
                incidents.Add(incident.Id, incident);
                if (
                    boots.TryGetValue(opened.Victim, out var known)
                    && IsOver(opened.Boot, known.Current, known.Previous)
                )
                {
                    // The word of it came after its victim was back: it is over as it begins.
                    incident.Closed = (CloseReason.Rebooted, entry.Index);
                }

                if (opened.Report is { } first)
                {
                    Place(first.Id, incident.Id, entry.Index);
                }

                break;
            case EntryPayload.Reported reported:
                Place(reported.Report.Id, reported.Incident, entry.Index);
                Grow(reported, entry.Index);
                break;
            case EntryPayload.Answered answered when Find(answered.Incident) is { } of:
                of.Answered ??= answered;
                break;
            case EntryPayload.Joined joined:
                CloseEarlierBoots(joined, entry.Index);
                // Who was out of the map and is in it again joins once more in the same life.
                if (!boots.TryGetValue(joined.Node, out var old))
                {
                    boots[joined.Node] = (joined.Boot, null);
                }
                else if (old.Current != joined.Boot)
                {
                    boots[joined.Node] = (joined.Boot, old.Current);
                }

                break;
            case EntryPayload.Closed closed when Find(closed.Incident) is { } of:
                of.IsOutlived |= (of.Closed?.Reason, closed.Reason) is (CloseReason.Operator, CloseReason.HeardAgain);
                of.Closed ??= (closed.Reason, entry.Index);
                break;
            default:
                break;
        }
    }

    // Silence may turn out to be a reboot, and either a panic; nothing becomes less, nor changes once it is closed.
    private void Grow(EntryPayload.Reported reported, LogIndex index)
    {
        if (
            Find(reported.Incident) is { Closed: null } incident
            && incident.Opened.Kind.IsFatal()
            && reported.Report.Kind.IsFatal()
            && reported.Report.Kind > incident.Kinds[^1].Kind
        )
        {
            incident.Kinds.Add((reported.Report.Kind, index));
        }
    }

    private void Place(ReportId reportId, IncidentId incident, LogIndex index)
    {
        if (Find(reportId) is { } place)
        {
            if (!IsForgotten(place.Incident))
            {
                return;
            }

            if (!earlier.TryGetValue(reportId, out var before))
            {
                earlier.Add(reportId, before = []);
            }

            before.Add(place.Incident);
        }

        reports[reportId] = (incident, index);
    }

    // Tags count boots, so the tag alone tells that a life lies back which never registered.
    private static bool IsOver(BootIdentity boot, BootIdentity current, BootIdentity? previous) =>
        boot == previous
        || (boot.Id == default && boot.Counter != 0 && current.Counter != 0 && LiesBack(boot.Counter, current.Counter));

    // One of the first eight that is further than that from the other is of a newer disk (F2).
    private static bool LiesBack(int bootCounter, int current)
    {
        var boots = (current - bootCounter + BootIdentity.CounterMax) % BootIdentity.CounterMax;
        return boots is > 8 and < BootIdentity.CounterMax - 8 && Math.Min(bootCounter, current) <= 8
            ? current < bootCounter
            : boots is > 0 and < BootIdentity.CounterMax / 2;
    }

    // The next life of a victim ends its open incidents; one that was opened by tag before it registered is its own.
    private void CloseEarlierBoots(EntryPayload.Joined joined, LogIndex index)
    {
        foreach (var incident in incidents.Values.Where(s => s.Closed is null && s.Opened.Victim == joined.Node))
        {
            var boot = incident.Adopted ?? incident.Opened.Boot;
            var isThis =
                boot == joined.Boot || (boot.Id == default && boot.Counter != 0 && boot.Counter == joined.Boot.Counter);
            if (isThis)
            {
                incident.Adopted = joined.Boot;
            }
            else
            {
                incident.Closed = (CloseReason.Rebooted, index);
            }
        }
    }
}
