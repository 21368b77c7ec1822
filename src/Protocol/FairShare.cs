namespace ClusterRas.Protocol;

/// <summary>Shares a limited store between holders, so that one that floods it evicts only its own items.</summary>
public static class FairShare
{
    /// <summary>The order in which to keep items: the first of every holder, then the second of every holder, and so on.
    /// Dropping from its end takes from the largest holder first.</summary>
    /// <param name="items">The most valuable first. This order also breaks ties.</param>
    /// <param name="sizeOf">Null: all items have the same size.</param>
    public static IEnumerable<T> Order<T, THolder>(
        IEnumerable<T> items,
        Func<T, THolder> holderOf,
        Func<T, long>? sizeOf = null
    )
        where THolder : notnull
    {
        var held = new Dictionary<THolder, long>();
        var ranked = new List<(T Item, long HeldBefore)>();
        foreach (var item in items)
        {
            var holder = holderOf(item);
            var before = held.GetValueOrDefault(holder);
            held[holder] = before + (sizeOf?.Invoke(item) ?? 1);
            ranked.Add((item, before));
        }

        return ranked.OrderBy(static one => one.HeldBefore).Select(static one => one.Item);
    }
}
