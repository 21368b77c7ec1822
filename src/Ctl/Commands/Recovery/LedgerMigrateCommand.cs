using System.CommandLine;
using ClusterRas.Codec;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Etcd;
using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Ctl.Commands.Recovery;

/// <summary><c>rasctl ledger migrate</c>.</summary>
internal static class LedgerMigrateCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var paths = new Argument<string[]>("PATH")
        {
            Description = "Data directories of stopped nodes, or backups; the newest log among them is copied",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command("migrate", "Copy a stopped cluster's ledger into etcd, keeping incident ids.")
        {
            paths,
        };
        var flags = new EtcdFlags();
        flags.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                using var etcd = new EtcdConnection(flags.Read(parsed));
                var cluster = asking.Plan(parsed, surroundings).Topology is { } topology
                    ? TopologyLoader.LoadToAsk(topology.Path, "").Cluster
                    : throw RefusedException.Usage(
                        "the topology names the cluster's keys in etcd: pass --topology FILE."
                    );
                var source = Newest([.. parsed.GetRequiredValue(paths).Select(path => Read(path))]);
                var log = new EtcdLog(
                    etcd,
                    cluster,
                    new(EntryCodec.Encode, EntryCodec.Decode, SnapshotCodec.Encode, SnapshotCodec.Decode)
                );
                await ImportAsync(log, source, stop);
                var incidents = source.Log.Entries.Count(entry => entry.Payload is EntryPayload.Opened);
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed)
                        ? new MigratedJson(source.Path, log.Directory, source.Log.LastIndex.Value, incidents).ToJson()
                        : $"Copied {Printable.Of(source.Path)} to {log.Directory} in etcd, up to entry {source.Log.LastIndex} (incidents: {incidents}).\n"
                            + "  next: set etcd on every node, then start rasd"
                );
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static async Task ImportAsync(EtcdLog log, Source source, CancellationToken stop)
    {
        try
        {
            if (!await log.ImportAsync(source.State.Cluster, source.State.Term, source.Log, stop))
            {
                throw RefusedException.No(
                    $"etcd already has a log under {log.Directory}; it was not changed.\n"
                        + $"  to discard it, stop all its nodes and run: etcdctl del --prefix {log.Directory}"
                );
            }
        }
        catch (EtcdException error)
        {
            throw RefusedException.No($"{Printable.Of(error.Message)}\n  it is safe to run the command again");
        }
    }

    // Raft's election rule: among a majority of the voters, this log holds every committed entry.
    private static Source Newest(List<Source> sources) =>
        sources.Find(other => other.State.Cluster != sources[0].State.Cluster) is { } foreign
            ? throw RefusedException.Usage(
                Printable.Of($"{sources[0].Path} and {foreign.Path} belong to different clusters.")
            )
            : sources.MaxBy(source => (source.Log.LastTerm.Value, source.Log.LastIndex.Value))!;

    private static Source Read(string path)
    {
        try
        {
            var stored = LedgerExport.Read(path);

            // Entries beyond the stored commit index are included: they may have been acked.
            var whole = stored.Entries is [.., var last]
                ? new Snapshot(last.Index, last.Term, [.. stored.Snapshot?.Entries ?? [], .. stored.Entries])
                : stored.Snapshot;
            return whole is null || stored.HardState.RetiredBy != 0
                ? throw new LedgerException(
                    $"{path} {(whole is null ? "has no entries" : "was excluded by a recovery")}: use another node's ledger."
                )
                : new Source(path, stored.HardState, whole);
        }
        catch (LedgerException error)
        {
            throw RefusedException.Usage(Printable.Of(error.Message));
        }
    }

    private sealed record Source(string Path, HardState State, Snapshot Log);
}
