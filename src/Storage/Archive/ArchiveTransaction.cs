using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>One change of the archive, with its summary. Disposing it without a commit rolls it back.</summary>
internal sealed class ArchiveTransaction : IDisposable
{
    private bool isCommitted;

    public ArchiveTransaction(SqliteConnection database)
    {
        (Database, Damage, Summary) = (database, new(database), ArchiveSchema.ReadSummary(database));
        Incidents = new(database, Damage);
        database.Execute("BEGIN IMMEDIATE");
    }

    public SqliteConnection Database { get; }

    public IncidentTable Incidents { get; }

    /// <summary>The commit lists what this has found in the summary.</summary>
    public DamageTracker Damage { get; }

    /// <summary>The caller changes it, and the commit stores it.</summary>
    public V1.HistorySummary Summary { get; }

    public V1.HistorySummary Commit()
    {
        Summary.Archive.IncidentCount += Incidents.CountChange;
        Damage.AddTo(Summary.Archive);

        // A transaction that changes nothing costs no sync.
        if (!Summary.Equals(ArchiveSchema.ReadSummary(Database)))
        {
            ArchiveSchema.WriteSummary(Database, Summary);
        }

        Database.Execute("COMMIT");
        isCommitted = true;
        return Summary;
    }

    public void Dispose()
    {
        try
        {
            if (!isCommitted)
            {
                Database.Execute("ROLLBACK");
            }
        }
        catch (SqliteException)
        {
            // After some errors SQLite has rolled back by itself.
        }
    }
}
