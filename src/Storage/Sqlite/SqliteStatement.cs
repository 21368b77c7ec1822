using Ado = Microsoft.Data.Sqlite;

namespace ClusterRas.Storage.Sqlite;

/// <summary>A reusable command and its current reader. Parameters (?1, ?2, ...) count from 1, columns from 0.</summary>
internal sealed class SqliteStatement(SqliteConnection connection, Ado.SqliteCommand command) : IDisposable
{
    private Ado.SqliteDataReader? reader;

    private Ado.SqliteDataReader Row => reader ?? throw new SqliteException($"No row for: {command.CommandText}");

    internal SqliteStatement Bind(int place, long? value) => Set(place, value);

    internal SqliteStatement Bind(int place, bool value) => Set(place, value);

    internal SqliteStatement Bind(int place, string? value) => Set(place, value);

    internal SqliteStatement Bind(int place, ReadOnlySpan<byte> value) => Set(place, value.ToArray());

    /// <summary>True: there is a row. After false or an exception the statement can be bound and run again.</summary>
    internal bool Step()
    {
        var hasRow = false;
        try
        {
            reader ??= command.ExecuteReader();
            return hasRow = reader.Read();
        }
        catch (Ado.SqliteException error)
        {
            throw connection.Error(error);
        }
        finally
        {
            if (!hasRow)
            {
                Clear();
            }
        }
    }

    /// <summary>Runs to the end.</summary>
    internal void Run()
    {
        while (Step()) { }
    }

    /// <summary>Runs lazily, and ends the run when the enumeration ends.</summary>
    internal IEnumerable<T> Rows<T>(Func<SqliteStatement, T> read)
    {
        try
        {
            while (Step())
            {
                yield return read(this);
            }
        }
        finally
        {
            Clear();
        }
    }

    /// <summary>Default: there is no row.</summary>
    internal T? First<T>(Func<SqliteStatement, T> read) => Rows(read).FirstOrDefault();

    /// <summary>The first column of every row.</summary>
    internal List<long> Numbers() => [.. Rows(static row => row.Long(0))];

    /// <summary>The first column of the first row; null: no row, or NULL.</summary>
    internal long? Number() => First(static row => row.LongOrNull(0));

    internal bool IsNull(int column) => Row.IsDBNull(column);

    // A damaged file can have NULL in any column. It reads as empty, and the ledger's checks then reject it.
    internal long Long(int column) => LongOrNull(column) ?? 0;

    internal long? LongOrNull(int column) => IsNull(column) ? null : Row.GetInt64(column);

    internal string Text(int column) => TextOrNull(column) ?? "";

    internal string? TextOrNull(int column) => IsNull(column) ? null : Row.GetString(column);

    internal byte[] Blob(int column) => Row.GetValue(column) as byte[] ?? [];

    /// <summary>Ends the current run and forgets what was bound.</summary>
    internal void Clear()
    {
        reader?.Dispose();
        reader = null;
        command.Parameters.Clear();
    }

    public void Dispose()
    {
        Clear();
        command.Dispose();
    }

    private SqliteStatement Set(int place, object? value)
    {
        command.Parameters.AddWithValue($"?{place}", value ?? DBNull.Value);
        return this;
    }
}
