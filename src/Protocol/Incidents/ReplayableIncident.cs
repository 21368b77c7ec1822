using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>One incident, together with the log entries that rebuild it when they are replayed on their own. Immutable.</summary>
public sealed class ReplayableIncident
{
    private readonly ClusterState state;
    private readonly Entry[] entries;

    private ReplayableIncident(ClusterState state, Incident incident, IEnumerable<Entry> entries) =>
        (this.state, Incident, this.entries) = (state, incident, [.. entries]);

    public Incident Incident { get; }

    /// <summary>The details of the incident's boot, or null if no <c>BootDescribed</c> entry has recorded them.</summary>
    public BootRecord? Boot => state.Boots.Of(Incident);

    /// <summary>In log order, without those that later ones have replaced.</summary>
    public IEnumerable<Entry> Entries
    {
        get
        {
            var needed = Dependencies(state, Incident).ToHashSet();
            return entries
                .Where(entry => ClusterState.IncidentOf(entry) == Incident.Id || needed.Contains(entry.Index))
                .Select(Narrowed);
        }
    }

    /// <summary>The latest entry that changed it.</summary>
    public LogIndex Changed => new(Entries.Max(static entry => entry.Index.Value));

    /// <param name="entries">In log order. They open one incident, and may begin with the entries of its node's last two boots, which
    /// decide whether the failed boot had already ended.</param>
    /// <exception cref="FormatException">They open none, or several.</exception>
    public static ReplayableIncident Of(IReadOnlyCollection<Entry> entries)
    {
        var state = Replay(entries);
        return state.Incidents.Count == 1
            ? new(state, state.Incidents.Values.First(), entries)
            : throw new FormatException($"The entries open {state.Incidents.Count} incidents.");
    }

    /// <summary>Each incident of a state with its entries, oldest first.</summary>
    /// <param name="entries">All entries from which the state was built.</param>
    public static IEnumerable<ReplayableIncident> AllOf(ClusterState state, IReadOnlyCollection<Entry> entries)
    {
        var byIndex = entries.ToDictionary(static entry => entry.Index);
        var byIncident = entries.SelectMany(static entry => entry.Parts).ToLookup(ClusterState.IncidentOf);
        return state.Incidents.Values.Select(incident => new ReplayableIncident(
            state,
            incident,
            byIncident[incident.Id]
                .Concat(Dependencies(state, incident).Select(index => byIndex[index]))
                .DistinctBy(static entry => entry.Index)
                .OrderBy(static entry => entry.Index.Value)
        ));
    }

    public static ClusterState Replay(IEnumerable<Entry> entries) =>
        entries.Aggregate(ClusterState.Empty, static (state, entry) => state.Apply(entry, Instant.Zero));

    /// <summary>The incidents that an entry names. Unlike <see cref="ClusterState.IncidentOf"/>, this covers attachments, condition changes,
    /// hold decisions and batches too.</summary>
    public static EquatableArray<IncidentId> NamedBy(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Attached attached => [attached.Incident],
            EntryPayload.ConditionChanged change => [change.Incident],
            EntryPayload.SchedulerSeen { Incident: { } seen } => [seen],
            EntryPayload.HoldDecided hold => hold.Incidents,
            EntryPayload.Batch batch => [.. batch.Parts.Select(EntryPayload.Batch.IncidentOf).OfType<IncidentId>()],
            _ => ClusterState.IncidentOf(entry) is { } id ? [id] : [],
        };

    /// <summary>The nodes whose open incidents an entry may change without naming them.</summary>
    public static EquatableArray<NodeId> NodesAffectedBy(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Joined joined => [joined.Node],
            EntryPayload.AgentsRemoved removed => removed.Nodes,
            _ => [],
        };

    /// <summary>The entries that an incident needs beside those for which <see cref="ClusterState.IncidentOf"/> names it.</summary>
    public static IEnumerable<LogIndex> Dependencies(ClusterState state, Incident incident)
    {
        LogIndex?[] single = [incident.ClosedAt, incident.Condition?.Index, state.Boots.Of(incident)?.Index];
        return single
            .OfType<LogIndex>()
            .Concat(incident.DependsOn)
            .Concat(incident.Scheduler.Select(static record => record.At.Index))
            .Concat(incident.Attachments.Select(static record => record.Index));
    }

    public ReplayableIncident After(Entry entry)
    {
        var narrowed = Narrowed(entry);
        var next = state.Apply(narrowed, Instant.Zero);
        return new(next, next.Incidents[Incident.Id], entries.Append(narrowed));
    }

    /// <summary>Merges in the entries up to <paramref name="upTo"/> that another copy of this incident has and this one lacks.</summary>
    /// <param name="guessed">The indexes at which this copy may have a guessed closing entry. An archive that missed part of the log
    /// guesses how incidents ended meanwhile. The other copy's entries replace those guesses.</param>
    public ReplayableIncident WithChangesOf(ReplayableIncident other, long upTo, IReadOnlySet<long> guessed)
    {
        var opened = Incident.Id.Index.Value;
        var changes = other.Entries.Where(entry => entry.Index.Value > opened && entry.Index.Value <= upTo);
        var all = entries
            .Where(entry => entry.Index.Value <= opened || !guessed.Contains(entry.Index.Value))
            .UnionBy(changes, static entry => entry.Index);
        return Of([.. all.OrderBy(static entry => entry.Index.Value)]);
    }

    /// <summary>Reduces an entry to this incident. One entry can name 20,000 nodes, and each of their incidents would otherwise store the
    /// whole list.</summary>
    private Entry Narrowed(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.AgentsRemoved removed => entry with { Payload = removed with { Nodes = [Incident.Victim] } },
            EntryPayload.HoldDecided hold => entry with { Payload = hold with { Incidents = [Incident.Id] } },
            EntryPayload.Batch batch => entry with
            {
                Payload = batch.Parts.First(part => EntryPayload.Batch.IncidentOf(part) == Incident.Id),
            },
            _ => entry,
        };
}
