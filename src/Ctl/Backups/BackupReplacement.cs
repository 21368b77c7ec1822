using ClusterRas.Ctl.Text;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Backups;

/// <summary>Keeps <c>ledger backup --force</c> from destroying what may be the only good copy.</summary>
internal static class BackupReplacement
{
    /// <param name="draft">The new backup.</param>
    /// <param name="missing">What the new backup lacks.</param>
    /// <exception cref="RefusedException">The file at <paramref name="path"/> is a backup that holds more.</exception>
    public static void Check(string path, string draft, LedgerVerification next, MissingData missing)
    {
        if (File.Exists(path) && Loss(path, draft, next, missing) is { } loss)
        {
            throw RefusedException.No(
                Printable.Of($"{path} was not replaced: {loss}.")
                    + "\n  check rasctl health; to save this backup anyway, name another file or move the old one away"
            );
        }
    }

    /// <summary>Why the new ledger must not replace the old one; null: it continues it.</summary>
    public static string? Loss(LedgerVerification old, LedgerVerification next) =>
        old.Cluster != next.Cluster
            ? $"it is a backup of cluster {old.Cluster}, and the new one is of cluster {next.Cluster}"
        : old.Recoveries > next.Recoveries ? "it holds a quorum recovery that the new backup lacks"
        : old.Recoveries == next.Recoveries && old.CommitIndex > next.CommitIndex
            ? $"it has entries up to {old.CommitIndex}, and the new backup only up to {next.CommitIndex}"
        : old.Contents is not null && next.Contents is null
            ? "it has the archive and attachment texts, and the new backup has only the ledger"
        : null;

    private static string? Loss(string path, string draft, LedgerVerification next, MissingData missing)
    {
        LedgerVerification old;
        try
        {
            old = LedgerVerifier.Run(path);
        }
        catch (LedgerException error)
        {
            return $"it cannot be compared with the new backup. {error.Message.TrimEnd('.')}";
        }

        if (old.Damage is not null || old.Cluster.Length == 0)
        {
            return null;
        }

        return Loss(old, next) ?? LossOfExtras(path, draft) ?? (missing.IsEmpty ? null : Loss(path, old, missing));
    }

    private static string? Loss(string path, LedgerVerification old, MissingData missing) =>
        MissingData.OfBackup(path, isLedgerOnly: old.Contents is null) switch
        {
            { IsEmpty: true } => $"it is complete, and the new backup is not: {missing}",
            var before when missing.HasDamageBeyond(before) =>
                $"the new backup has damage that it does not have: {missing}",
            _ => null,
        };

    private static string? LossOfExtras(string path, string draft)
    {
        // A text that has expired is not listed as missing.
        var held = BackupExtras.Read(path, static extras => extras.Digests(areMissing: false)) ?? [];
        held.IntersectWith(BackupExtras.Read(draft, static extras => extras.Digests(areMissing: true)) ?? []);

        // A full archive drops a twentieth of its rows at a time.
        var (before, after) = (BackupExtras.Read(path, ArchiveRows), BackupExtras.Read(draft, ArchiveRows));
        return held.Count > 0 ? $"it has {held.Count} of the attachment texts that the new backup lacks"
            : HasNewGap(path, draft) ? "its archive has a period that the new backup lacks"
            : after < before * 0.75 ? $"its archive has {before} records, and that of the new backup only {after}"
            : null;
    }

    private static bool HasNewGap(string path, string draft) =>
        BackupExtras.Read(path, ExtentOf) is { } old
        && BackupExtras.Read(draft, ExtentOf) is { } next
        && ArchiveGaps
            .Missed(next)
            .Any(gap => gap.UntilUnixMs > 0 && gap.AfterIndex < old.LogIndex && !old.Gaps.Contains(gap));

    private static ArchiveExtent? ExtentOf(BackupExtras extras) => extras.History().FirstOrDefault()?.Summary?.Archive;

    private static int ArchiveRows(BackupExtras extras) =>
        extras
            .History()
            .Sum(static part => part.Boots.Count + part.Outages.Count + part.Incidents.Count + part.Acts.Count);
}
