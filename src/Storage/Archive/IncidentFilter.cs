using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Archive;

/// <summary>Selects incidents, in memory and in the archive. A member that is not set selects all.</summary>
public sealed record IncidentFilter
{
    // With more, sorting their incidents takes longer than reading the newest.
    private const int IndexedNodesMax = 64;

    public long Before { get; init; } = long.MaxValue;

    public bool? IsOpen { get; init; }

    public IReadOnlySet<NodeId>? Nodes { get; init; }

    public IReadOnlyCollection<EventKind> Kinds { get; init; } = [];

    /// <summary>The first hex digits.</summary>
    public string Signature { get; init; } = "";

    /// <summary>A job, pod or unit that was running or lost.</summary>
    public string Job { get; init; } = "";

    /// <summary>Inclusive bounds on the opening time. An incident without one matches neither.</summary>
    public (long? Since, long? Until) Period { get; init; }

    /// <summary>Only incidents without a time.</summary>
    public bool IsUndated { get; init; }

    /// <summary>Instead of those that name <see cref="Job"/>, the ones that may have left it out.</summary>
    public bool IsJobOmitted { get; init; }

    public bool Matches(Incident incident) =>
        incident.Id.Index.Value < Before
        && (IsOpen ?? incident.IsOpen) == incident.IsOpen
        && Nodes?.Contains(incident.Victim) != false
        && (Kinds.Count == 0 || Kinds.Contains(incident.Kind))
        && (Period.Since is null || incident.OpenedUnixMs >= Period.Since)
        && (Period.Until is null || incident.OpenedUnixMs <= Period.Until)
        && (!IsUndated || incident.OpenedUnixMs is null)
        && (!IsJobOmitted || ListsOnlySomeJobs(incident))
        && (Job.Length == 0 || JobNamesOf(incident).Contains(Job) != IsJobOmitted)
        && (
            Signature.Length == 0
            || Diagnosis.Of(incident).Signature.StartsWith(Signature, StringComparison.OrdinalIgnoreCase)
        );

    internal static bool ListsOnlySomeJobs(Incident incident) =>
        Casualties.Of(incident) is { } lost && lost.Count > lost.Listed.Count;

    internal static IEnumerable<string> JobNamesOf(Incident incident)
    {
        var lost = Casualties.Of(incident);
        IEnumerable<Workload?> workloads = [.. lost?.Listed ?? [], RunningTask.Of(incident)?.WorkloadIn(lost)];
        return workloads.SelectMany(static workload => workload?.Aliases() ?? []);
    }

    /// <summary>The ids, newest first. Lazy.</summary>
    internal IEnumerable<long> Select(SqliteConnection database)
    {
        var prefix = Signature.ToLowerInvariant();
        var (first, last) = IdRange(database);
        var only = prefix.Length > 0 ? OnlySignature(database, prefix) : null;
        (bool Applies, string Sql)[] conditions =
        [
            (true, "id BETWEEN ?1 AND ?2"),
            (IsOpen is not null, IsOpen == true ? "ongoing AND open" : "NOT open"),
            (Nodes is not null, $"node IN ({string.Join(',', Nodes?.Select(static node => node.Value) ?? [])})"),
            (Kinds.Count > 0, $"kind IN ({string.Join(',', Kinds.Select(static kind => (int)kind))})"),
            (Period.Since is not null, "opened_ms >= ?3"),
            (Period.Until is not null, "opened_ms <= ?4"),
            (IsUndated, "opened_ms IS NULL"),
            (IsJobOmitted, "partly_listed"),
            (Job.Length > 0, $"id {(IsJobOmitted ? "NOT" : "")} IN (SELECT incident FROM jobs WHERE name = ?5)"),
            (only is not null, "signature <> '' AND signature = ?6"),
            (only is null && prefix.Length > 0, "signature BETWEEN ?6 AND ?6 || 'z'"),
        ];
        var where = string.Join(" AND ", conditions.Where(static one => one.Applies).Select(static one => one.Sql));
        var index = IndexFor(isOneSignature: only is not null);
        var source = index is null ? "NOT INDEXED" : $"INDEXED BY incidents_{index}";
        return database
            .Statement(
                $"WITH unused AS (SELECT ?3, ?4, ?5, ?6) SELECT id FROM incidents {source} WHERE {where} ORDER BY id DESC"
            )
            .Bind(1, first)
            .Bind(2, last)
            .Bind(3, Period.Since)
            .Bind(4, Period.Until)
            .Bind(5, Job)
            .Bind(6, only ?? prefix)
            .Rows(static row => row.Long(0));
    }

    /// <summary>The one signature that can match; null: several do.</summary>
    private static string? OnlySignature(SqliteConnection database, string prefix)
    {
        const string Range = "FROM incidents WHERE signature <> '' AND signature BETWEEN ?1 AND ?1 || 'z'";
        return database
            .Statement($"SELECT (SELECT min(signature) {Range}), (SELECT max(signature) {Range})")
            .Bind(1, prefix)
            .First(row => row.Text(0) == row.Text(1) ? row.TextOrNull(0) ?? prefix : null);
    }

    /// <summary>Null: by id, which for a job follows the job's own index.</summary>
    private string? IndexFor(bool isOneSignature) =>
        this switch
        {
            { IsJobOmitted: true } => "partly_listed",
            { IsUndated: true } => "time",
            { Job.Length: > 0 } => null,
            { IsOpen: true } => "ongoing",
            { Nodes.Count: > 0 and <= IndexedNodesMax } => "node",
            _ when isOneSignature => "signature",
            { Kinds.Count: 1 } => "kind",
            _ => null,
        };

    /// <summary>Times are only roughly in the order of the ids, so the period's lowest and highest id are looked up.</summary>
    private (long First, long Last) IdRange(SqliteConnection database) =>
        Period is (null, null)
            ? (0, Before - 1)
            : database
                .Statement(
                    "SELECT min(id), max(id) FROM incidents INDEXED BY incidents_time WHERE opened_ms BETWEEN ?1 AND ?2"
                )
                .Bind(1, Period.Since ?? 0)
                .Bind(2, Period.Until ?? long.MaxValue)
                .First(row => (row.Long(0), Math.Min(row.Long(1), Before - 1)));
}
