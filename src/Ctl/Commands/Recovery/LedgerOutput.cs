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
}
