namespace ClusterRas.Schedulers;

/// <summary>Makes one call at a time, for all who have asked since the last one began. Thread-safe.</summary>
internal sealed class SharedCall<TItem, TResult>(Func<IReadOnlyList<TItem>, CancellationToken, Task<TResult>> call)
{
    private readonly Lock gate = new();
    private List<TItem> waiting = [];
    private Task<TResult>? latest;

    /// <summary>The result of a call that begins after this request.</summary>
    public Task<TResult> JoinAsync(TItem item, CancellationToken stop)
    {
        lock (gate)
        {
            waiting.Add(item);
            var before = latest ?? Task.CompletedTask;
            return waiting.Count > 1
                ? latest!
                : latest = Task.Run(() => RunAsync(before, stop), CancellationToken.None);
        }
    }

    private async Task<TResult> RunAsync(Task before, CancellationToken stop)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        List<TItem> items;
        lock (gate)
        {
            (items, waiting) = (waiting, []);
        }

        return await call(items, stop);
    }
}
