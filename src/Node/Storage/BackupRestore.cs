using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Node;

/// <summary>Makes a data directory of a backup.</summary>
internal static class BackupRestore
{
    private const int PackTextsMax = 32;

    /// <returns>The ledger's state, what else was restored (null: the backup has only the ledger), and a warning if there is one.</returns>
    /// <exception cref="LedgerException">No ledger was made, so the restore can be repeated.</exception>
    public static (StoredState State, BackupContents? Contents, string? Warning) Run(string backup, NodeOptions options)
    {
        var folder = options.DataFolder;
        BackupContents? contents = null;
        string? warning = null;
        var restored = LedgerRestore.Run(
            backup,
            new LedgerOptions { Folder = folder },
            state => (warning = OtherNodeWarning(state, options)) is null,
            (extras, state) =>
            {
                contents = extras.Count();
                RestoreTexts(extras, new(Path.Combine(folder, Attachments.AttachmentTexts.Directory)));
                if (contents.HasHistory)
                {
                    RestoreArchive(extras, folder);
                }
            }
        );
        return (restored, contents, warning);
    }

    /// <summary>The master answers a report to its witness, so another node would resend it forever.</summary>
    private static string? OtherNodeWarning(StoredState state, NodeOptions options)
    {
        var origin = BackupLog.OriginOf(state) ?? options.Node.Id;
        if (origin == options.Node.Id)
        {
            return null;
        }

        var name = options.Topology.FindNode(origin)?.Name ?? $"node {origin.Value}";
        return $"This is a backup of {name}, not of {options.Node.Name}. "
            + (
                state.Outbox.Count == 0
                    ? "It has no pending reports, so nothing was left out."
                    : $"Its pending reports ({state.Outbox.Count}) were left out, because only {name} can send them."
            );
    }

    private static void RestoreTexts(BackupExtras extras, TextStore store)
    {
        foreach (var texts in extras.Texts().Chunk(PackTextsMax))
        {
            store.WriteAll(texts);
        }
    }

    private static void RestoreArchive(BackupExtras extras, string folder)
    {
        ArchiveFile.SetAside(folder, "replaced");
        try
        {
            using var archive = new ArchiveFile(folder);
            archive.Import(extras.History().Select(static part => Wire.V1.HistoryPart.Parser.ParseFrom(part)));
        }
        catch (Exception error) when (ArchiveFile.IsDamage(error))
        {
            throw new LedgerException($"The backup's archive is damaged: {error.Message} Use another backup.", error);
        }
    }
}
