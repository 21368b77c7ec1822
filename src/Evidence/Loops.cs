namespace ClusterRas.Evidence;

/// <summary>The loops of one worker.</summary>
public static class Loops
{
    /// <summary>Waits for all of them, but throws as soon as one fails; the supervisor then cancels the others.</summary>
    /// <remarks><see cref="Task.WhenAll(IEnumerable{Task})"/> would hide the exception for as long as another loop runs.</remarks>
    public static async Task AllAsync(params IEnumerable<Task> loops)
    {
        await foreach (var ended in Task.WhenEach(loops))
        {
            await ended;
        }
    }
}
