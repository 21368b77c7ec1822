using ClusterRas.Evidence.Store;
using ClusterRas.Master;
using ClusterRas.Master.History;
using ClusterRas.Node.Stats;
using ClusterRas.Protocol;
using Google.Protobuf;

namespace ClusterRas.Node;

/// <summary><c>rasd --restore</c>: makes a data directory of a backup.</summary>
internal static class BackupRestore
{
    private const int PackTextsMax = 32;

    /// <returns>The ledger's state, and what else was restored; null: the backup has only the ledger.</returns>
    /// <exception cref="LedgerException">No ledger was made, so the restore can be repeated.</exception>
    public static (StoredState State, BackupContents? Contents) Run(string backup, string folder)
    {
        BackupContents? contents = null;
        var restored = LedgerRestore.Run(
            backup,
            new LedgerOptions { Folder = folder },
            LedgerWire.Codec,
            (extras, state) =>
            {
                contents = extras.Count();
                var history = contents.HasHistory ? ReadHistory(extras) : null;
                RestoreTexts(extras, state, new(Path.Combine(folder, Attachments.AttachmentTexts.Directory)));
                if (history is not null)
                {
                    RestoreHistory(history, new(folder));
                }
            }
        );
        return (restored, contents);
    }

    private static HistoryRows ReadHistory(BackupExtras extras)
    {
        try
        {
            return HistoryWire.Read(extras.History().Select(static part => Wire.V1.HistoryPart.Parser.ParseFrom(part)));
        }
        catch (Exception error) when (error is InvalidProtocolBufferException or FormatException)
        {
            throw new LedgerException($"The backup's history is damaged: {error.Message} Use another backup.", error);
        }
    }

    private static void RestoreTexts(BackupExtras extras, StoredState state, TextStore store)
    {
        // Below this level a downgrade is still allowed, and older releases cannot read packs.
        var hasPacks = (state.Snapshot?.Entries ?? [])
            .Concat(state.Entries.Where(entry => entry.Index.Value <= state.CommitIndex.Value))
            .Any(static entry =>
                entry.Payload is EntryPayload.FeatureLevelRaised { Level: >= FeatureLevels.Inventory }
            );
        foreach (var texts in extras.Texts().Chunk(hasPacks ? PackTextsMax : 1))
        {
            store.WriteAll(texts);
        }
    }

    private static void RestoreHistory(HistoryRows history, HistoryFile file)
    {
        if (File.Exists(file.Path))
        {
            File.Move(file.Path, file.Path + ".replaced", overwrite: true);
        }

        file.Replace(history);
    }
}
