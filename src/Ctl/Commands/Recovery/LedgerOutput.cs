using ClusterRas.Ctl.Text;
using ClusterRas.Storage;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary>What <c>ledger backup</c> and <c>ledger verify</c> print about a ledger.</summary>
internal static class LedgerOutput
{
    /// <param name="advice">What to do about damage.</param>
    public static string Verdict(LedgerVerification ledger, MissingData missing, string advice)
    {
        if (ledger.Damage is { } damage)
        {
            return $"damaged: {Printable.Of(damage)}.\n  {advice}";
        }

        var lines = string.Concat(missing.Describe().Select(static clause => $"\n  {Printable.Of(clause)}"));
        return $"{(missing.IsEmpty ? "intact" : "intact but incomplete")}: {Summary(ledger)}.{lines}";
    }

    public static string Summary(LedgerVerification ledger) =>
        ledger.Cluster.Length == 0
            ? "no cluster yet"
            : $"cluster {ledger.Cluster}, term {ledger.Term}, committed up to entry {ledger.CommitIndex}{Summary(ledger.Contents)}";

    private static string Summary(BackupContents? contents) =>
        contents switch
        {
            null => "",
            { MissingTextCount: 0 } => $"; with the archive and {contents.TextCount} attachment texts",
            _ =>
                $"; with the archive and {contents.TextCount} of {contents.TextCount + contents.MissingTextCount} attachment texts",
        };

    public static string ToJson(LedgerVerification ledger, MissingData missing, string? node, string? path) =>
        JsonLine.Of(json =>
        {
            var isIntact = ledger.Damage is null;
            json.Word("node", node);
            json.Word("path", path);
            json.WriteBoolean("intact", isIntact);
            json.Word("damage", ledger.Damage);
            json.WriteBoolean("complete", isIntact && missing.IsEmpty);
            json.WriteStartArray("missing");
            foreach (var clause in missing.Describe())
            {
                json.WriteStringValue(clause);
            }

            json.WriteEndArray();
            json.Word("cluster", ledger.Cluster);
            json.Number("term", isIntact ? (ulong)ledger.Term : null);
            json.Number("commit_index", isIntact ? (ulong)ledger.CommitIndex : null);
            json.Number("last_index", isIntact ? (ulong)ledger.LastIndex : null);
            json.WriteBoolean("history", ledger.Contents?.HasHistory ?? false);
            json.Number("text_count", (ulong?)ledger.Contents?.TextCount);
            json.Number("missing_text_count", (ulong?)ledger.Contents?.MissingTextCount);
        });
}
