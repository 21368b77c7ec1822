using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Backups;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Storage;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary><c>rasctl ledger backup</c>.</summary>
internal static class LedgerBackupCommand
{
    private const string IncompleteAdvice =
        "back up again when rasctl health passes, or choose another node with --node";

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The file, device or pipe to write on this machine; with --keep, an existing directory",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Replace an existing backup, unless it is of another cluster or holds more",
        };
        var ledgerOnly = new Option<bool>("--ledger-only")
        {
            Description = "Leave out the archive and attachment text",
        };
        var keep = new Option<int?>("--keep")
        {
            Description = "Add a backup to the directory, and keep this server's newest N complete ones",
            HelpName = "N",
        };
        var command = new Command("backup", "Save a running node's ledger, its archive and all attachment text.")
        {
            file,
            force,
            ledgerOnly,
            keep,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (path, count) = (parsed.GetRequiredValue(file), parsed.GetValue(keep));
                var (overwrite, isLedgerOnly) = (parsed.GetValue(force), parsed.GetValue(ledgerOnly));
                if (count is not null && (count < 1 || overwrite || isLedgerOnly))
                {
                    throw RefusedException.Usage(
                        "--keep must be at least 1, and cannot be combined with --force or --ledger-only."
                    );
                }

                if ((count is null ? WhyNotWritable(path, overwrite) : WhyNoDirectory(path)) is { } reason)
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

                var download = new BackupDownload(node, asking.Within(parsed) + LedgerCommands.ExtraTime, stop);
                try
                {
                    var saved = await (
                        count is { } kept ? AddToSeriesAsync(node, download, path, kept)
                        : OutputStream.IsAt(path) ? StreamAsync(download, path, overwrite, isLedgerOnly)
                        : SaveAsync(download, path, overwrite, isLedgerOnly)
                    );
                    return Report(saved, node.Name, asking.IsJson(parsed), surroundings);
                }
                catch (LedgerException error)
                {
                    throw RefusedException.Usage(Printable.Of(error.Message));
                }
            }
        );
        return command;
    }

    private static int Report(Saved saved, string node, bool isJson, Surroundings surroundings)
    {
        OutputStream
            .ResultWriter(saved.Path, surroundings)
            .WriteLine(
                isJson
                    ? LedgerJson.Of(saved.Ledger, saved.Missing, node, saved.Path).ToJson()
                    : Printable.Of($"Saved the ledger of {node} to {saved.Path}: {LedgerOutput.Summary(saved.Ledger)}.")
            );
        if (saved.Missing.IsEmpty)
        {
            return ExitCode.Done;
        }

        surroundings.Note(
            Printable.Of($"the backup is incomplete: {saved.Missing}.") + $"\n  {Printable.Of(saved.Advice)}"
        );
        return saved.IsAccepted ? ExitCode.Done : ExitCode.Refused;
    }

    private static async Task<Saved> SaveAsync(BackupDownload download, string path, bool overwrite, bool isLedgerOnly)
    {
        var ledger = await LedgerBackup.SaveAsync(
            path,
            overwrite,
            download.LedgerAsync,
            isLedgerOnly ? null : download.ExtrasAsync,
            (draft, next) => BackupReplacement.Check(path, draft, next, download.Missing)
        );
        return new(path, ledger, download.Missing, IncompleteAdvice);
    }

    /// <summary>A backup is assembled and verified as a file, so a device or pipe gets a copy of a temporary one.</summary>
    private static async Task<Saved> StreamAsync(
        BackupDownload download,
        string path,
        bool overwrite,
        bool isLedgerOnly
    )
    {
        DirectoryInfo? scratch = null;
        try
        {
            scratch = Directory.CreateTempSubdirectory("clusterras-backup-");
            var draft = Path.Combine(scratch.FullName, "backup.db");
            var saved = await SaveAsync(download, draft, overwrite: false, isLedgerOnly);
            using var content = File.OpenRead(draft);
            OutputStream.Write(path, content, overwrite);
            return saved with { Path = path };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new LedgerException($"Cannot prepare the backup in $TMPDIR: {error.Message}", error);
        }
        finally
        {
            scratch?.Delete(recursive: true);
        }
    }

    private static async Task<Saved> AddToSeriesAsync(
        ReachedNode node,
        BackupDownload download,
        string parent,
        int keep
    )
    {
        try
        {
            using var series = new BackupSeries(parent, node.Name, node.Status.Cluster);
            download.BeforeWrite = series.CheckSpace;
            var ledger = await LedgerBackup.SaveAsync(
                series.IncompletePath,
                overwrite: true,
                download.LedgerAsync,
                download.ExtrasAsync,
                static (_, _) => { }
            );
            if (series.Accepts(download.Missing))
            {
                var path = series.Rotate(keep, DateTimeOffset.UtcNow);
                return new(
                    path,
                    ledger,
                    download.Missing,
                    $"{series.AcceptedPath} accepts this loss",
                    IsAccepted: true
                );
            }

            var advice =
                download.Missing.Problems.Count > 0
                    ? "check rasctl health"
                    : $"if no server has this data any more, rename {series.IncompletePath} to accepted.db";
            return new(series.IncompletePath, ledger, download.Missing, $"no older backup was deleted; {advice}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new LedgerException($"Cannot add a backup to {parent}: {error.Message}", error);
        }
    }

    // It is not created, because its file system may not be mounted.
    private static string? WhyNoDirectory(string path) =>
        Directory.Exists(path) ? null : "it is not a directory; create it, or mount its file system";

    private static string? WhyNotWritable(string path, bool overwrite)
    {
        if (Path.GetFileName(path) is "" or "-" || Directory.Exists(path))
        {
            return "expected the name of a file";
        }

        if (OutputStream.IsAt(path))
        {
            return null;
        }

        var file = new FileInfo(path);
        return file.Directory is not { Exists: true } ? "its directory does not exist"
            : file.LinkTarget is not null || file.DirectoryName == "/dev"
                ? "it is a link, or a device that does not exist; name a regular file"
            : file.Name is "ledger.db" or "ledger.db-wal" or "ledger.db-shm" or "ledger.mark"
            && File.Exists(Path.Combine(file.Directory.FullName, "ledger.mark"))
                ? "it belongs to a node's ledger; name another file"
            : file.Exists && !overwrite ? "it already exists; name another file, or add --force"
            : null;
    }

    private sealed record Saved(
        string Path,
        LedgerVerification Ledger,
        MissingData Missing,
        string Advice,
        bool IsAccepted = false
    );
}
