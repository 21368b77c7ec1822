using System.Collections.Immutable;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;

namespace ClusterRas.Node.Archive;

/// <summary>Reads incidents and audit entries from the archive and the working set together.</summary>
/// <remarks>The working set's version of an incident wins, so the newest changes show at once, and also while the archive fails.</remarks>
/// <param name="archive">Null: it cannot be read.</param>
internal sealed class ClusterRecord(NodeStatus status, ArchiveReader? archive)
{
    private readonly ClusterState state = status.State;

    /// <summary>The archive may be ahead of this server's log, with entries that a recovery has discarded.</summary>
    private long End => status.CommitIndex.Value + 1;

    public Incident? Find(long id) =>
        state.Incidents.GetValueOrDefault(new(new(id))) ?? (id < End ? archive?.Find(id)?.Incident : null);

    /// <summary>The ids, newest first. Lazy.</summary>
    public IEnumerable<long> Select(IncidentFilter filter)
    {
        var current = state.NewestFirst(filter.Before).Where(filter.Matches).Select(static one => one.Id.Index.Value);

        // The working set has every open incident.
        var archived =
            archive is null || filter.IsOpen == true
                ? []
                : archive
                    .Select(filter with { Before = Math.Min(filter.Before, End) })
                    .Where(id => !state.Incidents.ContainsKey(new(new(id))));
        return Merged(current, archived, static id => id);
    }

    public RecordPage<Incident> Incidents(IncidentFilter filter, int count) =>
        Incidents(filter, new RecordScan<Incident>(count));

    public RecordPage<Incident> Incidents(IncidentFilter filter, RecordScan<Incident> scan)
    {
        var (found, last) = scan.Run(Select(filter).Select(Find).OfType<Incident>());
        var since = (last is null ? filter.Period.Since : last.OpenedUnixMs) ?? 0;
        var warnings = Warnings(since, filter.Period.Until ?? long.MaxValue).OfIncidents();
        return new(found, last?.Id.Index.Value ?? 0, [.. warnings]);
    }

    /// <param name="sinceUnixMs">The scan wants nothing older, so what was lost before needs no warning.</param>
    public RecordPage<Entry> Audit(long before, RecordScan<Entry> scan, long sinceUnixMs = 0)
    {
        var current = state.Audit.Entries.Reverse().Where(entry => entry.Index.Value < before);
        var entries = Merged(current, archive?.AuditEntries(Math.Min(before, End)) ?? [], static entry =>
            entry.Index.Value
        );
        var (found, last) = scan.Run(entries);
        var from = Math.Max(sinceUnixMs, last?.UnixMs ?? 0);
        return new(found, last?.Index.Value ?? 0, [.. Warnings(from, long.MaxValue).OfAudit()]);
    }

    /// <summary>Null: no audit entry has this log index.</summary>
    public Entry? FindAuditEntry(long index) =>
        state.Audit.Entries.Find(entry => entry.Index.Value == index) ?? archive?.FindAuditEntry(index);

    /// <summary>Null: there is no such incident.</summary>
    public IncidentContext? ContextOf(long id)
    {
        var context =
            state.Incidents.TryGetValue(new(new(id)), out var current) ? IncidentContext.Of(state, current)
            : id < End && archive?.Find(id) is { } archived ? new(archived.Incident) { Boot = archived.Boot }
            : null;
        if (context is null || archive is null)
        {
            return context;
        }

        var (incident, signature) = (context.Incident, Diagnosis.Of(context.Incident).Signature);
        var group =
            incident.IsDrill || signature.Length == 0 ? null : archive.Group(signature, 0, CrashGroup.ListedMax);
        return context with
        {
            Group = context.Group?.Count > (group?.Count ?? 0) ? context.Group : group,
            Conditions = [.. context.Conditions.UnionBy(archive.Preceding(incident), static one => one.Incident)],
            Repeat =
                current is null && group is not null && RunningTask.Of(incident) is not null
                    ? SuspectsAmong(archive.Neighbours(incident)).Of(incident)
                    : context.Repeat,
        };
    }

    public static RepeatSuspects SuspectsAmong(IEnumerable<Incident> incidents) =>
        new(
            ClusterState.Empty with
            {
                Incidents = incidents.ToImmutableSortedDictionary(static one => one.Id, static one => one),
            }
        );

    /// <summary>The removed agents whose names only the archive has.</summary>
    public Dictionary<Fabric.NodeId, string> ForgottenNames() =>
        archive is null || state.Agents.Former.Count < AgentRegistry.FormerMax
            ? []
            : archive
                .Agents()
                .Where(agent => state.Agents.Listed(agent.Node) is null && !state.Agents.Former.ContainsKey(agent.Node))
                .ToDictionary();

    public StatusView Names() => Names(status, ForgottenNames());

    public static StatusView Names(NodeStatus status, Dictionary<Fabric.NodeId, string> forgotten)
    {
        var site = status.Nodes;
        return new(node => forgotten.GetValueOrDefault(node) ?? site.NameOf(node), "");
    }

    public ArchiveWarnings Warnings(long since, long until) =>
        new(status.OwnName(), archive?.Summary.Archive, since, until) { Damaged = archive?.Damaged ?? [] };

    /// <summary>Both are in descending order. Of two items with one key, that of the first is kept.</summary>
    private static IEnumerable<T> Merged<T>(IEnumerable<T> first, IEnumerable<T> second, Func<T, long> keyOf)
    {
        using var other = second.GetEnumerator();
        var hasOther = other.MoveNext();
        foreach (var item in first)
        {
            for (; hasOther && keyOf(other.Current) >= keyOf(item); hasOther = other.MoveNext())
            {
                if (keyOf(other.Current) > keyOf(item))
                {
                    yield return other.Current;
                }
            }

            yield return item;
        }

        for (; hasOther; hasOther = other.MoveNext())
        {
            yield return other.Current;
        }
    }
}
