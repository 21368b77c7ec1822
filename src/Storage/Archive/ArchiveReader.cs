using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Queries an archive as of one moment, without holding up its writer. One thread at a time; calls block.</summary>
/// <remarks>Queries skip damaged rows, and add them to <see cref="Damaged"/>.</remarks>
public sealed class ArchiveReader : IDisposable
{
    private const int RelatedMax = 100;

    // An oops or hang that set a condition and then ended its boot is one crash, which the later incident stands for.
    private static readonly string IsCrash = $"""
        signature <> '' AND signature = ?1 AND NOT drill AND ifnull(opened_ms, 0) >= ?2 AND (kind <> {(int)
            EventKind.Condition}
            OR boot = 0 OR NOT EXISTS(SELECT 1 FROM incidents AS later INDEXED BY incidents_crash WHERE later.signature <> ''
                AND (later.signature, later.node, later.boot) = (?1, one.node, one.boot) AND later.kind <> one.kind AND NOT later.drill))
        """;

    private readonly SqliteConnection database;
    private readonly IncidentTable incidents;
    private readonly DamageTracker damage;
    private bool hasHolds;

    public ArchiveReader(string folder)
    {
        database = SqliteConnection.OpenForReading(ArchiveFile.PathIn(folder), ArchiveFile.BusyTimeout);
        try
        {
            database.Execute("PRAGMA trusted_schema=OFF; BEGIN");
            Summary = ArchiveSchema.IsCreated(database)
                ? ArchiveSchema.ReadSummary(database)
                : throw new IOException("it is empty");
            damage = new(database);
            (incidents, History) = (new(database, damage), new(database, Summary, damage));
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    public V1.HistorySummary Summary { get; }

    public HistoryReader History { get; }

    /// <summary>The damaged rows that the summary lists, and those that this reader has met so far.</summary>
    public IEnumerable<V1.DamagedRow> Damaged => Summary.Archive.Damaged.UnionBy(damage.Found, DamagedRows.Key);

    public static ArchiveReader? OpenIfPresent(string folder) =>
        new FileInfo(ArchiveFile.PathIn(folder)) is { Exists: true, Length: > 0 } ? new(folder) : null;

    /// <summary>Checks SQLite's structure, not the rows. Null: it is sound or absent.</summary>
    /// <exception cref="LedgerException">It cannot be read, which says nothing about its contents.</exception>
    public static string? FindDamage(string folder)
    {
        var path = ArchiveFile.PathIn(folder);
        try
        {
            using var reader = OpenIfPresent(folder);
            return reader?.database.Text("PRAGMA integrity_check(1)") is { } check and not "ok" ? check : null;
        }
        catch (Exception error) when (ArchiveFile.IsDamage(error))
        {
            return error.Message;
        }
        catch (Exception error) when (error is SqliteException or IOException or UnauthorizedAccessException)
        {
            throw new LedgerException($"Cannot read {path}: {error.Message}", error);
        }
    }

    /// <summary>Null: the archive does not have it.</summary>
    public ReplayableIncident? Find(long id) => incidents.Find(id);

    /// <inheritdoc cref="HoldTable.Since"/>
    /// <exception cref="IOException">The table is still being filled, after an upgrade.</exception>
    public List<Hold> HoldsSince(NodeId node, long unixMs) =>
        (hasHolds = hasHolds || new HoldTable(database).Exists)
            ? new HoldTable(database).Since(node, unixMs)
            : throw new IOException("it is being indexed after an upgrade");

    /// <summary>Newest first. Lazy.</summary>
    public IEnumerable<long> Select(IncidentFilter filter) => filter.Select(database);

    /// <summary>The audit entries below a log index, newest first. Lazy.</summary>
    public IEnumerable<Entry> AuditEntries(long before) => AuditEntries("id < ?1 ORDER BY id DESC", before);

    /// <summary>The audit entries above a log index, oldest first. Lazy.</summary>
    public IEnumerable<Entry> ActsAfter(long index) => AuditEntries("id > ?1 ORDER BY id", index);

    /// <summary>Null: no audit entry has this log index.</summary>
    public Entry? FindAuditEntry(long index) => AuditEntries("id = ?1", index).FirstOrDefault();

    /// <summary>Every agent that the cluster has had, also those whose names the core has dropped.</summary>
    public IEnumerable<(NodeId Node, string Name)> Agents() =>
        database
            .Statement("SELECT id, name FROM nodes WHERE name <> ''")
            .Rows(static row => (new NodeId((int)row.Long(0)), row.Text(1)));

    /// <summary>The next crash signature in their sort order; null: there is none.</summary>
    public string? SignatureAfter(string signature) =>
        database
            .Statement("SELECT min(signature) FROM incidents WHERE signature <> '' AND signature > ?1")
            .Bind(1, signature)
            .First(static row => row.TextOrNull(0));

    /// <summary>Like <see cref="CrashGroup.Of"/>; null: no incident of the period has this signature.</summary>
    public CrashGroup? Group(string signature, long sinceUnixMs, int listedMax)
    {
        var nodes = Query(
                "SELECT node, count(*), min(kernel), max(kernel), min(model), max(model) "
                    + $"FROM incidents AS one INDEXED BY incidents_crash WHERE {IsCrash} GROUP BY node"
            )
            .Rows(static row => new
            {
                Node = new NodeId((int)row.Long(0)),
                Count = (int)row.Long(1),
                Kernel = row.Long(2) == row.Long(3) ? row.Long(2) : 0,
                Model = row.Long(4) == row.Long(5) ? row.Long(4) : 0,
            })
            .ToList();
        if (nodes.Count == 0)
        {
            return null;
        }

        var count = nodes.Sum(static one => one.Count);
        var newest = Query(
                $"SELECT id FROM incidents AS one INDEXED BY incidents_signature WHERE {IsCrash} ORDER BY id DESC LIMIT ?3"
            )
            .Bind(3, Math.Min(count, listedMax))
            .Numbers();
        var boot = Find(newest[0])?.Boot?.Details;
        var isOneKernel = count > 1 && nodes.TrueForAll(one => one.Kernel != 0 && one.Kernel == nodes[0].Kernel);
        var isOneModel = nodes.Count > 1 && nodes.TrueForAll(one => one.Model != 0 && one.Model == nodes[0].Model);
        return new(count, [.. nodes.Select(static one => one.Node)], [.. newest.Select(id => new IncidentId(new(id)))])
        {
            Kernel = isOneKernel ? boot?.Kernel ?? "" : "",
            Model = isOneModel ? boot?.Model ?? "" : "",
        };

        SqliteStatement Query(string sql) =>
            database.Statement(sql).Bind(1, signature.ToLowerInvariant()).Bind(2, sinceUnixMs);
    }

    /// <summary>The newest of those for which <see cref="ConditionRecord.Precedes"/> is true.</summary>
    public IEnumerable<ConditionRecord> Preceding(Incident incident) =>
        Incidents(
                database
                    .Statement(
                        "SELECT id FROM incidents INDEXED BY incidents_node WHERE node = ?1 AND kind = ?2 AND id < ?3 "
                            + $"AND (ongoing OR changed > ?3 OR boot = ?4) ORDER BY id DESC LIMIT {RelatedMax}"
                    )
                    .Bind(1, incident.Victim.Value)
                    .Bind(2, (long)EventKind.Condition)
                    .Bind(3, incident.Id.Index.Value)
                    .Bind(4, IncidentTable.KeyOf(incident.Boot.Id))
            )
            .Select(static one => one.Condition)
            .OfType<ConditionRecord>()
            .Where(record => record.Precedes(incident));

    /// <summary>The incidents with the same signature that are nearest to one, itself included.</summary>
    public IEnumerable<Incident> Neighbours(Incident incident)
    {
        const string Same = "SELECT id FROM incidents WHERE signature <> '' AND signature = ?1";
        return Incidents(
            database
                .Statement(
                    $"SELECT id FROM ({Same} AND id <= ?2 ORDER BY id DESC LIMIT {RelatedMax}) "
                        + $"UNION SELECT id FROM ({Same} AND id > ?2 ORDER BY id LIMIT {RelatedMax})"
                )
                .Bind(1, Diagnosis.Of(incident).Signature.ToLowerInvariant())
                .Bind(2, incident.Id.Index.Value)
        );
    }

    /// <summary>The digests of the attachment texts that are kept.</summary>
    public HashSet<string> Texts() =>
        [.. database.Statement("SELECT sha256 FROM texts").Rows(static row => row.Text(0))];

    public bool KeepsText(string digest) =>
        database.Statement("SELECT 1 FROM texts WHERE sha256 = ?1").Bind(1, digest).Number() is not null;

    /// <summary>The summary, and then the rows that changed after an entry. Lazy.</summary>
    public IEnumerable<V1.HistoryPart> Export(long after, long countUpTo)
    {
        var summary = Summary.Clone();
        var gaps = ArchiveGaps.Missed(summary.Archive).Where(static gap => gap.UntilUnixMs > 0).ToList();
        summary.GapFromUnixMs = gaps.FirstOrDefault()?.FromUnixMs ?? 0;
        summary.GapUntilUnixMs = gaps.LastOrDefault()?.UntilUnixMs ?? 0;
        summary.RowCount = database
            .Statement(
                "SELECT (SELECT count(*) FROM boots WHERE id BETWEEN 1 AND ?1) + (SELECT count(*) FROM outages WHERE id <= ?1)"
            )
            .Bind(1, after == 0 ? countUpTo : 0)
            .Number()
            ?? 0;
        return new ArchiveExport(database, damage).After(after).Prepend(new() { Summary = summary });
    }

    /// <summary>The summary, and then one part for each row, with that row or naming it as damaged. Lazy.</summary>
    public IEnumerable<V1.HistoryPart> Export(IEnumerable<V1.DamagedRow> rows) =>
        rows.Select(new ArchiveExport(database, damage).Row).Prepend(new() { Summary = Summary.Clone() });

    /// <inheritdoc cref="ArchiveExport.Check"/>
    public long? Check(V1.ArchiveTable table, long afterId) =>
        new ArchiveExport(database, damage).Check(table, afterId);

    public void Dispose() => database.Dispose();

    private IEnumerable<Entry> AuditEntries(string condition, long index)
    {
        var rows = database.Statement($"SELECT id, term, payload FROM acts WHERE {condition}").Bind(1, index);
        foreach (var row in rows.Rows(ArchiveExport.AuditEntry))
        {
            if (RowDecoder.AuditEntry(row) is { } entry)
            {
                yield return entry;
            }
            else
            {
                damage.Note(V1.ArchiveTable.Acts, row.Index);
            }
        }
    }

    private IEnumerable<Incident> Incidents(SqliteStatement ids) =>
        ids.Numbers().Select(id => Find(id)?.Incident).OfType<Incident>();
}
