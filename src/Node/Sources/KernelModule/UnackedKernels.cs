using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>The kernels that wait for an ack, as far as this witness knows. Thread-safe.</summary>
internal sealed class UnackedKernels
{
    private readonly Lock gate = new();
    private readonly HashSet<KernelEventId> waiting = [];
    private readonly PriorityQueue<KernelEventId, long> byWindowEnd = new();

    /// <param name="windowEnds">Null: the kernel does not wait.</param>
    public void Add(KernelEventId id, Instant? windowEnds, Instant now)
    {
        lock (gate)
        {
            Expire(now);
            if (windowEnds is { } end && waiting.Add(id))
            {
                byWindowEnd.Enqueue(id, end.Nanoseconds);
            }
        }
    }

    public void Remove(KernelEventId id)
    {
        lock (gate)
        {
            waiting.Remove(id);
        }
    }

    public int Count(Instant now)
    {
        lock (gate)
        {
            Expire(now);
            return waiting.Count;
        }
    }

    private void Expire(Instant now)
    {
        while (byWindowEnd.TryPeek(out _, out var end) && end <= now.Nanoseconds)
        {
            waiting.Remove(byWindowEnd.Dequeue());
        }
    }
}
