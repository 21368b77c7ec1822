namespace ClusterRas.Protocol;

/// <summary>The keys that were written in an immutable collection, so that a reader need not scan it for what is new.</summary>
/// <remarks>Newest first. It starts over after <see cref="CountMax"/> writes, and is compared by reference.</remarks>
internal sealed class ChangeList<TKey>
{
    public const int CountMax = 2048;

    private readonly TKey key;
    private readonly ChangeList<TKey>? previous;

    /// <param name="before">Null: this is the first write.</param>
    public ChangeList(TKey key, ChangeList<TKey>? before)
    {
        (this.key, previous) = (key, before?.Count < CountMax ? before : null);
        Count = (previous?.Count ?? 0) + 1;
    }

    public int Count { get; }

    /// <summary>The keys written since an earlier version, ascending; null: the list does not reach it.</summary>
    public SortedSet<TKey>? Since(ChangeList<TKey>? earlier)
    {
        var keys = new SortedSet<TKey>();
        for (var change = this; change is not null; change = change.previous)
        {
            if (change == earlier)
            {
                return keys;
            }

            keys.Add(change.key);
        }

        return null;
    }
}
