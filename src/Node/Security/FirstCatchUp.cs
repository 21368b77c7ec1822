using ClusterRas.Protocol;

namespace ClusterRas.Node.Security;

/// <summary>Tells whether this process has had all that the cluster had committed when it started.</summary>
/// <remarks>Until then a token may have been revoked while the server was down.</remarks>
internal sealed class FirstCatchUp(StatusFeed feed, ClusterClient cluster, CurrentTopology currentTopology)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Done => done.Task;

    /// <summary>With a master it is a matter of moments, so a request waits a little instead of being refused.</summary>
    public async ValueTask<bool> IsDoneSoonAsync(CancellationToken stop)
    {
        if (!Done.IsCompleted && currentTopology.Master is not null)
        {
            await Done.WaitAsync(Patience, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return Done.IsCompleted;
    }

    public async Task RunAsync(CancellationToken stop)
    {
        while (!Done.IsCompleted)
        {
            // Matching a heartbeat is not enough: a new master's commit index can be behind until its first entry commits.
            await feed.ReadInSyncAsync(stop);
            var read = await cluster.CommitAsync(new EntryPayload.NoOp(), CommitPolicy.Repeatable, stop);
            if (read.IsCommitted)
            {
                done.SetResult();
            }
            else
            {
                await Task.Delay(Patience, stop);
            }
        }
    }
}
