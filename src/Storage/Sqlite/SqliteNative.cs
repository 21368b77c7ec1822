using System.Runtime.InteropServices;

namespace ClusterRas.Storage.Sqlite;

/// <summary>The two SQLite functions the ledger needs that SQLitePCLRaw does not expose.</summary>
internal static partial class SqliteNative
{
    /// <summary>The system's library, by its soname.</summary>
    internal const string Library = "libsqlite3.so.0";

    /// <summary>SQLITE_FCNTL_HAS_MOVED.</summary>
    internal const int FileHasMoved = 20;

    [LibraryImport(Library, EntryPoint = "sqlite3_file_control", StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int FileControl(SafeHandle connection, string database, int operation, out int result);

    [LibraryImport(Library, EntryPoint = "sqlite3_system_errno")]
    internal static partial int SystemErrno(SafeHandle connection);
}
