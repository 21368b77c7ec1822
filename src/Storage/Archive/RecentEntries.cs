using ClusterRas.Protocol;

namespace ClusterRas.Storage.Archive;

/// <summary>The newest committed entries, which spares the archive reading them back from the ledger. Thread-safe.</summary>
/// <remarks>It is only a cache, and shares its entries with the core's log.</remarks>
public sealed class RecentEntries
{
    /// <summary>Enough for a storm of 10,000 panics.</summary>
    public const int CountMax = 65_536;

    private readonly Lock gate = new();
    private readonly Queue<Entry> entries = new();
    private LogIndex last;

    /// <param name="committed">In log order.</param>
    public void Add(ReadOnlySpan<Entry> committed)
    {
        lock (gate)
        {
            foreach (var entry in committed)
            {
                if (entry.Previous != last)
                {
                    entries.Clear();
                }
                else if (entries.Count == CountMax)
                {
                    entries.Dequeue();
                }

                entries.Enqueue(entry);
                last = entry.Index;
            }
        }
    }

    /// <summary>Call this when the log is replaced.</summary>
    public void Clear()
    {
        lock (gate)
        {
            entries.Clear();
        }
    }

    /// <summary>Removes the entries up to <paramref name="upTo"/>, and returns those that follow <paramref name="after"/>.</summary>
    /// <returns>None if the first of them is missing. Later ones then stay.</returns>
    internal List<Entry> Take(long after, long upTo)
    {
        List<Entry> taken = [];
        lock (gate)
        {
            while (entries.TryPeek(out var entry) && entry.Index.Value <= after)
            {
                entries.Dequeue();
            }

            if (entries.TryPeek(out var first) && first.Previous.Value == after)
            {
                while (entries.TryPeek(out var entry) && entry.Index.Value <= upTo)
                {
                    taken.Add(entries.Dequeue());
                }
            }
        }

        return taken;
    }
}
