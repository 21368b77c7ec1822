using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node;

/// <summary>The next audit entries that a channel is owed. It never passes over an entry without a warning that names it (S18).</summary>
/// <param name="Entries">Oldest first, each with what may be missing before it.</param>
/// <param name="WaitsFor">Why there are none although some are owed; null: that is not so.</param>
internal sealed record AuditBacklog(List<(Entry AuditEntry, string Warning)> Entries, string? WaitsFor = null)
{
    // A failover repeats at most one batch.
    private const int BatchMax = 20;

    /// <summary>The archive must have reached this entry, because the working set has dropped some up to there. Zero: it is not needed.</summary>
    public static long NeededOfArchive(AuditRecord audit, LogIndex after) =>
        audit.CompleteAfter.Value is var index && index > after.Value ? index : 0;

    /// <param name="after">The channel's position.</param>
    /// <param name="archive">Null: it cannot be read.</param>
    /// <param name="isPending">Whether a damaged row is worth waiting for.</param>
    public static AuditBacklog Of(
        AuditRecord audit,
        LogIndex after,
        ArchiveReader? archive,
        Func<V1.DamagedRow, bool> isPending
    )
    {
        var needed = NeededOfArchive(audit, after);
        var current = audit.Entries.Where(entry => entry.Index.Value > after.Value);
        if (needed == 0)
        {
            return new([.. current.Take(BatchMax).Select(static entry => (entry, AuditEvent.LossIn(entry) ?? ""))]);
        }

        if (archive is null || archive.Summary.Archive.LogIndex < needed)
        {
            return new([], "The archive is behind or cannot be read.");
        }

        var archived = archive.ActsAfter(after.Value).TakeWhile(entry => entry.Index.Value <= needed).Take(BatchMax);
        var auditEntries = current
            .UnionBy(archived, static entry => entry.Index)
            .OrderBy(static entry => entry.Index.Value);
        List<(Entry, string)> entries = [];
        var previous = after.Value;
        foreach (var entry in auditEntries.Take(BatchMax))
        {
            // Only the entries in this range can have been passed over.
            var (from, to) = (previous, Math.Min(entry.Previous.Value, needed));
            var damaged = archive
                .Damaged.Where(row => row.Table == V1.ArchiveTable.Acts && row.Id > from && row.Id <= to)
                .ToList();
            if (damaged.Exists(row => isPending(row)))
            {
                return new(entries, entries.Count > 0 ? null : $"The archive has {DamagedRows.Describe(damaged)}.");
            }

            string?[] warnings =
            [
                damaged.Count > 0 ? $"The archive has {DamagedRows.Describe(damaged)}, which cannot be sent." : null,
                .. from < to ? Gaps(archive, from, to, isFirst: entries.Count == 0) : [],
                AuditEvent.LossIn(entry),
            ];
            entries.Add((entry, string.Join(' ', warnings.OfType<string>())));
            previous = entry.Index.Value;
        }

        return new(entries);
    }

    /// <param name="isFirst">The first entry of a batch also names the gaps that began before it.</param>
    private static IEnumerable<string> Gaps(ArchiveReader archive, long from, long to, bool isFirst)
    {
        var extent = archive.Summary.Archive;
        foreach (var gap in ArchiveGaps.Missed(extent).Where(static gap => gap.UntilUnixMs > 0))
        {
            if (gap.LastIndex > from && gap.AfterIndex < to && (isFirst || gap.AfterIndex >= from))
            {
                yield return Missing(
                    Math.Max(from, gap.AfterIndex),
                    gap.LastIndex,
                    "the master missed that part of the log"
                );
            }
        }

        if (!isFirst)
        {
            yield break;
        }

        // Release 0.5.0 noted only up to which time it had pruned.
        var dropped =
            extent is { DroppedActIndex: 0, KeptFromUnixMs: > 0 } && !archive.AuditEntries(from + 1).Any()
                ? to
                : extent.DroppedActIndex;
        if (dropped > from)
        {
            yield return Missing(from, dropped, "the archive has dropped them at its limits");
        }

        if (extent.Damaged.Any(static row => row.Table == V1.ArchiveTable.Unspecified))
        {
            yield return Missing(from, to, "a restore has skipped a damaged part of the archive");
        }
    }

    private static string Missing(long after, long last, string cause) =>
        $"Audit entries after entry {after} and up to entry {last} may be missing: {cause}.";
}
