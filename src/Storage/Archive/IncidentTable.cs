using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Stores incidents as their log entries, with the rows by which they are found.</summary>
internal sealed class IncidentTable(SqliteConnection database, DamageTracker damage)
{
    /// <summary>The incidents added minus those deleted, through this object.</summary>
    public long CountChange { get; private set; }

    /// <summary>Zero: the boot is unknown.</summary>
    public static long KeyOf(BootId boot) => unchecked((long)(ulong)((boot.Value >> 64) ^ boot.Value));

    /// <summary>Null: the archive does not have it, or its row is damaged.</summary>
    public ReplayableIncident? Find(long id)
    {
        var row = database.Statement("SELECT entries FROM incidents LEFT JOIN stories USING(id) WHERE id = ?1");
        if (row.Bind(1, id).First(static row => row.Blob(0)) is not { } entries)
        {
            return null;
        }

        var archived = RowDecoder.Archived(id, entries);
        if (archived is null)
        {
            damage.Note(V1.ArchiveTable.Incidents, id);
        }

        return archived;
    }

    public List<long> OpenOf(NodeId node) =>
        database
            .Statement("SELECT id FROM incidents INDEXED BY incidents_ongoing WHERE ongoing AND open AND node = ?1")
            .Bind(1, node.Value)
            .Numbers();

    /// <summary>A boot's incidents that opened after an entry.</summary>
    public List<long> OfBoot(NodeId node, BootId boot, long after) =>
        database
            .Statement("SELECT id FROM incidents WHERE node = ?1 AND id > ?2 AND boot = ?3")
            .Bind(1, node.Value)
            .Bind(2, after)
            .Bind(3, KeyOf(boot))
            .Numbers();

    /// <param name="textsDropped">The texts that were attached up to this entry are not kept.</param>
    /// <param name="stored">The incident as <see cref="Find"/> has just returned it, so that only the differences are written.</param>
    public void Put(ReplayableIncident archived, long textsDropped = 0, Incident? stored = null)
    {
        var (incident, id, entries) = (archived.Incident, archived.Incident.Id.Index.Value, archived.Entries.ToList());
        var known = database
            .Statement($"SELECT {Keys.Columns} FROM incidents WHERE id = ?1")
            .Bind(1, id)
            .First(Keys.Read);
        textsDropped = Math.Max(textsDropped, known?.TextsDropped ?? 0);
        CountChange += known is null ? 1 : 0;

        // SQLite rewrites every index that has an assigned column, even if its value stays the same.
        var keys = Keys.Of(archived, textsDropped);
        var row =
            keys == known
                ? database.Statement("UPDATE incidents SET open = ?2, ongoing = ?3, changed = ?4 WHERE id = ?1")
                : keys.BindTo(
                    database.Statement(
                        $"INSERT OR REPLACE INTO incidents(id, open, ongoing, changed, {Keys.Columns}) "
                            + "VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)"
                    )
                );
        row.Bind(1, id)
            .Bind(2, incident.IsOpen)
            .Bind(3, incident.IsOngoing)
            .Bind(4, entries.Max(static entry => entry.Index.Value))
            .Run();
        database
            .Statement("INSERT OR REPLACE INTO stories VALUES(?1, ?2)")
            .Bind(1, id)
            .Bind(2, HistoryMessages.Encode(entries))
            .Run();
        new HoldTable(database).Put(incident);
        if (stored?.Attachments == incident.Attachments && stored.Message == incident.Message)
        {
            return;
        }

        if (known is not null)
        {
            DeleteJobsAndTexts(id);
        }

        PutJobsAndTexts(incident, textsDropped);
    }

    public void Delete(long id)
    {
        database.Statement("DELETE FROM incidents WHERE id = ?1").Bind(1, id).Run();
        database.Statement("DELETE FROM stories WHERE id = ?1").Bind(1, id).Run();
        new HoldTable(database).Delete(id);
        DeleteJobsAndTexts(id);
        CountChange--;
    }

    public void DropTexts(long id)
    {
        database.Statement("UPDATE incidents SET texts_dropped = changed WHERE id = ?1").Bind(1, id).Run();
        database.Statement("DELETE FROM texts WHERE incident = ?1").Bind(1, id).Run();
    }

    /// <summary>Incidents of one family are repeats of each other. Without a signature, one node's flood repeats only itself.</summary>
    /// <remarks>An incident with notes is like no other.</remarks>
    private static string FamilyOf(Incident incident, Diagnosis diagnosis) =>
        incident.Notes.Count > 0 ? $"incident {incident.Id}"
        : diagnosis.Signature.Length > 0 ? diagnosis.Signature
        : incident.Kind.IsOnlyNoted() ? $"{incident.Kind} {incident.Victim} {incident.Condition?.Condition.Type}"
        : $"{incident.Kind} {incident.IsDrill} {diagnosis.Cause}";

    private static long Hash(string? text) =>
        string.IsNullOrEmpty(text)
            ? 0
            : BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) >> 16;

    private void PutJobsAndTexts(Incident incident, long textsDropped)
    {
        var id = incident.Id.Index.Value;
        foreach (var name in IncidentFilter.JobNamesOf(incident))
        {
            database.Statement("INSERT OR IGNORE INTO jobs VALUES(?1, ?2)").Bind(1, id).Bind(2, name).Run();
        }

        foreach (var (index, attachment) in incident.Attachments)
        {
            if (attachment.Sha256.Length > 0 && index.Value > textsDropped)
            {
                database
                    .Statement("INSERT OR IGNORE INTO texts VALUES(?1, ?2, ?3)")
                    .Bind(1, id)
                    .Bind(2, attachment.Sha256)
                    .Bind(3, attachment.Size)
                    .Run();
            }
        }
    }

    private void DeleteJobsAndTexts(long id)
    {
        database.Statement("DELETE FROM jobs WHERE incident = ?1").Bind(1, id).Run();
        database.Statement("DELETE FROM texts WHERE incident = ?1").Bind(1, id).Run();
    }

    /// <summary>The columns that stay the same when an incident closes.</summary>
    private sealed record Keys(
        long Node,
        long Kind,
        bool IsDrill,
        long? OpenedMs,
        string Signature,
        long Boot,
        long Family,
        long Kernel,
        long Model,
        bool IsPartlyListed,
        long TextsDropped
    )
    {
        public const string Columns =
            "node, kind, drill, opened_ms, signature, boot, family, kernel, model, partly_listed, texts_dropped";

        public static Keys Of(ReplayableIncident archived, long textsDropped)
        {
            var (incident, diagnosis) = (archived.Incident, Diagnosis.Of(archived.Incident));
            var crashedIn = diagnosis.Signature.Length > 0 ? archived.Boot?.Details : null;
            return new(
                incident.Victim.Value,
                (long)incident.Kind,
                incident.IsDrill,
                incident.OpenedUnixMs,
                diagnosis.Signature.ToLowerInvariant(),
                KeyOf(incident.Boot.Id),
                Hash(FamilyOf(incident, diagnosis)),
                Hash(crashedIn?.Kernel),
                Hash(crashedIn?.Model),
                IncidentFilter.ListsOnlySomeJobs(incident),
                textsDropped
            );
        }

        public static Keys Read(SqliteStatement row) =>
            new(
                row.Long(0),
                row.Long(1),
                row.Long(2) != 0,
                row.LongOrNull(3),
                row.Text(4),
                row.Long(5),
                row.Long(6),
                row.Long(7),
                row.Long(8),
                row.Long(9) != 0,
                row.Long(10)
            );

        /// <summary>Binds them from parameter 5 on.</summary>
        public SqliteStatement BindTo(SqliteStatement statement) =>
            statement
                .Bind(5, Node)
                .Bind(6, Kind)
                .Bind(7, IsDrill)
                .Bind(8, OpenedMs)
                .Bind(9, Signature)
                .Bind(10, Boot)
                .Bind(11, Family)
                .Bind(12, Kernel)
                .Bind(13, Model)
                .Bind(14, IsPartlyListed)
                .Bind(15, TextsDropped);
    }
}
