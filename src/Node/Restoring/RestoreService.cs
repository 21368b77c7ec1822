using ClusterRas.Codec;
using ClusterRas.Etcd;
using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Restoring;

/// <summary>This server's part in <c>rasctl ledger restore</c>, one step at a time.</summary>
/// <remarks>Every feature keeps state that follows from the log, so the whole process restarts on the new data.</remarks>
internal sealed class RestoreService(NodeOptions options, StatusFeed feed, StopSignal signal) : V1.Restore.RestoreBase
{
    private readonly LedgerReplacement replacement = new(options.DataFolder);
    private StoredState? uploaded;
    private bool isBusy;
    private bool isRestarting;

    public override async Task<V1.InspectServerReply> InspectServer(V1.RestoreTarget request, ServerCallContext context)
    {
        var guard = GuardOf(request);
        var (cluster, found, _) = await InspectAsync(guard, context.CancellationToken);
        return new()
        {
            TopologyDigest = options.Topology.Digest.ToString(),
            InCluster = cluster == guard.Cluster,
            Restored = found.IsRestored,
            Refusal = found.Refusal ?? "",
            Discarded = found.Discarded ?? "",
        };
    }

    public override Task<V1.UploadBackupReply> UploadBackup(
        IAsyncStreamReader<V1.BackupPart> requestStream,
        ServerCallContext context
    ) =>
        AloneAsync(async () =>
        {
            uploaded = null;
            await BlockingCall.StartAsync(replacement.Begin);
            var path = Path.Combine(replacement.Draft, "backup.db");
            using (var file = File.Create(path))
            {
                await foreach (var part in requestStream.ReadAllAsync(context.CancellationToken))
                {
                    await file.WriteAsync(part.Data.Memory);
                }
            }

            var (state, _, warning) = await BlockingCall.StartAsync(() =>
                BackupRestore.Run(path, options with { DataFolder = replacement.Draft })
            );
            Array.ForEach(Directory.GetFiles(replacement.Draft, "backup.db*"), File.Delete);
            uploaded = state;
            return new V1.UploadBackupReply { Warning = warning ?? "" };
        });

    public override Task<V1.RestartReply> ResetServer(V1.ResetServerRequest request, ServerCallContext context) =>
        AloneAsync(async () =>
        {
            var guard = GuardOf(request.Target);
            await RequireNoDataAsync(guard, context.CancellationToken);

            // With the first entry it can neither bootstrap nor rejoin the cluster that it leaves.
            var first = FirstEntryOf(request.Target);
            var write = DiskWrite.Nothing with { HardState = new(guard.Cluster, first.Term, null), Append = [first] };
            uploaded = null;
            await BlockingCall.StartAsync(replacement.Begin);
            await CommitAsync(write, isCommitted: false, context);
            return new V1.RestartReply();
        });

    public override Task<V1.RestartReply> InstallBackup(V1.InstallBackupRequest request, ServerCallContext context) =>
        AloneAsync(async () =>
        {
            var guard = GuardOf(request.Target);
            var state = uploaded ?? throw Refused("it has no uploaded backup");
            var backup = await BlockingCall.StartAsync(() => new BackupLog(state));
            if ((state.HardState.Cluster, backup.Last) != (guard.Cluster, guard.Last))
            {
                throw Refused("another backup was uploaded meanwhile");
            }

            if (backup.WhyNot(options.Topology) is { } reason)
            {
                throw Refused($"cannot restore the backup: {reason}");
            }

            var replaced = await RequireNoDataAsync(guard, context.CancellationToken);
            var audit = Commands.Operators.Sign(request.By, request.Why is "" ? "restored a backup" : request.Why);
            var write = backup.Continuation(new(options.Node.Id, state.Disk), options.Topology, audit);
            await CommitAsync(write, isCommitted: true, context);

            // etcd comes last: once it has the log the restore counts as done, and is not repeated.
            if (options.Etcd is { } settings)
            {
                using var etcd = new EtcdConnection(settings);
                var whole = backup.Whole(write);
                var import = LogIn(etcd)
                    .ImportAsync(guard.Cluster, whole.LastTerm, whole, replaced, CancellationToken.None);
                if (!await import)
                {
                    throw Refused("the log in etcd has changed meanwhile");
                }
            }

            return new V1.RestartReply();
        });

    private static RpcException Refused(string why) => new(new(StatusCode.FailedPrecondition, why));

    private static Entry FirstEntryOf(V1.RestoreTarget? target) =>
        target is not null
        && EntryCodec.TryDecode(target.FirstEntry.Span, out var entry, out _)
        && entry is { Index.Value: 1, Payload: EntryPayload.Bootstrapped }
            ? entry
            : throw new RpcException(
                new(StatusCode.InvalidArgument, "first_entry is not the first entry of a cluster")
            );

    private static RestoreGuard GuardOf(V1.RestoreTarget target) =>
        new(
            ((EntryPayload.Bootstrapped)FirstEntryOf(target).Payload).Cluster,
            (new((long)target.LastTerm), new((long)target.LastIndex)),
            target.Discard
        );

    private EtcdLog LogIn(EtcdConnection etcd) => new(etcd, options.Topology.Cluster, EtcdWiring.Codec);

    /// <returns>The cluster of this server, what it holds, and the cluster whose log etcd has.</returns>
    private async Task<(ClusterId Own, RestoreFinding Found, ClusterId InEtcd)> InspectAsync(
        RestoreGuard guard,
        CancellationToken stop
    )
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (options.Etcd is not { } settings)
        {
            return (status.Cluster, guard.OfServer(status.Cluster, status.LastIndex, status.State), default);
        }

        try
        {
            using var etcd = new EtcdConnection(settings);
            var read = new StoreRequest.Read(null, default, WithSignals: false);
            var loaded = (StoreEvent.Loaded)await LogIn(etcd).ExecuteAsync(read, stop);
            var state = await BlockingCall.StartAsync(() =>
                BackupLog.Replay((loaded.Snapshot?.Entries ?? []).Concat(loaded.Entries))
            );
            var inStore = loaded.Head is { } head ? (head, state) : default((StoreHead, ClusterState)?);
            var found = guard.OfServerOnStore(status.Cluster, status.LastIndex, status.State, inStore);
            return (status.Cluster, found, loaded.Head?.Cluster ?? default);
        }
        catch (EtcdException error)
        {
            throw Refused(error.Message);
        }
    }

    /// <returns>The cluster whose log etcd has.</returns>
    private async Task<ClusterId> RequireNoDataAsync(RestoreGuard guard, CancellationToken stop)
    {
        var (own, found, inEtcd) = await InspectAsync(guard, stop);
        var refusal = found.IsRestored && own == guard.Cluster ? "has been restored already" : found.Refusal;

        // The log of the backup's own cluster is never replaced.
        return refusal is null ? (found.IsRestored ? default : inEtcd) : throw Refused($"it {refusal}");
    }

    /// <summary>Has the process restart with the draft once the call has ended, in whichever way.</summary>
    private async Task CommitAsync(DiskWrite write, bool isCommitted, ServerCallContext context)
    {
        await BlockingCall.StartAsync(() => replacement.Commit(write, isCommitted));
        isRestarting = true;
        context.GetHttpContext().Response.OnCompleted(() => Task.FromResult(signal.Raise(restarts: true)));
    }

    private async Task<T> AloneAsync<T>(Func<Task<T>> step)
    {
        if (Interlocked.Exchange(ref isBusy, true))
        {
            throw Refused("another step of a restore is running there");
        }

        try
        {
            return await step();
        }
        catch (Exception error)
        {
            uploaded = null;
            await BlockingCall.StartAsync(replacement.Abandon);
            if (error is LedgerException or EtcdException or IOException or UnauthorizedAccessException)
            {
                throw Refused(error.Message);
            }

            throw;
        }
        finally
        {
            Volatile.Write(ref isBusy, isRestarting);
        }
    }
}
