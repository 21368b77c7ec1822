namespace ClusterRas.Protocol;

/// <summary>Spreads the polling of many incidents over several steps, so that no step takes long in a storm.</summary>
internal sealed class IncidentTurns
{
    /// <summary>Up to this many incidents are all polled in every step.</summary>
    public const int PerStep = 64;

    private int next;

    /// <summary>A copy of the items whose turn it is.</summary>
    public T[] Next<T>(SortedList<IncidentId, T> items)
    {
        var first = next < items.Count && items.Count > PerStep ? next : 0;
        var turn = new T[Math.Min(PerStep, items.Count - first)];
        for (var at = 0; at < turn.Length; at++)
        {
            turn[at] = items.GetValueAtIndex(first + at);
        }

        next = first + turn.Length;
        return turn;
    }
}
