using System.CommandLine;
using ClusterRas.Codec;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Backups;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary><c>rasctl ledger restore</c>.</summary>
internal static class LedgerRestoreCommand
{
    private const int HostListCharsMax = 200;

    public static ((string Line, string Says)[] Examples, string Notes) Help =>
        (
            [
                ("rasctl ledger restore ras.db --dry-run", "check the backup and the servers"),
                ("rasctl ledger restore ras.db", "restore it; repeat this if it is interrupted"),
            ],
            """
            Every server of the topology must be running, and the old servers must stay off. Addresses and limits may
            differ from the backup's, but a server must keep its name and id.
            """
        );

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = new Argument<string>("FILE") { Description = "A backup on this machine" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Check everything, but change nothing" };
        var discard = new Option<string?>("--discard")
        {
            Description = "Set aside the data of this other cluster, which a refusal has named",
            HelpName = "CLUSTER_ID",
        };
        var signing = new Signing();
        var command = new Command("restore", "Restore a backup into new, running servers.") { file, dryRun, discard };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var plan = asking.Plan(parsed, surroundings);
                var topology = plan is { IsOneNode: false, Topology: { } clusterTopology }
                    ? TopologyLoader.LoadToAsk(clusterTopology.Path, "")
                    : throw RefusedException.Usage("restore asks every server: --node and --address cannot be given.");
                if (plan.Credentials?.Node is { } own && topology.Nodes.Length > 1)
                {
                    throw RefusedException.Usage(
                        $"restore asks every server, but the certificate of {own} is accepted only there.\n  pass an admin's directory with --credentials"
                    );
                }

                var path = parsed.GetRequiredValue(file);
                var (backup, contents) = Read(path, topology);
                var (isJson, isDryRun) = (asking.IsJson(parsed), parsed.GetValue(dryRun));
                var progress = isJson ? surroundings.Error : surroundings.Out;
                Describe(progress, path, backup, contents, topology);
                var missing = MissingData.OfBackup(path, isLedgerOnly: contents is null).Describe().ToList();
                missing.ForEach(clause => progress.WriteLine(Printable.Of($"  incomplete:  {clause}")));

                var target = new V1.RestoreTarget
                {
                    FirstEntry = ByteString.CopyFrom(EntryCodec.Encode(backup.State.BootstrapEntry!)),
                    LastIndex = (ulong)backup.Last.Index.Value,
                    LastTerm = (ulong)backup.Last.Term.Value,
                    Discard = parsed.GetValue(discard) ?? "",
                };
                var first = topology[backup.FirstServer(topology)].Name;
                var restore = new ClusterRestore(new(plan, stop), target, first, progress);
                var wasRestored = await restore.CheckAsync(topology.Digest.ToString());
                if (!isDryRun)
                {
                    await restore.RunAsync(path, signing.By(parsed), signing.Why(parsed));
                }

                surroundings.Out.WriteLine(
                    isJson
                        ? new RestoredJson(path, target.LastIndex, isDryRun, wasRestored, missing).ToJson()
                        : Result(isDryRun, wasRestored)
                );
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static string Result(bool isDryRun, bool wasRestored) =>
        (isDryRun, wasRestored) switch
        {
            (_, true) => "This backup has been restored already, and the cluster has continued from it.",
            (true, _) => "Dry run: the backup can be restored. Nothing was changed.\n"
                + "A restore ends people's tokens and console sessions.",
            _ => "The backup is restored on every server. Check rasctl health.\n"
                + $"{LostHistoryNotes.Orders}\n{LostHistoryNotes.EndedCredentials}\n{LostHistoryNotes.Marks}",
        };

    private static (BackupLog Log, BackupContents? Contents) Read(string path, Topology topology)
    {
        try
        {
            if (!File.Exists(path) || new FileInfo($"{path}-wal") is { Exists: true, Length: > 0 })
            {
                throw RefusedException.Usage(
                    Printable.Of($"\"{path}\" is not a file that rasctl ledger backup has written.")
                );
            }

            var verified = LedgerVerifier.Run(path);
            if (verified.Damage is { } damage)
            {
                throw RefusedException.No($"{Printable.Of($"{path} is damaged: {damage}")}.\n  use another backup");
            }

            var log = new BackupLog(
                LedgerExport.ReadVerified(path),
                BackupExtras.Read(path, static extras => extras.Topology())
            );
            return log.WhyNot(topology) is { } reason
                ? throw RefusedException.No(Printable.Of($"cannot restore {path}: {reason}."))
                : (log, verified.Contents);
        }
        catch (LedgerException error)
        {
            throw RefusedException.Usage(Printable.Of(error.Message));
        }
    }

    private static void Describe(
        TextWriter output,
        string path,
        BackupLog backup,
        BackupContents? contents,
        Topology topology
    )
    {
        var state = backup.State;
        var names = new SiteDirectory(topology, state.TopologyRecord.Change?.Former ?? [], state.Agents);
        var quarantined = state
            .Conditions.Active.Where(static one => one.Condition.Type == Condition.Quarantine)
            .DistinctBy(static one => one.Node)
            .Select(one => names.NameOf(one.Node))
            .ToList();
        var time = backup.LastUnixMs is { } unixMs ? $", written {Spans.Second((ulong)unixMs)}" : "";
        var extras = contents switch
        {
            null => "only the ledger, without the archive and attachment texts",
            _ => $"the archive and {contents.TextCount} attachment texts",
        };
        output.WriteLine(Printable.Of($"{path} ends at entry {backup.Last.Index}{time}. Anything later is lost."));
        output.WriteLine($"  contents:    {extras}");
        output.WriteLine($"  agents:      {state.Agents.Active.Count}");
        output.WriteLine(
            Printable.Of(
                $"  quarantined: {(quarantined.Count > 0 ? HostList.Compress(quarantined, HostListCharsMax) : "none")}"
            )
        );
        if (backup.ChangesTopology(topology))
        {
            output.WriteLine("  topology:    that of the servers replaces the backup's");
        }
        else if (!backup.HasTopology)
        {
            output.WriteLine("  topology:    not in this backup; check yourself that each server has its former id");
        }
    }
}
