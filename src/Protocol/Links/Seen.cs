namespace ClusterRas.Protocol;

/// <summary>A set of the last <c>max</c> distinct items, for dropping duplicates.</summary>
internal sealed class Seen<T>(int max)
    where T : notnull
{
    private readonly HashSet<T> known = [];
    private readonly Queue<T> order = new();

    public bool Contains(T item) => known.Contains(item);

    /// <summary>Adds the item. Returns false if it was already in the set.</summary>
    public bool IsNew(T item)
    {
        if (!known.Add(item))
        {
            return false;
        }

        order.Enqueue(item);
        if (order.Count > max)
        {
            known.Remove(order.Dequeue());
        }

        return true;
    }
}
