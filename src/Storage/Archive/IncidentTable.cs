using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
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

    /// <param name="textsDropped">The texts that were attached up to this entry are not kept.</param>
    public void Put(ReplayableIncident archived, long textsDropped = 0)
    {
        var (incident, id) = (archived.Incident, archived.Incident.Id.Index.Value);
        var known = database.Statement("SELECT texts_dropped FROM incidents WHERE id = ?1").Bind(1, id).Number();
        textsDropped = Math.Max(textsDropped, known ?? 0);
        CountChange += known is null ? 1 : 0;
        var diagnosis = Diagnosis.Of(incident);
        var crashedIn = diagnosis.Signature.Length > 0 ? archived.Boot?.Details : null;
        database
            .Statement(
                "INSERT OR REPLACE INTO incidents VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)"
            )
            .Bind(1, id)
            .Bind(2, incident.Victim.Value)
            .Bind(3, (long)incident.Kind)
            .Bind(4, incident.IsOpen)
            .Bind(5, incident.IsOngoing)
            .Bind(6, incident.IsDrill)
            .Bind(7, incident.OpenedUnixMs)
            .Bind(8, diagnosis.Signature.ToLowerInvariant())
            .Bind(9, KeyOf(incident.Boot.Id))
            .Bind(10, Hash(FamilyOf(incident, diagnosis)))
            .Bind(11, Hash(crashedIn?.Kernel))
            .Bind(12, Hash(crashedIn?.Model))
            .Bind(13, IncidentFilter.ListsOnlySomeJobs(incident))
            .Bind(14, archived.Changed.Value)
            .Bind(15, textsDropped)
            .Run();
        database
            .Statement("INSERT OR REPLACE INTO stories VALUES(?1, ?2)")
            .Bind(1, id)
            .Bind(2, HistoryMessages.Encode(archived.Entries))
            .Run();
        if (known is not null)
        {
            DeleteJobsAndTexts(id);
        }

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

    public void Delete(long id)
    {
        database.Statement("DELETE FROM incidents WHERE id = ?1").Bind(1, id).Run();
        database.Statement("DELETE FROM stories WHERE id = ?1").Bind(1, id).Run();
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

    private void DeleteJobsAndTexts(long id)
    {
        database.Statement("DELETE FROM jobs WHERE incident = ?1").Bind(1, id).Run();
        database.Statement("DELETE FROM texts WHERE incident = ?1").Bind(1, id).Run();
    }
}
