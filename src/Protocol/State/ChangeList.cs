namespace ClusterRas.Protocol;

/// <summary>The keys recently written to an immutable collection, so that a reader can find what changed without scanning it.</summary>
/// <remarks>A linked list, newest first, compared by reference. To bound its memory it starts over after <see cref="CountMax"/> writes, and
/// a reader then has to scan once.</remarks>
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
