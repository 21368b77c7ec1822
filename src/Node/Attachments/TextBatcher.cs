using ClusterRas.Evidence.Store;

namespace ClusterRas.Node.Attachments;

/// <summary>Writes texts to one destination. The first goes at once, and those that come meanwhile share the next write. Thread-safe.</summary>
/// <param name="write">False: it failed.</param>
internal sealed class TextBatcher(Func<IReadOnlyList<TextBundle>, Task<bool>> write)
{
    /// <summary>With one more text, a batch still fits a gRPC message.</summary>
    private const int BatchBytes = 2 << 20;

    private readonly Lock gate = new();
    private readonly Queue<(TextBundle Text, TaskCompletionSource<bool> Done)> waiting = new();
    private bool isWriting;

    public Task<bool> WriteAsync(TextBundle text)
    {
        var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isFirst;
        lock (gate)
        {
            waiting.Enqueue((text, done));
            (isFirst, isWriting) = (!isWriting, true);
        }

        if (isFirst)
        {
            _ = WriteAllAsync();
        }

        return done.Task;
    }

    private async Task WriteAllAsync()
    {
        while (Take(BatchBytes) is [_, ..] batch)
        {
            var writing = WriteBatchAsync(batch.ConvertAll(static one => one.Text));
            await ((Task)writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (writing is { IsCompletedSuccessfully: true, Result: false })
            {
                // A peer that hangs costs its timeout once, not once for each batch. The repair copies them later.
                lock (gate)
                {
                    batch.AddRange(waiting);
                    waiting.Clear();
                }
            }

            batch.ForEach(one => one.Done.SetFromTask(writing));
        }
    }

    // Also an exception before its first wait ends up in the task.
    private async Task<bool> WriteBatchAsync(List<TextBundle> texts) => await write(texts);

    private List<(TextBundle Text, TaskCompletionSource<bool> Done)> Take(int bytes)
    {
        var batch = new List<(TextBundle Text, TaskCompletionSource<bool> Done)>();
        lock (gate)
        {
            while (bytes > 0 && waiting.TryDequeue(out var next))
            {
                batch.Add(next);
                bytes -= next.Text.Content.Length + (next.Text.Texts.Count * TextPack.RowLengthMax);
            }

            isWriting = batch.Count > 0;
        }

        return batch;
    }
}
