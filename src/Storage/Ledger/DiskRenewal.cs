using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>A renewed disk id keeps its low 64 bits, so the mark is still recognised after a crash between the database's write and its own.</summary>
internal static class DiskRenewal
{
    internal static DiskId Next(DiskId old, DiskId random) => new(new UInt128((ulong)random.Value, (ulong)old.Value));

    internal static bool WasInterrupted(HighWaterMark mark, HighWaterMark database) =>
        (ulong)mark.Disk.Value == (ulong)database.Disk.Value
        && database == mark with { Disk = database.Disk, Writes = mark.Writes + 1 };
}
