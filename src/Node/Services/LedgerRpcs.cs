using ClusterRas.Storage;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Backs up and verifies this node's ledger, one request at a time. Needs no master.</summary>
internal sealed class LedgerRpcs(string directory, CoreService core)
{
    private const int ChunkBytes = 64 * 1024;

    /// <summary>A client that stops reading must not block later backups.</summary>
    private static readonly TimeSpan ChunkTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(10);

    private bool isBusy;

    public async Task<V1.VerifyLedgerReply> VerifyAsync()
    {
        Enter();
        try
        {
            return await OnOwnThreadAsync(Verify);
        }
        finally
        {
            Volatile.Write(ref isBusy, false);
        }
    }

    public async Task BackupAsync(IServerStreamWriter<V1.BackupChunk> client, CancellationToken stop)
    {
        Enter();
        try
        {
            await OnOwnThreadAsync(Verify);
            await FlushAsync(stop);
            using var backup = await OnOwnThreadAsync(() => LedgerBackup.Create(directory));
            using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var buffer = new byte[ChunkBytes];
            while (await backup.ReadAsync(buffer, stop) is > 0 and var count)
            {
                stalled.CancelAfter(ChunkTimeout);
                await client.WriteAsync(
                    new V1.BackupChunk { Data = ByteString.CopyFrom(buffer, 0, count) },
                    stalled.Token
                );
            }
        }
        finally
        {
            Volatile.Write(ref isBusy, false);
        }
    }

    // The thread pool carries the peer links, and must not wait for a disk.
    private static async Task<T> OnOwnThreadAsync<T>(Func<T> work)
    {
        try
        {
            return await Task.Factory.StartNew(
                work,
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }
        catch (LedgerException error)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, error.Message));
        }
    }

    /// <summary>The ledger batches writes that no ack waits for, so the file can lack incidents that this node already shows.</summary>
    private async Task FlushAsync(CancellationToken stop)
    {
        try
        {
            if (!await core.FlushLedgerAsync(stop).WaitAsync(FlushTimeout, stop))
            {
                throw new RpcException(new Status(StatusCode.Unavailable, "the ledger is closing; try again"));
            }
        }
        catch (TimeoutException)
        {
            throw new RpcException(
                new Status(
                    StatusCode.FailedPrecondition,
                    "the ledger cannot write its latest changes; check this node's disk, or back up another node"
                )
            );
        }
    }

    private void Enter()
    {
        if (Interlocked.Exchange(ref isBusy, true))
        {
            throw new RpcException(
                new Status(StatusCode.ResourceExhausted, "another backup or verification is running on this node")
            );
        }
    }

    private V1.VerifyLedgerReply Verify()
    {
        var result = LedgerVerifier.Run(directory);
        return result.Damage is { } damage
            ? throw new RpcException(new Status(StatusCode.DataLoss, damage))
            : new V1.VerifyLedgerReply
            {
                Cluster = result.Cluster,
                Term = (ulong)result.Term,
                CommitIndex = (ulong)result.CommitIndex,
                LastIndex = (ulong)result.LastIndex,
            };
    }
}
