using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using Grpc.Core;

namespace ClusterRas.Node.Archive;

/// <summary>Runs queries on this server's archive, a few at a time and off the thread pool.</summary>
internal sealed class ArchiveAccess(ArchiveWorker worker) : IDisposable
{
    /// <summary>The working set has at least the incidents and audit entries of so many entries, so a list need not wait for them.</summary>
    public const int OverlapEntries = 64;

    private const int ReadersMax = 4;

    // A list must show the working set even if the disk hangs.
    private static readonly TimeSpan ListWithin = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim readers = new(ReadersMax);

    /// <summary>For lists, which also have the working set.</summary>
    /// <param name="lag">So many of the newest entries need not be in the archive.</param>
    /// <param name="read">Gets null if the archive cannot be read.</param>
    /// <returns>With the reason if the archive may lack something that other servers have.</returns>
    public async Task<(T Result, string? Warning)> TryReadAsync<T>(
        NodeStatus status,
        long lag,
        Func<ArchiveReader?, T> read,
        CancellationToken stop
    )
    {
        try
        {
            var warning = await SyncAsync(status, lag, stop);
            return (await RunAsync(status, read, stop).WaitAsync(ListWithin, stop), warning);
        }
        catch (Exception error) when (error is TimeoutException || ArchiveWorker.IsFileError(error))
        {
            return (read(null), status.CommitIndex.Value > 0 ? Unreadable(status, error) : null);
        }
    }

    /// <summary>For what only the archive can answer.</summary>
    /// <exception cref="RpcException">It cannot be read.</exception>
    public async Task<(T Result, string? Warning)> ReadAsync<T>(
        NodeStatus status,
        Func<ArchiveReader, T> read,
        CancellationToken stop
    )
    {
        try
        {
            var warning = await SyncAsync(status, 0, stop);
            return (await RunAsync(status, read, stop), warning);
        }
        catch (Exception error) when (ArchiveWorker.IsFileError(error))
        {
            throw Unavailable(status, error);
        }
    }

    public RpcException Unavailable(NodeStatus status, Exception error) =>
        new(new(StatusCode.FailedPrecondition, Unreadable(status, error)));

    /// <summary>Null: nothing suggests that the archive is behind.</summary>
    public async Task<string?> SyncAsync(NodeStatus status, long lag, CancellationToken stop)
    {
        var isCurrent = await worker.SyncAsync(status.CommitIndex.Value - lag, stop);
        return isCurrent && !worker.AwaitsCopy ? null
            : worker.Problem is { } problem
                ? $"The archive of {status.OwnName()} is not current. {problem.TrimEnd('.')}."
            : $"The archive of {status.OwnName()} is still catching up, so records may be missing. Ask another server.";
    }

    /// <summary>The caller disposes it.</summary>
    public ArchiveReader Open(NodeStatus status)
    {
        var reader = new ArchiveReader(worker.Folder);
        if (reader.Summary.Cluster is { Length: > 0 } cluster && cluster != $"{status.Cluster.Value:x32}")
        {
            reader.Dispose();
            throw new IOException("it is not of the cluster that this server is in");
        }

        return reader;
    }

    public void Dispose() => readers.Dispose();

    private string Unreadable(NodeStatus status, Exception error)
    {
        worker.NoteFailedRead(error);
        var reason = error is TimeoutException ? "it is busy, or its disk is slow" : error.Message.TrimEnd('.');
        return $"{status.OwnName()} cannot read its archive ({reason}), so older records are missing. Ask another server.";
    }

    private async Task<T> RunAsync<T>(NodeStatus status, Func<ArchiveReader, T> read, CancellationToken stop)
    {
        await readers.WaitAsync(stop);
        try
        {
            return await BlockingCall.StartAsync(() =>
            {
                using var reader = Open(status);
                var result = read(reader);
                worker.NoteDamaged(reader.Damaged);
                return result;
            });
        }
        finally
        {
            readers.Release();
        }
    }
}
