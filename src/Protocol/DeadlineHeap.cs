namespace ClusterRas.Protocol;

/// <summary>Finds the earliest deadline of many items without looking at each. Outdated entries are dropped when they reach the top.</summary>
/// <param name="dueAt">An item's current deadline; <see cref="Instant.Never"/>: it has none.</param>
internal sealed class DeadlineHeap<T>(Func<T, Instant> dueAt)
    where T : class
{
    private readonly PriorityQueue<T, long> heap = new();
    private readonly Dictionary<T, long> scheduled = new(ReferenceEqualityComparer.Instance);

    public Instant Earliest
    {
        get
        {
            while (heap.TryPeek(out var item, out var at))
            {
                var isCurrent = scheduled.TryGetValue(item, out var known) && known == at;
                if (isCurrent && dueAt(item).Nanoseconds == at)
                {
                    return new Instant(at);
                }

                heap.Dequeue();
                if (isCurrent)
                {
                    scheduled.Remove(item);
                    Note(item);
                }
            }

            return Instant.Never;
        }
    }

    /// <summary>Removes and returns the item with the earliest deadline, if that is not after <paramref name="until"/>.</summary>
    public T? TakeDue(Instant until)
    {
        if (Earliest is var earliest && (earliest > until || earliest == Instant.Never))
        {
            return null;
        }

        var item = heap.Dequeue();
        scheduled.Remove(item);
        return item;
    }

    public void Clear()
    {
        heap.Clear();
        scheduled.Clear();
    }

    /// <summary>Call whenever the item's deadline may have become earlier. A later one needs no call.</summary>
    public void Note(T item)
    {
        var at = dueAt(item);
        if (at != Instant.Never && !(scheduled.TryGetValue(item, out var known) && known <= at.Nanoseconds))
        {
            scheduled[item] = at.Nanoseconds;
            heap.Enqueue(item, at.Nanoseconds);
        }
    }
}
