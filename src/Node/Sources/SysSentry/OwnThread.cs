namespace ClusterRas.Node.Sources;

/// <summary>Keeps calls that may block in a driver off the thread pool, which serves the peer links.</summary>
internal static class OwnThread
{
    /// <summary>Cancelling ends the wait, not the work.</summary>
    public static Task RunAsync(Action work, CancellationToken stop) =>
        Task.Factory.StartNew(work, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(stop);

    public static Task<T> RunAsync<T>(Func<T> work, CancellationToken stop) =>
        Task.Factory.StartNew(work, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(stop);
}
