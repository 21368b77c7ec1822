namespace ClusterRas.Local;

/// <summary>Lets any number of callers share one run of a costly operation, and its result for a while afterwards.</summary>
public sealed class SharedResult<T>(TimeSpan lifetime)
{
    private readonly Lock _gate = new();
    private Task<T>? _run;
    private long _finished;

    public Task<T> GetAsync(Func<Task<T>> run, CancellationToken stop)
    {
        lock (_gate)
        {
            if (_run is null || (_run.IsCompleted && TimeProvider.System.GetElapsedTime(_finished) >= lifetime))
            {
                _run = Task.Run(
                    async () =>
                    {
                        var result = await run();
                        _finished = TimeProvider.System.GetTimestamp();
                        return result;
                    },
                    CancellationToken.None
                );
            }

            return _run.WaitAsync(stop);
        }
    }
}
