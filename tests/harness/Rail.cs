namespace ClusterRas.Harness;

/// <summary>One way of one node, in the bed that has no switch: up or cut.</summary>
public sealed class Rail
{
    private TaskCompletionSource? repaired;

    /// <summary>Ends when the rail is up, at once if it is.</summary>
    public Task WhenUp() => Volatile.Read(ref repaired)?.Task ?? Task.CompletedTask;

    /// <summary>Cuts or mends it.</summary>
    public void Set(bool isUp)
    {
        if (isUp)
        {
            Interlocked.Exchange(ref repaired, null)?.SetResult();
        }
        else
        {
            var cut = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.CompareExchange(ref repaired, cut, null);
        }
    }
}
