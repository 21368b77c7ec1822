using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Reads the stored commit index over a connection of its own, which holds up no writer. Thread-safe.</summary>
public sealed class LedgerReader : IDisposable
{
    private readonly Lock gate = new();
    private readonly LedgerFiles files;
    private SqliteConnection? connection;
    private bool closed;

    internal LedgerReader(LedgerFiles files) => this.files = files;

    /// <summary>Whether the next opening knows this entry to be committed. False also where the database cannot be read.</summary>
    public bool HasCommitted(LogIndex index)
    {
        lock (gate)
        {
            ObjectDisposedException.ThrowIf(closed, this);
            try
            {
                connection ??= SqliteConnection.OpenForReading(files.Database, LedgerWriter.BusyTimeout);
                return connection.Number("SELECT shown_index FROM meta") >= index.Value;
            }
            catch (SqliteException)
            {
                connection?.Dispose();
                connection = null;
                return false;
            }
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        lock (gate)
        {
            closed = true;
            connection?.Dispose();
            connection = null;
        }
    }
}
