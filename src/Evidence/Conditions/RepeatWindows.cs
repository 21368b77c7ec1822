using Key = (string Type, string Subject);

namespace ClusterRas.Evidence.Conditions;

/// <summary>The latest occurrences of the faults that set a condition only when they repeat.</summary>
internal sealed class RepeatWindows
{
    /// <summary>One more drops the subject that has been quiet longest.</summary>
    public const int SubjectsMax = 256;

    private readonly OrderedDictionary<Key, Queue<long>> windows = [];

    /// <returns>Whether there have been enough, this one included.</returns>
    public bool Add(Key key, long at, ConditionPolicy policy)
    {
        if (policy.Count == 1)
        {
            return true;
        }

        var times = windows.Remove(key, out var earlier) ? earlier : [];
        windows.Add(key, times);
        if (windows.Count > SubjectsMax)
        {
            windows.RemoveAt(0);
        }

        times.Enqueue(at);
        while (times.Count > policy.Count || at - times.Peek() > policy.WithinMs)
        {
            times.Dequeue();
        }

        return times.Count == policy.Count;
    }
}
