using System.Globalization;
using ClusterRas.Storage.Archive;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>Says what a list of one period may lack (S18).</summary>
/// <param name="extent">Null: the archive could not be read.</param>
/// <param name="since">Zero: the list reaches back to the beginning.</param>
internal sealed class ArchiveWarnings(string server, V1.ArchiveExtent? extent, long since, long until)
{
    public IEnumerable<V1.DamagedRow> Damaged { get; init; } = [];

    public IEnumerable<string> OfIncidents() => DroppedIncidents().Concat(DamageIn(V1.ArchiveTable.Incidents));

    public IEnumerable<string> OfAudit() => DroppedActions().Concat(DamageIn(V1.ArchiveTable.Acts));

    public IEnumerable<string> OfFailures() =>
        Gaps("failures")
            .Concat(DamageIn(V1.ArchiveTable.Boots, V1.ArchiveTable.Outages))
            .Concat(
                HasDroppedRepeats
                    ? ["At its size limit, the archive has dropped repeated incidents, so outages may be missing."]
                    : []
            );

    /// <param name="what">A plural noun.</param>
    public IEnumerable<string> Gaps(string what) =>
        from gap in extent?.Gaps ?? []
        where gap.UntilUnixMs > since && Overlaps(gap.FromUnixMs, gap.UntilUnixMs)
        let start = Math.Max(gap.FromUnixMs, since)
        let period = start > 0 ? $"from {Time(start)} to {Time(gap.UntilUnixMs)}" : $"before {Time(gap.UntilUnixMs)}"
        select gap.AfterIndex == gap.LastIndex
            ? $"The cluster was recovered from a backup or a surviving server, so {what} {period} may be missing."
            : $"{server} missed part of the log, so {what} {period} may be missing. Ask another server.";

    private static string Time(long unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("u", CultureInfo.InvariantCulture);

    private bool Overlaps(long start, long end) => end >= since && start <= until;

    private bool HasDroppedRepeats =>
        extent is { DroppedCount: > 0 } && Overlaps(extent.DroppedFromUnixMs, extent.DroppedUntilUnixMs);

    private IEnumerable<string> DroppedIncidents() =>
        HasDroppedRepeats
            ? Limits("incidents")
                .Append(
                    $"At its size limit, the archive has dropped {extent!.DroppedCount} repeats of its most frequent incidents, "
                        + $"from {Time(extent.DroppedFromUnixMs)} to {Time(extent.DroppedUntilUnixMs)}."
                )
            : Limits("incidents");

    private IEnumerable<string> DroppedActions() =>
        extent?.AuditFromUnixMs > Math.Max(since, extent?.KeptFromUnixMs ?? 0)
            ? Gaps("actions")
                .Append($"An earlier release did not keep the actions before {Time(extent!.AuditFromUnixMs)}.")
            : Limits("actions");

    private IEnumerable<string> DamageIn(params V1.ArchiveTable[] tables) =>
        Damaged
            .Where(row => row.Table == V1.ArchiveTable.Unspecified || tables.Contains(row.Table))
            .Where(row => row.UnixMs == 0 || Overlaps(row.UnixMs, row.UnixMs))
            .ToList()
            is [_, ..] rows
            ? [$"The archive of {server} has {DamagedRows.Describe(rows)}, which cannot be shown."]
            : [];

    private IEnumerable<string> Limits(string what) =>
        extent?.KeptFromUnixMs > since
            ? Gaps(what).Append($"The archive no longer has the {what} before {Time(extent.KeptFromUnixMs)}.")
            : Gaps(what);
}
