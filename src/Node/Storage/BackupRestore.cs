using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;

namespace ClusterRas.Node;

/// <summary>Makes a data directory of a backup. Only a damaged ledger stops it: damaged rows and texts are skipped.</summary>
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
        List<string> skipped = [];
        var restored = LedgerRestore.Run(
            backup,
            new LedgerOptions { Folder = folder },
            state => (warning = OtherNodeWarning(state, options)) is null,
            (extras, state) =>
            {
                contents = extras.Count();
                var store = new TextStore(Path.Combine(folder, Attachments.AttachmentTexts.Directory));
                if (RestoreTexts(extras, store) is > 0 and var texts)
                {
                    contents = contents with { TextCount = contents.TextCount - texts };
                    skipped.Add($"Skipped {texts} of the attachment texts because they are damaged.");
                }

                if (contents.HasHistory && RestoreArchive(extras, folder) is [_, ..] rows)
                {
                    skipped.Add($"Skipped {DamagedRows.Describe(rows)} of the archive.");
                }
            }
        );
        return (restored, contents, skipped.Count > 0 ? string.Join(' ', [warning, .. skipped]).Trim() : warning);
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

    /// <returns>How many were damaged.</returns>
    private static int RestoreTexts(BackupExtras extras, TextStore store)
    {
        var damaged = 0;
        foreach (var texts in extras.Texts().Select(static one => one.Text).Chunk(PackTextsMax))
        {
            store.WriteAll([.. texts.OfType<byte[]>()]);
            damaged += texts.Count(static text => text is null);
        }

        return damaged;
    }

    /// <returns>The rows that were skipped.</returns>
    private static List<Wire.V1.DamagedRow> RestoreArchive(BackupExtras extras, string folder)
    {
        ArchiveFile.SetAside(folder, "replaced");
        using var archive = new ArchiveFile(folder);
        archive.Import(extras.History());
        return [.. archive.Summary.Archive.Damaged];
    }
}
