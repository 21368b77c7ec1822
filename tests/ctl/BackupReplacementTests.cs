using ClusterRas.Ctl.Backups;
using ClusterRas.Storage;

namespace ClusterRas.Ctl.Tests;

public sealed class BackupReplacementTests
{
    [Theory]
    [InlineData("a", 1, 100, true, null)]
    [InlineData("a", 2, 9, true, null)]
    [InlineData("b", 1, 200, true, "backup of cluster a")]
    [InlineData("a", 0, 200, true, "quorum recovery")]
    [InlineData("a", 1, 99, true, "only up to 99")]
    [InlineData("a", 1, 200, false, "only the ledger")]
    public void Backup_IsReplacedOnlyByOneThatContinuesIt(
        string cluster,
        int recoveries,
        int commit,
        bool isWhole,
        string? loss
    )
    {
        var old = new LedgerVerification(null, "a", CommitIndex: 100) { Recoveries = 1, Contents = new(true, 3, 0) };
        var next = new LedgerVerification(null, cluster, CommitIndex: commit)
        {
            Recoveries = recoveries,
            Contents = isWhole ? old.Contents : null,
        };

        (BackupReplacement.Loss(old, next) ?? "none").ShouldContain(loss ?? "none");
    }
}
