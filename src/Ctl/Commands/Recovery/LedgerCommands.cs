using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Backups;
using ClusterRas.Ctl.Text;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Storage.Sqlite;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary><c>rasctl ledger</c>, and its command <c>verify</c>.</summary>
internal static class LedgerCommands
{
    private const string RebuildAdvice =
        "if the other nodes have a quorum, stop rasd on that node, move its data directory away and start it again";

    private const string ArchiveAdvice =
        "stop rasd on that node, move archive.db and archive.db-wal away and start it again; it copies the archive from the other servers";

    /// <summary>Added to --timeout: the node reads its whole ledger.</summary>
    public static readonly TimeSpan ExtraTime = TimeSpan.FromMinutes(10);

    public static ((string Line, string Says)[] Examples, string Notes) Help =>
        (
            [
                ("rasctl ledger backup ras.db --node n03", "back up n03 while it runs"),
                ("rasctl ledger backup /mnt/backups --keep 7", "add a backup there, and keep the newest seven"),
                ("rasctl ledger verify ras.db", "check a backup"),
                ("rasctl ledger verify --node n03", "check a running node"),
                ("rasctl ledger restore ras.db", "restore a backup into new servers"),
                ("rasctl ledger migrate /var/lib/clusterras", "copy a stopped node's ledger into etcd"),
            ],
            "Exit codes: 0 complete, 1 incomplete, damaged or no answer, 2 unusable path."
        );

    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("ledger", "Back up, verify, restore and migrate a node's ledger.")
        {
            LedgerBackupCommand.Create(asking, surroundings),
            Verify(asking, surroundings),
            LedgerRestoreCommand.Create(asking, surroundings),
            LedgerMigrateCommand.Create(asking, surroundings),
        };

    private static Command Verify(AskingOptions asking, Surroundings surroundings)
    {
        var target = new Argument<string?>("PATH")
        {
            Description = "A backup or data directory on this machine. Default: ask a running node",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var ledgerOnly = new Option<bool>("--ledger-only")
        {
            Description = "Do not require the archive and attachment text",
        };
        var command = new Command(
            "verify",
            "Check a ledger or backup for damage and missing data, without changing it."
        )
        {
            target,
            ledgerOnly,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var path = parsed.GetValue(target);
                if (path is not null && asking.NodeName(parsed) is not null)
                {
                    throw RefusedException.Usage("PATH is read on this machine: give either PATH or --node.");
                }

                using var node = path is null ? await asking.ConnectAsync(parsed, surroundings, stop) : null;
                var result = node is null ? VerifyPath(path) : await VerifyNodeAsync(node, stop);
                var advice = File.Exists(path) ? "use another backup" : RebuildAdvice;
                if (result.Damage is null && Directory.Exists(path) && ArchiveDamage(path, surroundings) is { } reason)
                {
                    (result, advice) = (new($"the ledger is intact, but archive.db is not: {reason}"), ArchiveAdvice);
                }

                var isLedgerOnly = parsed.GetValue(ledgerOnly);
                var missing = new MissingData();
                if (result.Damage is null && node is not null)
                {
                    var download = new BackupDownload(node, asking.Within(parsed) + ExtraTime, stop);
                    if (!isLedgerOnly && !await download.TryInspectAsync())
                    {
                        surroundings.Note(
                            "only the ledger was checked; the archive and the texts need the role admin."
                        );
                    }

                    missing = download.Missing;
                }
                else if (result.Damage is null && path is not null)
                {
                    missing = MissingAt(path, result, isLedgerOnly);
                }

                var subject = Printable.Of(path ?? $"The ledger of {node?.Name}");
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed)
                        ? LedgerJson.Of(result, missing, node?.Name, path).ToJson()
                        : $"{subject} is {LedgerOutput.Verdict(result, missing, advice)}"
                );
                return result.Damage is null && missing.IsEmpty ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }

    private static LedgerVerification VerifyPath(string? path)
    {
        try
        {
            return string.IsNullOrEmpty(path)
                ? throw RefusedException.Usage("PATH is empty: name a backup or a data directory.")
                : LedgerVerifier.Run(path);
        }
        catch (LedgerException error)
        {
            throw RefusedException.Usage(Printable.Of(error.Message));
        }
    }

    private static MissingData MissingAt(string path, LedgerVerification ledger, bool isLedgerOnly)
    {
        if (!Directory.Exists(path))
        {
            return MissingData.OfBackup(path, isLedgerOnly);
        }

        // Release 0.4.0 has history.db in place of the archive.
        var missing = new MissingData();
        if (isLedgerOnly || ledger.Cluster.Length == 0 || File.Exists(Path.Combine(path, "history.db")))
        {
            return missing;
        }

        try
        {
            // Texts are not checked: a server holds only its share of them.
            using var archive = ArchiveReader.OpenIfPresent(path);
            missing.AddArchive(archive?.Summary);
            foreach (var part in archive?.Export(after: 0, countUpTo: 0) ?? [])
            {
                missing.Damaged.AddRange(part.Damaged);
            }
        }
        catch (Exception error) when (error is SqliteException or IOException or UnauthorizedAccessException)
        {
            missing.Problems.Add($"its archive cannot be read ({error.Message.TrimEnd('.')})");
        }

        return missing;
    }

    private static string? ArchiveDamage(string directory, Surroundings surroundings)
    {
        try
        {
            return ArchiveReader.FindDamage(directory);
        }
        catch (LedgerException error)
        {
            surroundings.Note(Printable.Of($"the archive was not checked. {error.Message}"));
            return null;
        }
    }

    private static async Task<LedgerVerification> VerifyNodeAsync(ReachedNode node, CancellationToken stop)
    {
        var request = new VerifyLedgerRequest();
        var advice = "try again, or run rasctl ledger verify DATA_DIRECTORY on that node";
        try
        {
            var reply = await node.ReadAsync(node.Cluster.VerifyLedgerAsync, request, advice, stop, ExtraTime);
            return new(
                null,
                Printable.Of(reply.Cluster),
                (long)reply.Term,
                (long)reply.CommitIndex,
                (long)reply.LastIndex
            );
        }
        catch (RefusedException refused)
            when (refused.InnerException is RpcException { StatusCode: StatusCode.DataLoss } error)
        {
            return new(error.Status.Detail);
        }
    }
}
