using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl ledger backup</c> and <c>verify</c>.</summary>
internal static class LedgerCommands
{
    private const string RebuildAdvice =
        "if the other nodes have a quorum, stop rasd on that node, move its data directory away and start it again";

    private const string ArchiveAdvice =
        "stop rasd on that node, move archive.db and archive.db-wal away and start it again; it copies the archive from the other servers";

    /// <summary>Added to --timeout: the node reads its whole ledger.</summary>
    private static readonly TimeSpan ExtraTime = TimeSpan.FromMinutes(10);

    public static ((string Line, string Says)[] Examples, string Notes) Help =>
        (
            [
                ("rasctl ledger backup ras.db --node n03", "back up n03 while it runs"),
                ("rasctl ledger verify ras.db", "check a backup"),
                ("rasctl ledger verify --node n03", "check a running node"),
                ("rasctl ledger migrate /var/lib/clusterras", "copy a stopped node's ledger into etcd"),
            ],
            "Restore with rasd --restore FILE. Exit codes: 0 intact, 1 damaged or no answer, 2 unusable path."
        );

    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("ledger", "Back up, verify and migrate a node's ledger.")
        {
            Backup(asking, surroundings),
            Verify(asking, surroundings),
            LedgerMigrateCommand.Create(asking, surroundings),
        };

    private static Command Backup(AskingOptions asking, Surroundings surroundings)
    {
        var file = new Argument<string>("FILE") { Description = "The backup to write on this machine" };
        var force = new Option<bool>("--force")
        {
            Description = "Replace an existing backup, unless it is of another cluster or holds more",
        };
        var ledgerOnly = new Option<bool>("--ledger-only")
        {
            Description = "Leave out the archive and attachment text",
        };
        var command = new Command("backup", "Save a running node's ledger, its archive and all attachment text.")
        {
            file,
            force,
            ledgerOnly,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (path, overwrite) = (parsed.GetRequiredValue(file), parsed.GetValue(force));
                if (WhyNotWritable(path, overwrite) is { } reason)
                {
                    throw RefusedException.Usage(Printable.Of($"cannot write \"{path}\": {reason}"));
                }

                using var node = await asking.ConnectAsync(parsed, surroundings, stop);
                if (node.Status.Cluster.Length == 0)
                {
                    throw RefusedException.No(
                        $"{node.Name} has not joined a cluster, so its ledger is empty.\n  choose another node with --node"
                    );
                }

                if (!node.Status.HasAgeMs)
                {
                    var cause = node.Status.Master is { HasNode: true } ? "is still catching up" : "has no master";
                    surroundings.Note($"{node.Name} {cause}; its ledger may lack recent entries.");
                }

                var download = new BackupDownload(node, asking.Within(parsed) + ExtraTime, stop);
                var isWhole = !parsed.GetValue(ledgerOnly);
                try
                {
                    var saved = await LedgerBackup
                        .SaveAsync(
                            path,
                            overwrite,
                            download.LedgerAsync,
                            isWhole ? download.ExtrasAsync : null,
                            (draft, next) => BackupReplacement.Check(path, draft, next)
                        )
                        .ConfigureAwait(false);
                    if (download.ArchiveProblem is { } problem)
                    {
                        surroundings.Note(
                            $"the archive of {node.Name} may be incomplete: {problem.TrimEnd('.')}.\n  choose another node with --node"
                        );
                    }

                    if (saved.Contents is { MissingTextCount: > 0 and var missing })
                    {
                        surroundings.Note($"no reachable server has {missing} of the texts; check rasctl status.");
                    }

                    surroundings.Out.WriteLine(
                        asking.IsJson(parsed)
                            ? ToJson(saved, node.Name, path)
                            : Printable.Of($"Saved the ledger of {node.Name} to {path}: {Summary(saved)}.")
                    );
                    return ExitCode.Done;
                }
                catch (LedgerException error)
                {
                    throw RefusedException.Usage(Printable.Of(error.Message));
                }
            }
        );
        return command;
    }

    private static Command Verify(AskingOptions asking, Surroundings surroundings)
    {
        var target = new Argument<string?>("PATH")
        {
            Description = "A backup or data directory on this machine. Default: ask a running node",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("verify", "Check a ledger or backup for damage, without changing it.") { target };
        command.SetAction(
            async (parsed, stop) =>
            {
                var path = parsed.GetValue(target);
                if (path is not null && asking.NodeName(parsed) is not null)
                {
                    throw RefusedException.Usage("PATH is read on this machine: give either PATH or --node.");
                }

                using var node = path is null ? await asking.ConnectAsync(parsed, surroundings, stop) : null;
                var result = node is null ? VerifyPath(path) : await VerifyNodeAsync(node, stop).ConfigureAwait(false);
                var advice = File.Exists(path) ? "use another backup" : RebuildAdvice;
                if (result.Damage is null && Directory.Exists(path) && ArchiveDamage(path, surroundings) is { } reason)
                {
                    (result, advice) = (new($"the ledger is intact, but archive.db is not: {reason}"), ArchiveAdvice);
                }

                var subject = Printable.Of(path ?? $"The ledger of {node?.Name}");
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed) ? ToJson(result, node?.Name, path)
                    : result.Damage is { } damage ? $"{subject} is damaged: {Printable.Of(damage)}.\n  {advice}"
                    : result.Contents is { MissingTextCount: > 0 and var missing }
                        ? $"{subject} is intact but incomplete: {Summary(result)}.\n  {missing} of the texts were on no reachable server; back up again when rasctl health passes"
                    : $"{subject} is intact: {Summary(result)}."
                );
                return result.Damage is null ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }

    private static string? WhyNotWritable(string path, bool overwrite)
    {
        if (Path.GetFileName(path) is "" or "-" || Directory.Exists(path))
        {
            return "expected the name of a file";
        }

        var file = new FileInfo(path);
        return file.Directory is not { Exists: true } ? "its directory does not exist"
            : file.LinkTarget is not null || file.DirectoryName == "/dev"
                ? "it is a link or device; name a regular file"
            : file.Name is "ledger.db" or "ledger.db-wal" or "ledger.db-shm" or "ledger.mark"
            && File.Exists(Path.Combine(file.Directory.FullName, "ledger.mark"))
                ? "it belongs to a node's ledger; name another file"
            : file.Exists && !overwrite ? "it already exists; name another file, or add --force"
            : null;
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

    private static string Summary(LedgerVerification ledger) =>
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

    private static string ToJson(LedgerVerification ledger, string? node, string? path) =>
        JsonLine.Of(json =>
        {
            var isIntact = ledger.Damage is null;
            json.Word("node", node);
            json.Word("path", path);
            json.WriteBoolean("intact", isIntact);
            json.Word("damage", ledger.Damage);
            json.Word("cluster", ledger.Cluster);
            json.Number("term", isIntact ? (ulong)ledger.Term : null);
            json.Number("commit_index", isIntact ? (ulong)ledger.CommitIndex : null);
            json.Number("last_index", isIntact ? (ulong)ledger.LastIndex : null);
            json.WriteBoolean("history", ledger.Contents?.HasHistory ?? false);
            json.Number("text_count", (ulong?)ledger.Contents?.TextCount);
            json.Number("missing_text_count", (ulong?)ledger.Contents?.MissingTextCount);
        });
}
