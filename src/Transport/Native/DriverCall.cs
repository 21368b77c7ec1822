namespace ClusterRas.Transport;

/// <summary>A call into a native library that makes something: it cannot be cancelled, and may never return.</summary>
public static class DriverCall
{
    /// <summary>What is said of a wire while the call that opens its port is overdue.</summary>
    public const string NoAnswer = "its driver does not answer";

    private static readonly TimeSpan DueWithin = TimeSpan.FromSeconds(2);

    /// <summary>Makes the call on a thread of its own: those of the pool read the other wires.</summary>
    /// <typeparam name="T">What it makes.</typeparam>
    /// <param name="overdue">Called once if it has not returned after 2 s.</param>
    /// <param name="stop">Ends the wait for a call that is overdue. What that makes after all is disposed.</param>
    /// <returns>Null: it has made nothing, or is not waited for any more.</returns>
    public static async Task<T?> RunAsync<T>(Func<T?> call, Action? overdue, CancellationToken stop)
        where T : class, IDisposable
    {
        Task<T?> made;
        try
        {
            made = Task.Factory.StartNew(
                call,
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }
        catch (TaskSchedulerException)
        {
            // The machine has no thread for it now: an attempt that has failed, and is made again.
            return null;
        }

        await Task.WhenAny(made.WaitAsync(DueWithin, CancellationToken.None));
        if (!made.IsCompleted)
        {
            overdue?.Invoke();
            await Task.WhenAny(made.WaitAsync(stop));
        }

        if (made.IsCompleted)
        {
            return await made;
        }

        _ = DisposeLateAsync();
        return null;

        async Task DisposeLateAsync() => (await made)?.Dispose();
    }
}
