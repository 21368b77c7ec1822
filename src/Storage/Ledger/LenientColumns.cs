using System.Globalization;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Reads columns that no hash protects. An invalid value becomes one that a log entry can hold, so that its row is kept.</summary>
internal static class LenientColumns
{
    /// <summary>A member of an enumeration by its name. "None" is no valid choice.</summary>
    public static T Choice<T>(string name, T otherwise)
        where T : struct, Enum =>
        name != "None" && Enum.TryParse<T>(name, out var value) && Enum.GetName(value) == name ? value : otherwise;

    public static T Choice<T>(this SqliteStatement row, int column, T otherwise)
        where T : struct, Enum => Choice(row.Text(column), otherwise);

    /// <summary>An invalid id becomes one that no node has.</summary>
    public static NodeId Node(this SqliteStatement row, int column) =>
        new(row.Long(column) is >= 0 and <= int.MaxValue and var id ? (int)id : int.MaxValue);

    public static Cna? Cna(this SqliteStatement row, int column) =>
        row.LongOrNull(column) is >= 0 and <= uint.MaxValue and long value
        && new Cna((uint)value) is { IsValid: true } cna
            ? cna
            : null;

    public static UInt128 Hex(this SqliteStatement row, int column) =>
        UInt128.TryParse(row.Text(column), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value)
            ? value
            : 0;

    public static BootId Boot(this SqliteStatement row, int column) => new(row.Hex(column));

    public static int BootCounter(this SqliteStatement row, int column) =>
        row.Long(column) is >= 0 and <= BootIdentity.CounterMax and var bootCounter ? (int)bootCounter : 0;

    public static ulong Unsigned(this SqliteStatement row, int column) => unchecked((ulong)row.Long(column));

    public static long? DurationMs(this SqliteStatement row, int column) =>
        row.LongOrNull(column) is { } ms ? Math.Clamp(ms, 0, CodecLimits.DurationMsMax) : null;

    public static long? UnixMs(this SqliteStatement row, int column) =>
        DateTimeOffset.TryParse(
            row.Text(column),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        ) && time.ToUnixTimeMilliseconds() is > 0 and var unixMs
            ? unixMs
            : null;
}
